package io.replicatedlog.system.faults;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * With default timeouts, a majority that can work commits, and a log that commits nothing says so.
 *
 * <p>The tests in which a primary fails come last, because for a minute that node is the last choice as a successor.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
@OutsidePrograms
class StandstillIT {

    private static final String STALLED = "replicatedlog_stalled_seconds";
    private static final String MAJORITY = "majority";
    private static final String TWO_KILOBYTES = "x".repeat(2_000);
    private static final Duration RESUMES_WITHIN = Duration.ofSeconds(15);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Twice the time without progress after which a primary steps down. */
    private static final Duration PAST_A_STEP_DOWN = Duration.ofSeconds(10);

    /** The time without progress after which a primary steps down even though a batch is arriving. It allows four attempts. */
    private static final int PATIENCE_WITH_THIN_LINKS_MS = 100_000;

    /** Longer than the minute in which a failed primary lets the others go first. */
    private static final Duration PAST_THE_YIELDING = Duration.ofSeconds(70);

    private static ThrottledCluster cluster;

    /** By offset, the messages of this test that a majority has acknowledged. */
    private final Map<Long, String> acknowledged = new HashMap<>();

    private Host primary;
    private List<Host> secondaries;
    private long faultNanos;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = ThrottledCluster.prepare("standstill", Map.of());
        cluster.mountDisks();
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
        cluster.start();
        primary = cluster.awaitPrimary();
        secondaries = cluster.others(primary);
    }

    /** The slow node is the first in the order of the members, which decides among equals. */
    @Test
    @Order(1)
    void shouldStopInFavourOfAQuickNodeOnAQuietLog() {
        Host slow = secondaries.get(0);
        Host quick = secondaries.get(1);
        inject(() -> slow.disk().delay(Duration.ofMillis(300)));
        await("the slow disk is reported").atMost(LIMIT).untilAsserted(() -> {
            append(primary, "on a slow disk", 3);
            assertThat(status(primary, 0)).containsPattern(slow.url() + " .* slow disk");
        });
        report("a slow disk is reported");
        assertNoElection(cluster.hosts(), RESUMES_WITHIN); // the log is quiet until the recent times have expired

        inject(primary.node()::stop);

        assertThat(awaitSuccessor()).isEqualTo(quick);
        append(quick, "after the stop", MAJORITY);
        report("after a graceful stop, the quick node commits");
    }

    @Test
    @Order(2)
    void shouldNotBlameTheDiskForLostPackets() {
        List<Duration> times = new ArrayList<>();
        inject(() -> secondaries.get(0).uplink().lose(0.25));

        try (Load load = Load.start(List.of(primary.admin()), 4)) {
            assertThroughout(LIMIT, () -> {
                long startedAt = System.nanoTime();
                assertThat(primary.admin().append("to all", 3, 1_000).status()).isIn(200, 202);
                times.add(Duration.ofNanos(System.nanoTime() - startedAt));
                assertThat(status(primary, 0)).doesNotContain("slow disk", "fsync");
            });
            assertThat(load.acknowledgedByMajority()).isPositive();
        }

        assertThat(times).as("appends that have waited for a retransmission").anyMatch(time -> time.toMillis() >= 200);
        report("with lost packets, no disk has been blamed");
    }

    @Test
    @Order(3)
    void shouldBeReadOnlyAndNameTheDisksWhileBothSecondariesAreFull() {
        long before = append(primary, "before the disks are full", 3);
        Elections elections = Elections.of(cluster.hosts());
        String[] urls = secondaries.stream().map(Host::url).toArray(String[]::new);

        inject(() -> secondaries.forEach(host -> cluster.diskOf(host).fill()));

        await("the read-only mode").atMost(RESUMES_WITHIN).until(primary.admin()::mode, "READ_ONLY"::equals);
        report("with two full secondaries, the log is read-only");
        for (Host host : cluster.hosts()) {
            Answer refusal = host.admin().append("refused", MAJORITY, 5_000);
            assertThat(refusal.status()).as(refusal::body).isEqualTo(503);
            assertThat(refusal.json().getString("appended")).isEqualTo("no");
            assertThat(refusal.json().getString("detail"))
                    .contains("no quorum has room", "are full")
                    .contains(urls);
        }
        assertThat(status(primary, 1)).contains("The log accepts no appends: no quorum has room");
        assertTrims(primary, before);
        assertNoElection(cluster.hosts(), PAST_A_STEP_DOWN);

        inject(cluster.diskOf(secondaries.get(0))::heal);

        await("appends are accepted").atMost(RESUMES_WITHIN).until(primary::leads);
        append(primary, "with room again", MAJORITY);
        report("with room on one secondary, the log commits");
        assertThat(Elections.of(cluster.hosts())).isEqualTo(elections);
        assertNothingLost();
    }

    @Test
    @Order(4)
    void shouldKeepThePrimaryWhileOneMessageCrossesThinLinks() {
        Elections before = Elections.of(cluster.hosts());
        inject(() -> cluster.hosts().forEach(host -> host.uplink().limit(1)));

        Answer append = primary.admin().append("x".repeat(1_000_000), 3, PATIENCE_WITH_THIN_LINKS_MS);

        report("1 MB at 1 Mbit/s gets status " + append.status());
        assertThat(Elections.of(cluster.hosts())).isEqualTo(before);
        assertSucceeded(append);
        assertThat(sinceFault()).as("the time for two copies").isGreaterThan(Duration.ofSeconds(15));
    }

    @Test
    @Order(5)
    void shouldHandOverFromAFullDiskOnlyIfAMajorityHasRoom() {
        append(primary, "before the disk is full", 3);

        inject(cluster.diskOf(primary)::fill);

        Host successor = awaitSuccessor();
        long offset = append(successor, "after the transfer", MAJORITY);
        report("with a full primary, its successor commits");
        assertThat(sinceFault()).isLessThan(RESUMES_WITHIN);
        cluster.others(successor).forEach(host -> append(host, "through " + host, MAJORITY));

        cluster.diskOf(successor).fill();

        assertNoElection(cluster.hosts(), PAST_A_STEP_DOWN);
        Answer refusal = successor.admin().append("refused", MAJORITY, 5_000);
        assertThat(refusal.status()).as(refusal::body).isEqualTo(507);
        assertThat(status(successor, 1)).contains("the disk of the primary is full");
        assertTrims(successor, offset);
        assertNothingLost();
    }

    @Test
    @Order(6)
    void shouldStayAndSaySoIfNoOtherNodeCouldDoBetter() {
        Host remaining = secondaries.get(1);
        secondaries.get(0).node().stop();
        append(primary, "before the loss", MAJORITY);
        assertThat(Metrics.of(primary.admin()).value(STALLED)).isZero();

        inject(this::loseLargePacketsBothWays);
        CompletableFuture<Answer> large = primary.admin().appendAsync(TWO_KILOBYTES, MAJORITY);

        await("the stall is reported")
                .atMost(RESUMES_WITHIN)
                .until(() -> primary.admin().cluster().containsKey("stalledSeconds"));
        report("with no better node, the stall is reported");
        assertNoElection(List.of(primary, remaining), PAST_A_STEP_DOWN);
        assertThat(Metrics.of(primary.admin()).value(STALLED)).isPositive();
        assertThat(status(primary, 1)).contains("The log commits nothing");
        assertThat(primary.node().log()).contains("The log commits nothing");
        assertThat(large).isNotDone();

        inject(cluster::heal);

        assertThat(large).succeedsWithin(LIMIT).satisfies(StandstillIT::assertSucceeded);
        report("after the loss has ended, the waiting append commits");
        await("the gauge returns to 0")
                .atMost(LIMIT)
                .until(() -> Metrics.of(primary.admin()).value(STALLED) == 0);
        assertThat(status(primary, 0)).doesNotContain("commits nothing");
    }

    @Test
    @Order(7)
    void shouldReplaceForGoodAPrimaryWhoseLinkLosesLargePackets() {
        assertReplaced("large packets lost both ways", this::loseLargePacketsBothWays, primary, PAST_THE_YIELDING);
    }

    @Test
    @Order(8)
    void shouldReplaceAPrimaryThatALargeForwardedAppendDoesNotReach() {
        assertReplaced(
                "the same, through a secondary", this::loseLargePacketsBothWays, secondaries.get(0), RESUMES_WITHIN);
    }

    /** The secondaries can still call the primary, so only its lack of progress shows the fault. */
    @Test
    @Order(9)
    void shouldReplaceAPrimaryThatCannotSendALargeForwardedAppend() {
        assertReplaced(
                "large packets lost one way", this::loseLargePacketsOfThePrimary, secondaries.get(0), RESUMES_WITHIN);
    }

    /**
     * @param called receives an append of 2 kB during the fault
     * @param observed how long the successor must then stay
     */
    private void assertReplaced(String what, Runnable fault, Host called, Duration observed) {
        append(called, TWO_KILOBYTES + " before the loss", MAJORITY);

        inject(fault);
        CompletableFuture<Answer> large = called.admin().appendAsync(TWO_KILOBYTES, MAJORITY);

        Host successor = awaitSuccessor();
        secondaries.forEach(host -> append(host, TWO_KILOBYTES + " through " + host, MAJORITY));
        report(what + ": appends resume");
        assertThat(sinceFault()).isLessThan(RESUMES_WITHIN);
        Elections elections = Elections.of(secondaries);
        assertThroughout(observed, () -> {
            append(successor, TWO_KILOBYTES + " " + acknowledged.size(), MAJORITY);
            assertThat(Elections.of(secondaries)).isEqualTo(elections);
        });
        assertThat(large).as("the append that met the fault has a response").isCompleted();
        if (large.join().status() == 200) {
            acknowledged.put(large.join().offset(), TWO_KILOBYTES);
        }
        assertNothingLost();
    }

    private void loseLargePacketsOfThePrimary() {
        secondaries.forEach(host -> host.uplink().loseLargePacketsFrom(primary.uplink()));
    }

    private void loseLargePacketsBothWays() {
        loseLargePacketsOfThePrimary();
        secondaries.forEach(host -> primary.uplink().loseLargePacketsFrom(host.uplink()));
    }

    private Host awaitSuccessor() {
        return await("a new primary")
                .atMost(RESUMES_WITHIN)
                .until(() -> secondaries.stream().filter(Host::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the offset of the message, which must be acknowledged. */
    private long append(Host host, String message, Object w) {
        Answer response = host.admin().append(message, w, 10_000);
        assertSucceeded(response);
        acknowledged.put(response.offset(), message);
        return response.offset();
    }

    /** Heals the cluster, and reads each acknowledged message from each node. */
    private void assertNothingLost() {
        cluster.heal();
        cluster.awaitPrimary();
        for (Host host : cluster.hosts()) {
            acknowledged.forEach((offset, message) -> {
                Answer entry = host.admin().get("/api/v1/entries/" + offset);
                assertSucceeded(entry);
                assertThat(entry.json().getString("message"))
                        .as("offset %d at %s", offset, host)
                        .isEqualTo(message);
            });
        }
    }

    private void assertTrims(Host leader, long before) {
        acknowledged.keySet().removeIf(offset -> offset < before);
        assertSucceeded(leader.admin().post("/api/v1/trim", "{\"force\":true,\"before\":" + before + "}"));
        for (Host host : cluster.hosts()) {
            await(host + " has trimmed")
                    .atMost(LIMIT)
                    .until(() -> host.admin().cluster().getJsonNumber("start").longValue(), start -> start == before);
        }
    }

    private static void assertNoElection(List<Host> hosts, Duration time) {
        Elections before = Elections.of(hosts);
        assertThroughout(time, () -> assertThat(Elections.of(hosts)).isEqualTo(before));
    }

    /** Fails at the first violation. Awaitility's {@code during} would begin its period again. */
    private static void assertThroughout(Duration time, Runnable check) {
        long endNanos = System.nanoTime() + time.toNanos();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .atMost(time.plus(LIMIT))
                .until(() -> {
                    check.run();
                    return System.nanoTime() - endNanos >= 0;
                });
    }

    private static String status(Host host, int exitStatus) {
        return embedded(cluster.command(host, "status")).output(exitStatus);
    }

    /** Starts or ends a fault, and measures the time from then on. */
    private void inject(Runnable change) {
        faultNanos = System.nanoTime();
        change.run();
    }

    private Duration sinceFault() {
        return Duration.ofNanos(System.nanoTime() - faultNanos);
    }

    private void report(String what) {
        System.out.printf("standstill: %s after %d ms%n", what, sinceFault().toMillis());
    }

    private static void assertSucceeded(Answer response) {
        assertThat(response.status()).as(response::body).isEqualTo(200);
    }
}
