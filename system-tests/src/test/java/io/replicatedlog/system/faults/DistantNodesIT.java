package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches to distant nodes overlap, and all nodes still end up with the same log. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class DistantNodesIT {

    private static final Duration TRIP = Duration.ofMillis(60);
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CALL_SECONDS = "replicatedlog_replicate_duration_seconds_sum";

    @ParameterizedTest(name = "channels {0}")
    @ValueSource(strings = {"on", "off"})
    void shouldOverlapBatchesAndLoseNothingWhileNodesStallAndDie(String channels)
            throws IOException, GeneralSecurityException {
        try (ThrottledCluster cluster = start("distant-" + channels, Map.of("REPLICATEDLOG_CHANNELS", channels))) {
            Host primary = cluster.awaitPrimary();
            Host asked = cluster.others(primary).get(0);
            Host troubled = cluster.others(primary).get(1);
            List<String> before = primary.admin().messages();
            try (Load load = Load.start(List.of(asked.admin()), 24)) {
                load.history().isThere(before);
                awaitOverlap(primary, load);
                assertThat(Metrics.of(primary.admin()).value("replicatedlog_secondary_channel"))
                        .isEqualTo("on".equals(channels) ? 2 : 0);
                assertThat(primary.node().log()).doesNotContain("lost data");

                troubled.node().freeze();
                await().atMost(LIMIT).until(() -> primary.node().log().contains("paused: no heartbeat"));
                awaitProgress(load, 20);
                troubled.node().thaw();
                awaitProgress(load, 600);
                primary.node().kill();
                cluster.start();
                awaitOverlap(
                        await().atMost(LIMIT)
                                .until(
                                        () -> cluster.hosts().stream()
                                                .filter(Host::leads)
                                                .findFirst(),
                                        Optional::isPresent)
                                .orElseThrow(),
                        load);

                load.stop();
                assertSameLog(cluster);
                cluster.hosts()
                        .forEach(host -> load.history()
                                .shows(host.toString(), host.admin().messages()));
                load.check();
            }
        }
    }

    @Test
    void shouldEraseTrimAndRestoreWhileLargeBatchesOverlap(@TempDir Path directory)
            throws IOException, GeneralSecurityException {
        try (ThrottledCluster cluster = start("distant-large", Map.of())) {
            Host asked = cluster.others(cluster.awaitPrimary()).get(0);
            long erased =
                    asked.admin().append("person", "to be erased", 3, 10_000).offset();
            List<CompletableFuture<Void>> writers = IntStream.range(0, 8)
                    .mapToObj(writer -> CompletableFuture.runAsync(
                            () -> appendLarge(asked, writer), task -> new Thread(task).start()))
                    .toList();
            cluster.command(asked, "erase", "person", "--yes", "--wait").output();
            cluster.command(asked, "trim", Long.toString(erased), "--yes").output();
            writers.forEach(CompletableFuture::join);
            String backup = directory.resolve("backup").toString();
            List<String> stored = assertSameLog(cluster);
            cluster.command(asked, "backup", backup).output();
            assertThat(stored).hasSizeGreaterThan(24_000).doesNotContain("to be erased");

            for (Host host : cluster.hosts()) {
                host.node().close();
                Command.run("rm", "-rf", host.node().data().toString());
            }
            new EmbeddedCommand(
                            "restore",
                            backup,
                            cluster.hosts().get(0).node().data().toString())
                    .output();
            cluster.start();
            cluster.awaitPrimary();

            assertThat(assertSameLog(cluster).subList(0, stored.size()).equals(stored))
                    .as("the restored log begins with the old one")
                    .isTrue();
        }
    }

    private static void appendLarge(Host host, int writer) {
        for (int i = 0; i < 10; i++) {
            String message = "%02d%02d".formatted(writer, i).repeat(250);
            Answer answer = host.admin().post("/api/v1/append", LogClient.bulk(message, 300, 2));
            assertThat(answer.status()).as(answer::body).isEqualTo(200);
        }
    }

    private static ThrottledCluster start(String name, Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        ThrottledCluster cluster = ThrottledCluster.prepareWithDelays(name, settings);
        try {
            for (Host host : cluster.hosts()) {
                cluster.others(host).forEach(other -> cluster.network().roundTrip(host.uplink(), other.uplink(), TRIP));
            }
            cluster.start();
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /** With one call at a time, the calls to two secondaries take at most twice the time that passes. */
    private static void awaitOverlap(Host primary, Load load) {
        await("several calls in flight").atMost(LIMIT).until(() -> {
            long startNs = System.nanoTime();
            double before = Metrics.of(primary.admin()).value(CALL_SECONDS);
            awaitProgress(load, 600);
            double calling = Metrics.of(primary.admin()).value(CALL_SECONDS) - before;
            return calling > 6 * (System.nanoTime() - startNs) / 1e9;
        });
    }

    private static void awaitProgress(Load load, int appends) {
        long wanted = load.acknowledgedByMajority() + appends;
        await("appends are acknowledged").atMost(LIMIT).until(() -> load.acknowledgedByMajority() >= wanted);
    }

    private static List<String> assertSameLog(ThrottledCluster cluster) {
        return await("the same log on all nodes")
                .atMost(LIMIT)
                .until(
                        () -> cluster.hosts().stream()
                                .map(host -> host.admin().messages())
                                .distinct()
                                .toList(),
                        logs -> logs.size() == 1)
                .get(0);
    }
}
