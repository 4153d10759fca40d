package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Program;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Restores a backup of 20 MB on the first of three nodes, as often as a test likes, and watches that node fill the others. Every wait
 * fails as soon as a node that lacks restored entries is the primary, or tells load balancers that it is ready.
 */
final class RestoreDrill implements AutoCloseable {

    static final int ENTRIES = 20_000;

    /** At this rate the copy takes over six seconds, so a fault can be aimed at it. */
    static final int USUAL_MBIT = 50;

    private static final int MESSAGE_BYTES = 1_000;
    private static final int AT_ONCE = 1_000;
    private static final Duration COPY_LIMIT = Duration.ofMinutes(3);

    private final ThrottledCluster cluster;
    private final Path archive;

    private RestoreDrill(ThrottledCluster cluster, Path archive) {
        this.cluster = cluster;
        this.archive = archive;
    }

    /** Takes the backup from a node that runs only for that. */
    static RestoreDrill prepare(String name) throws IOException, GeneralSecurityException {
        ThrottledCluster cluster = ThrottledCluster.prepare(name, Map.of("REPLICATEDLOG_CREATE_LOG", "false"));
        try (LibertyNode original = LibertyCluster.node(name, "original", Map.of())) {
            original.launch().awaitReady();
            await("a primary").atMost(Duration.ofSeconds(60)).until(original::leads);
            for (int from = 0; from < ENTRIES; from += AT_ONCE) {
                Answer stored = original.client().post("/api/v1/append", messagesFrom(from));
                assertThat(stored.status()).as(stored::body).isEqualTo(200);
            }
            Path archive = original.data().resolveSibling("archive");
            new EmbeddedCommand("backup", archive + "/", "--url", original.url()).output();
            return new RestoreDrill(cluster, archive);
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static String messagesFrom(int offset) {
        List<String> messages = IntStream.range(offset, offset + AT_ONCE)
                .mapToObj(RestoreDrill::message)
                .toList();
        return Json.createObjectBuilder()
                .add("messages", Json.createArrayBuilder(messages))
                .add("w", 1)
                .build()
                .toString();
    }

    private static String message(int offset) {
        return "%09d ".formatted(offset).repeat(MESSAGE_BYTES / 10);
    }

    /** The node with the restored directory. */
    Host first() {
        return cluster.hosts().get(0);
    }

    /**
     * Follows the manual: stops all nodes, removes their data, restores on the first, and starts all. The first node's uplink is
     * connected once every node responds, so that the test sees the whole copy.
     */
    void restore(int mbitPerSecond) {
        for (Host host : cluster.hosts()) {
            host.node().close();
            Command.run("rm", "-rf", host.node().data().toString());
        }
        assertThat(new EmbeddedCommand(
                                "restore", archive + "/", first().node().data().toString())
                        .output())
                .contains("to before " + ENTRIES);
        first().uplink().cut();
        first().uplink().limit(mbitPerSecond);
        cluster.start();
        first().uplink().reconnect();
    }

    /** The number of entries on each of the other two nodes. */
    List<Integer> copied() {
        return cluster.others(first()).stream()
                .map(host -> host.admin().cluster().getInt("end"))
                .toList();
    }

    Host furthestOfTheOthers() {
        List<Integer> copied = copied();
        return cluster.others(first()).get(copied.indexOf(Collections.max(copied)));
    }

    /** Waits until the other two nodes have this many entries between them. */
    void awaitCopied(int entries) {
        watchUntil(
                entries + " entries are copied",
                () -> copied().stream().mapToInt(Integer::intValue).sum() >= entries);
    }

    /** Lets a fault last for this time. */
    void watchFor(Duration time) {
        long until = System.nanoTime() + time.toNanos();
        watchUntil("the fault has lasted " + time, () -> System.nanoTime() - until >= 0);
    }

    /** The entries that the other two nodes have between them, according to {@code replicated-log status}. */
    int copiedAccordingToStatus() {
        try (Program status = cluster.command(first(), "status").start()) {
            watchUntil("status has ended", () -> !status.isAlive());
            return cluster.others(first()).stream()
                    .mapToInt(host -> endIn(status.printed(), host))
                    .sum();
        }
    }

    /** The table's columns begin with NODE, ROLE, HEALTH and END. */
    private static int endIn(String status, Host host) {
        Matcher row = Pattern.compile(Pattern.quote(host.url()) + " +\\S+ +\\S+ +([0-9]+) ")
                .matcher(status);
        assertThat(row.find()).as("the end of %s in:%n%s", host.url(), status).isTrue();
        return Integer.parseInt(row.group(1));
    }

    /** Waits until all nodes are ready, and checks that each has every entry, and that the log accepts appends. */
    void assertCompletes() {
        watchUntil("every node is ready", () -> cluster.hosts().stream().allMatch(Host::getsClients));
        cluster.awaitPrimary();
        for (Host host : cluster.hosts()) {
            List<String> messages = host.admin().messages();
            long intact = IntStream.range(0, Math.min(ENTRIES, messages.size()))
                    .filter(offset -> messages.get(offset).equals(message(offset)))
                    .count();
            assertThat(intact).as("the restored entries on %s", host).isEqualTo(ENTRIES);
        }
    }

    private void watchUntil(String what, BooleanSupplier isReached) {
        await(what)
                .atMost(COPY_LIMIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    cluster.hosts().forEach(RestoreDrill::assertServesOnlyTheWholeLog);
                    return isReached.getAsBoolean();
                });
    }

    /** Asks for readiness first, because a node's log can only have grown by the time of the second call. */
    private static void assertServesOnlyTheWholeLog(Host host) {
        boolean isReady = host.getsClients();
        host.state()
                .filter(state -> isReady || isPrimary(state))
                .ifPresent(state -> assertThat(state.getInt("end"))
                        .as(
                                "the entries on %s, which is %s and %s",
                                host, state.get("role"), isReady ? "ready" : "not ready")
                        .isGreaterThanOrEqualTo(ENTRIES));
    }

    private static boolean isPrimary(JsonObject state) {
        return "PRIMARY".equals(state.getString("role"));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
