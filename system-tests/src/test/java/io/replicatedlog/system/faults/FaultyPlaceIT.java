package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import jakarta.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that the fault lab's faults of network, disk, clock and forces take effect on a node, and end. */
@Alone
@OutsidePrograms
class FaultyPlaceIT {

    private static FaultyPlace place;
    private static LibertyNode node;

    @BeforeAll
    static void start() {
        place = new FaultyPlace(true);
        node = LibertyCluster.node("faulty-place", "primary", Map.of(), place.forNode());
        node.launch().awaitReady();
    }

    @AfterAll
    static void stop() {
        node.close();
        place.close();
    }

    @Test
    void shouldPartitionTheNetworkOfANode() {
        NodeNamespace network = assumed(place.network);
        network.partition();
        assertThat(node.client().isReady()).isFalse();

        place.heal();
        assertThat(node.client().isReady()).isTrue();
    }

    @Test
    void shouldFillTheDiskOfANode() {
        NodeDisk disk = assumed(place.disk);
        disk.fill();
        assertThat(append().problem()).isEqualTo("log-full");

        place.heal();
        await().atMost(Duration.ofSeconds(20)).until(() -> append().status() == 200);
    }

    @Test
    void shouldMoveTheClockOfANode() {
        NodeClock clock = assumed(place.clock);
        clock.jump(7_200); // timestamps fall again only from more than an hour ahead
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> assertThat(timestamp(append()))
                        .isCloseTo(Instant.now().plusSeconds(7_200), within(1, ChronoUnit.MINUTES)));

        clock.heal();
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(
                        () -> assertThat(timestamp(append())).isCloseTo(Instant.now(), within(1, ChronoUnit.MINUTES)));
    }

    @Test
    void shouldSlowDownTheForcesOfANode() {
        assumeTrue(ForceFaults.arePossible(), "a process can be traced");
        append();
        Process tracer = ForceFaults.inject(node, ForceFaults.SLOW);
        Duration slow = timeOf(FaultyPlaceIT::append);
        Command.stop(tracer);

        assertThat(slow).isGreaterThan(Duration.ofMillis(200));
    }

    @Test
    void shouldDelayEachFsyncOfANodeAndStallOne() {
        SlowDisk disk = assumed(place.fsyncs);
        disk.delay(Duration.ofMillis(300));
        assertThat(timeOf(FaultyPlaceIT::append)).isGreaterThan(Duration.ofMillis(300));

        place.heal();
        disk.stall(Duration.ofMillis(1_500));
        assertThat(timeOf(FaultyPlaceIT::append)).isGreaterThan(Duration.ofSeconds(1));
        assertThat(timeOf(FaultyPlaceIT::append)).isLessThan(Duration.ofMillis(300));
    }

    /** Each download has its own connection, because TCP can keep to a rate after the limit has ended. */
    @Test
    void shouldLimitWhatANodeSends() {
        NodeNamespace network = assumed(place.network);
        long offset = node.client().append("x".repeat(500_000), 1).offset();
        Runnable download = () -> Command.run("curl", "-f", "--noproxy", "*", node.url() + "/api/v1/entries/" + offset);
        network.limit(2);
        assertThat(timeOf(download)).isGreaterThan(Duration.ofMillis(1_800));

        place.heal();
        assertThat(timeOf(download)).isLessThan(Duration.ofMillis(1_800));
    }

    private static Duration timeOf(Runnable action) {
        long startedAt = System.nanoTime();
        action.run();
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    private static Answer append() {
        return node.client().append("message", 1);
    }

    private static Instant timestamp(Answer append) {
        JsonObject entry =
                node.client().get("/api/v1/entries/" + append.offset()).json();
        return Instant.ofEpochMilli(entry.getJsonNumber("timestamp").longValue());
    }

    private static <T> T assumed(Optional<T> fault) {
        assumeTrue(fault.isPresent(), "this machine allows the fault");
        return fault.orElseThrow();
    }
}
