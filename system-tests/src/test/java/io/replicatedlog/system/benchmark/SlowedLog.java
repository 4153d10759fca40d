package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.Network;
import io.replicatedlog.system.faults.SlowDisk;
import io.replicatedlog.system.faults.ThrottledCluster;
import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** This log with TLS, tokens, default settings and the shipped options of the JVM. */
final class SlowedLog implements SlowedCluster {

    /** A primary stays for the first 30 s of its epoch, and for much longer if it is slow in that time. */
    private static final Duration SETTLED_EPOCH_AGE = Duration.ofSeconds(32);

    private final ThrottledCluster cluster;
    private final List<Host> hosts;
    private final boolean isLastRelease;

    /** By node, which itself remembers only its last changes. */
    private final Map<Integer, Set<Long>> epochs = new HashMap<>();

    private final Set<String> reportedWarnings = new HashSet<>();

    /**
     * @param name of the folder for the nodes' files
     * @param jvmOptions in addition to the shipped ones
     */
    SlowedLog(String name, Path jar, String jvmOptions) throws IOException, GeneralSecurityException {
        cluster = ThrottledCluster.prepareWithDelays(name, Map.of("JVM_ARGS", jvmOptions));
        hosts = cluster.hosts();
        isLastRelease = !jar.equals(ShippedBenchmark.JAR);
        hosts.forEach(host -> host.node().useJar(jar));
    }

    @Override
    public void start() {
        cluster.start();
        cluster.awaitPrimary();
    }

    @Override
    public int primary() {
        return hosts.indexOf(cluster.awaitPrimary());
    }

    @Override
    public int awaitSettledPrimary(Duration untilFault) {
        return await("a primary whose epoch is old enough")
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(this::primary, node -> epochAge(node).plus(untilFault).compareTo(SETTLED_EPOCH_AGE) >= 0);
    }

    private Duration epochAge(int node) {
        return Duration.between(Instant.parse(primaries(node).get(0).getString("at")), Instant.now());
    }

    @Override
    public int primariesSeenBy(int node) {
        Set<Long> seen = epochs.computeIfAbsent(node, any -> new HashSet<>());
        primaries(node).forEach(change -> seen.add(change.getJsonNumber("epoch").longValue()));
        return seen.size();
    }

    /** The newest first. */
    private List<JsonObject> primaries(int node) {
        return hosts.get(node).admin().cluster().getJsonArray("leadership").getValuesAs(JsonObject.class).stream()
                .filter(change -> !change.getString("primary", "").isEmpty())
                .toList();
    }

    @Override
    public boolean append(int node, String stream, String key) {
        LogClient client = hosts.get(node).admin();
        try {
            return client.send(client.request("/api/v1/streams/" + stream)
                                    .timeout(ATTEMPT_LIMIT)
                                    .header("Content-Type", "application/json")
                                    .header("Idempotency-Key", key)
                                    .POST(BodyPublishers.ofString(LogClient.body("%-100s".formatted(key), "majority")))
                                    .build())
                            .status()
                    == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    @Override
    public List<String> storedKeys(String stream) {
        return cluster.awaitPrimary().admin().messages(stream).stream()
                .map(String::strip)
                .toList();
    }

    /** The primary's {@code slowNodes}, and the warnings about slow primaries since the last call. */
    @Override
    public List<String> diagnosis() {
        List<String> lines = new ArrayList<>();
        lines.add(hosts.stream()
                .map(Host::state)
                .flatMap(Optional::stream)
                .filter(state -> "PRIMARY".equals(state.getString("role")))
                .findFirst()
                .map(state -> "slowNodes of " + state.getString("primary") + ": "
                        + (state.containsKey("slowNodes") ? state.get("slowNodes") : "absent"))
                .orElse("no node is the primary"));
        for (Host host : hosts) {
            host.node()
                    .log()
                    .lines()
                    .filter(line -> line.contains("This primary is far slower") || line.contains("hands over to"))
                    .map(line -> host.url() + " logged: " + line)
                    .filter(reportedWarnings::add)
                    .forEach(lines::add);
        }
        return lines;
    }

    @Override
    public AppendTarget target(int node, int messageBytes) {
        return new AppendTarget(
                URI.create(hosts.get(node).url() + "/api/v1/append"),
                cluster.trust(),
                Optional.of(cluster.token()),
                LogClient.body("x".repeat(messageBytes), "majority"));
    }

    @Override
    public void discardMessages() {
        LogClient primary = cluster.awaitPrimary().admin();
        long last = primary.append("last", Contender.NODES).offset();
        LogClient.Answer trimmed = primary.post("/api/v1/trim", "{\"force\":true,\"before\":" + last + "}");
        assertThat(trimmed.status()).as(trimmed.body()).isEqualTo(200);
    }

    /** Stops the nodes as an operator does, whereas {@link #close} kills them. */
    void stop() {
        hosts.stream().map(Host::node).filter(LibertyNode::isRunning).forEach(LibertyNode::stop);
    }

    /** Copies the whole log from this node with the command {@code backup}, and deletes the copy. */
    void backUp(int node, Path file) throws IOException {
        cluster.command(hosts.get(node), "backup", file.toString()).output();
        Files.delete(file);
    }

    @Override
    public Network network() {
        return cluster.network();
    }

    @Override
    public SlowDisk disk(int node) {
        return hosts.get(node).disk();
    }

    @Override
    public long pid(int node) {
        return hosts.get(node).node().pid();
    }

    @Override
    public void close() {
        cluster.close();
    }

    @Override
    public String toString() {
        return isLastRelease ? "the last release" : "this log";
    }
}
