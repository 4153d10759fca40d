package io.replicatedlog.system.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/** Three nodes of etcd with default settings, for comparison. Closing the cluster ends their processes. */
final class EtcdCluster implements Contender {

    private static final int FIRST_PORT = 18_960;
    private static final String PUT = putOf(100);

    private final List<Place> places;
    private final String scheme;
    private final Optional<SSLContext> trust;
    private final List<LogClient> impatient;
    private final List<LogClient> patient;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    EtcdCluster() throws IOException {
        this(false);
    }

    /** @param hasTls for clients, with a certificate like that of a node, and between the members */
    EtcdCluster(boolean hasTls) throws IOException {
        this(
                hasTls,
                IntStream.range(0, NODES)
                        .mapToObj(node -> new Place("127.0.0.1", NetworkCut.launcher(node), Map.of()))
                        .toList());
    }

    /** @param places one for each member, which listens only on that address */
    EtcdCluster(boolean hasTls, List<Place> places) throws IOException {
        this.places = places;
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "etcd");
        scheme = hasTls ? "https" : "http";
        trust = hasTls ? Optional.of(certify()) : Optional.empty();
        impatient = IntStream.range(0, NODES)
                .mapToObj(node -> caller(node, Duration.ofMillis(50)))
                .toList();
        patient = IntStream.range(0, NODES)
                .mapToObj(node -> caller(node, Duration.ofSeconds(2)))
                .toList();
        for (int node = 0; node < NODES; node++) {
            processes.add(start(node, "new"));
        }
    }

    private SSLContext certify() throws IOException {
        List<String> urls = places.stream()
                .map(place -> "https://" + place.host() + ":8443")
                .distinct()
                .toList();
        try {
            return KeyStores.trusting(
                    KeyStores.ofInit(directory.resolve("init"), urls).trust());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    LogClient caller(int node, Duration timeout) {
        LogClient plain = new LogClient(client(node), timeout);
        return trust.map(plain::with).orElse(plain);
    }

    private Process start(int node, String state) throws IOException {
        String all = IntStream.range(0, NODES)
                .mapToObj(each -> "n" + each + "=" + peer(each))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(places.get(node).launcher());
        command.addAll(List.of(
                "etcd",
                "--name=n" + node,
                "--data-dir=" + directory.resolve("n" + node),
                "--listen-client-urls=" + client(node),
                "--advertise-client-urls=" + client(node),
                "--listen-peer-urls=" + peer(node),
                "--initial-advertise-peer-urls=" + peer(node),
                "--initial-cluster=" + all,
                "--initial-cluster-state=" + state));
        if (trust.isPresent()) {
            Path files = directory.resolve("init").resolve(places.get(node).host());
            command.addAll(List.of(
                    "--cert-file=" + files + "/node.pem", "--key-file=" + files + "/node.key", "--peer-auto-tls"));
        }
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("n" + node + ".log").toFile()))
                .start();
    }

    private String client(int node) {
        return scheme + "://" + places.get(node).host() + ":" + (FIRST_PORT + 2 * node);
    }

    private String peer(int node) {
        return scheme + "://" + places.get(node).host() + ":" + (FIRST_PORT + 2 * node + 1);
    }

    void awaitPuts() {
        await("every node accepts a put")
                .atMost(Duration.ofSeconds(60))
                .until(() -> IntStream.range(0, NODES).allMatch(this::put));
    }

    /** Puts values of 100 B on the leader, through its HTTP gateway. */
    Wrk.Result put(int connections, int seconds) {
        return Wrk.post(client(leader()) + "/v3/kv/put", connections, seconds, PUT);
    }

    /** A put of a value of this size, always under the same key. Needs TLS. */
    AppendTarget target(int node, int valueBytes) {
        return new AppendTarget(
                URI.create(client(node) + "/v3/kv/put"), trust.orElseThrow(), Optional.empty(), putOf(valueBytes));
    }

    private static String putOf(int valueBytes) {
        return "{\"key\":\"eA==\",\"value\":\""
                + Base64.getEncoder().encodeToString("x".repeat(valueBytes).getBytes(UTF_8)) + "\"}";
    }

    /** Deletes the overwritten values, and waits until the leader can reuse their space. */
    void compact() {
        LogClient leader = caller(leader(), Duration.ofMinutes(1));
        String revision =
                leader.post("/v3/kv/put", PUT).json().getJsonObject("header").getString("revision");
        Answer compacted = leader.post("/v3/kv/compaction", "{\"revision\":" + revision + ",\"physical\":true}");
        assertThat(compacted.status()).as(compacted.body()).isEqualTo(200);
    }

    /** Creates a new key with each request, on the condition that it does not exist. */
    Wrk.Result createOnCondition(int connections, int seconds) {
        // Eight digits are valid Base64.
        return Wrk.numbered(
                client(leader()),
                connections,
                seconds,
                "/v3/kv/txn",
                "{\"compare\":[{\"key\":\"%08d\",\"target\":\"CREATE\",\"create_revision\":0}],\"success\":[{\"request_put\":"
                        + PUT.replaceFirst("eA==", "%08d") + "}]}",
                100_000_000);
    }

    /** The time from the start of a put until a watcher has it. */
    double watchMs(boolean isAtLeader, int samples) throws IOException {
        int leader = leader();
        HttpRequest watch = HttpRequest.newBuilder(
                        URI.create(client((leader + (isAtLeader ? 0 : 1)) % NODES) + "/v3/watch"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"eA==\"}}"))
                .build();
        return EventDelay.medianMs(
                watch, "\"events\"", () -> EventDelay.post(client(leader) + "/v3/kv/put", PUT), samples);
    }

    List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    /** A put that a follower has passed to a lost leader is never answered, so the client waits only briefly. */
    @Override
    public boolean stores(int node) {
        return put(impatient.get(node));
    }

    @Override
    public double rate(int connections, int seconds) {
        return put(connections, seconds).withoutErrors().requestsPerSecond();
    }

    @Override
    public List<ProcessHandle> processes(int node) {
        return List.of(processes.get(node).toHandle());
    }

    @Override
    public void kill(int node) {
        processes.get(node).destroyForcibly().onExit().join();
    }

    @Override
    public void stop(int node) {
        processes.get(node).destroy();
        processes.get(node).onExit().join();
    }

    @Override
    public void launch(int node) throws IOException {
        processes.set(node, start(node, "existing"));
    }

    @Override
    public int leader() {
        return IntStream.range(0, NODES).filter(this::isLeader).findFirst().orElseThrow();
    }

    /**
     * @param fault {@code KILL}, {@code STOP}, or {@code CUT} for the network
     * @return the time from that fault of the leader until the next successful put
     */
    Duration loseLeader(String fault) throws IOException {
        awaitPuts();
        Pause.ofMs(1_000);
        int leader = leader();
        Process lost = processes.get(leader);
        int port = FIRST_PORT + 2 * leader;
        Duration gap;
        try (NetworkCut cut = fault.equals("CUT") ? new NetworkCut(leader, port + "," + (port + 1)) : null) {
            long startedAt = System.nanoTime();
            if (cut == null) {
                Command.run("kill", "-" + fault, Long.toString(lost.pid()));
            }
            while (!stores((leader + 1) % NODES)) {
                Pause.ofMs(1);
            }
            gap = Duration.ofNanos(System.nanoTime() - startedAt);
        }
        kill(leader);
        launch(leader);
        return gap;
    }

    private boolean isLeader(int node) {
        Answer status = post(node, "/v3/maintenance/status", "{}");
        return status.json()
                .getString("leader")
                .equals(status.json().getJsonObject("header").getString("member_id"));
    }

    private boolean put(int node) {
        return put(patient.get(node));
    }

    private static boolean put(LogClient node) {
        try {
            return node.post("/v3/kv/put", PUT).status() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private Answer post(int node, String path, String json) {
        return patient.get(node).post(path, json);
    }

    @Override
    public void close() throws IOException {
        for (Process process : processes) {
            process.destroyForcibly().onExit().join();
        }
        Command.run("rm", "-r", directory.toString());
    }
}
