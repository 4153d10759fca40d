package io.replicatedlog.system.faults;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With default timeouts, slow disks and thin links neither cause an election nor prevent one. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class SlowDisksAndLinksIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static ThrottledCluster cluster;

    private Host primary;
    private List<Host> secondaries;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = ThrottledCluster.prepare("throttled", Map.of());
        cluster.start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void heal() {
        cluster.heal();
        primary = cluster.awaitPrimary();
        secondaries = cluster.others(primary);
    }

    /** Candidates that outbid each other can still succeed by chance, so the first case runs three times. */
    @ParameterizedTest(name = "fsyncs of {0} ms: within {1} s")
    @CsvSource({"150, 5", "150, 5", "150, 5", "600, 15"})
    void shouldElectAPrimaryOnSlowDisks(long fsyncMs, long limitSeconds) {
        cluster.hosts().forEach(host -> host.disk().delay(Duration.ofMillis(fsyncMs)));
        assertThat(timeOf(() -> assertSucceeded(primary.admin().append("slow", 3, 10_000))))
                .isGreaterThan(Duration.ofMillis(fsyncMs));
        double before = Elections.startedBy(secondaries);

        primary.uplink().cut();

        Host successor = await("a new primary")
                .atMost(Duration.ofSeconds(limitSeconds))
                .until(() -> secondaries.stream().filter(Host::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
        assertSucceeded(successor.admin().append("after the failover", "majority", 10_000));
        assertThat(Elections.startedBy(secondaries)).isGreaterThan(before);
        assertThat(Metrics.of(successor.admin()).series())
                .filteredOn(series -> series.startsWith(Elections.METRIC))
                .anyMatch(series -> series.contains("outcome=\"abandoned\""));
    }

    @Test
    void shouldKeepThePrimaryWhileALargeAppendCrossesThinLinks() {
        Elections before = Elections.of(cluster.hosts());
        cluster.hosts().forEach(host -> host.uplink().limit(5));

        long startedAt = System.nanoTime();
        Answer append = primary.admin().post("/api/v1/append", LogClient.bulk("x".repeat(1_000), 1_000, 3));
        cluster.awaitPrimary();

        assertThat(Elections.of(cluster.hosts())).isEqualTo(before);
        assertSucceeded(append);
        assertThat(Duration.ofNanos(System.nanoTime() - startedAt))
                .as("the time for two copies of 1 MB at 5 Mbit/s")
                .isGreaterThan(Duration.ofSeconds(3));
    }

    @Test
    void shouldKeepThePrimaryWhenOneFsyncStallsOnBothSecondaries() {
        Elections before = Elections.of(cluster.hosts());
        try (Load load = Load.start(List.of(primary.admin()), 8)) {
            awaitProgress(load);

            secondaries.forEach(host -> host.disk().stall(Duration.ofMillis(1_800)));
            await("both disks stall")
                    .atMost(LIMIT)
                    .until(() ->
                            secondaries.stream().allMatch(host -> host.disk().isStalled()));
            await("both stalls end")
                    .atMost(LIMIT)
                    .until(() ->
                            secondaries.stream().noneMatch(host -> host.disk().isStalled()));

            awaitProgress(load);
        }
        cluster.awaitPrimary();
        assertThat(Elections.of(cluster.hosts())).isEqualTo(before);
    }

    @Test
    void shouldForwardAppendsOrNotBeReadyAndNameTheDiskWhileItStalls() {
        Host stalled = secondaries.get(0);
        int logged = stalled.node().log().length();
        List<String> health = new ArrayList<>();
        assertThat(stalled.admin().get("/health").body()).doesNotContainIgnoringCase("disk");

        stalled.disk().stall(Duration.ofSeconds(20));
        assertSucceeded(primary.admin().append("begins the stall", "majority", 5_000));
        await("the disk stalls").atMost(LIMIT).until(stalled.disk()::isStalled);
        await("the stall ends").atMost(LIMIT).pollInterval(250, MILLISECONDS).until(() -> {
            assertForwardsOrIsNotReady(stalled);
            health.add(stalled.admin().get("/health").body());
            return !stalled.disk().isStalled();
        });

        assertThat(health).anySatisfy(body -> assertThat(body).containsIgnoringCase("disk"));
        assertThat(stalled.node().log().substring(logged)).containsIgnoringCase("disk");
        assertThat(cluster.awaitPrimary()).isEqualTo(primary);
    }

    /** An append that waits for the stalled disk does not count as forwarded. */
    private static void assertForwardsOrIsNotReady(Host host) {
        boolean wasReady = host.getsClients();
        Answer append = host.admin()
                .appendAsync("forwarded", "majority")
                .completeOnTimeout(new Answer(0, "", Map.of(), "no response within 5 s"), 5, TimeUnit.SECONDS)
                .join();
        assertThat(append.body()).doesNotContain("primary-unknown");
        if (wasReady && host.getsClients()) {
            assertSucceeded(append);
        }
    }

    private static void awaitProgress(Load load) {
        long wanted = load.acknowledgedByMajority() + 100;
        await("appends are acknowledged").atMost(LIMIT).until(() -> load.acknowledgedByMajority() >= wanted);
    }

    private static Duration timeOf(Runnable action) {
        long startedAt = System.nanoTime();
        action.run();
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    private static void assertSucceeded(Answer response) {
        assertThat(response.status()).as(response::body).isEqualTo(200);
    }
}
