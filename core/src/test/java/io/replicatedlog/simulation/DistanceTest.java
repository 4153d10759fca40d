package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.Replication.SecondaryStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls to distant secondaries overlap. The network adds up to 40 ms to each round trip, so they also overtake each other. */
@Tag("slow")
class DistanceTest {

    private static final int SEEDS = 10;
    private static final int TRIP_MS = 300;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldCommitAppendsAtRandomTimesWithinLittleMoreThanARoundTrip(int count) {
        PacedCluster.forEachSeed(SEEDS, count, paced -> {
            Node primary = startApart(paced, TRIP_MS);
            List<Long> latencies = new ArrayList<>();

            for (int i = 0; i < 200; i++) {
                long startMs = paced.run.time.nowMs();
                paced.append(primary, 1, 10).thenRun(() -> latencies.add(paced.run.time.nowMs() - startMs));
                paced.runFor(paced.random.nextInt(20));
            }

            paced.await("all responses", 2_000, () -> latencies.size() == 200);
            assertThat(latencies.stream().sorted().toList().get(180)).isLessThan(TRIP_MS + 80);
        });
    }

    /** One call at a time would need 18 round trips. */
    @Test
    void shouldSendSeveralFullBatchesInOneRoundTrip() {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node primary = startApart(paced, TRIP_MS);

            appendMegabytes(paced, primary, 18);

            paced.await("a commit", 10 * TRIP_MS, () -> primary.committed() > 180);
        });
    }

    @Test
    void shouldSendAgainAtOnceWhatASecondaryCouldNotBuffer() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            paced.configure("replicatedlog.max-held-back-entries", 0);
            Node primary = startApart(paced, 0);

            for (int i = 0; i < 200; i++) {
                paced.append(primary, 1, 10);
                paced.runFor(paced.random.nextInt(10));
            }

            assertThat(paced.run.faults).containsKey(Fault.BATCH_EARLY);
            paced.await("all entries on all nodes", 500, () -> isHeldByAll(primary));
        });
    }

    /** One full batch for each secondary takes 1.6 s together, and a call may take 2 s. */
    @Test
    void shouldNotFillAThinLinkWithMoreThanItCarriesInTime() {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node primary = startApart(paced, 30);
            BooleanSupplier noElection = paced.noElection();
            paced.nodes.forEach(node -> node.machine.uplink.limit(10 * MBIT_PER_SECOND));

            paced.append(primary, 80, MEGABYTE / 11); // one request, which admission cannot spread out

            paced.assertThroughout(
                    "no failed call",
                    20_000,
                    () -> noElection.getAsBoolean()
                            && secondaries(primary).stream()
                                    .allMatch(status -> status.progress().failures() == 0));
            assertThat(isHeldByAll(primary)).isTrue();
        });
    }

    @Test
    void shouldKeepThePrimaryWhenTheLinksTurnThinUnderAFullWindow() {
        PacedCluster.forEachSeed(2 * SEEDS, 3, paced -> {
            Node primary = startApart(paced, 30);
            BooleanSupplier noElection = paced.noElection();
            for (int i = 0; i < 100; i++) {
                paced.append(primary, 1, MEGABYTE / 10);
                paced.runFor(2);
            }
            paced.await("admitted entries in flight", 500, () -> !isHeldByAll(primary));

            paced.nodes.forEach(node -> node.machine.uplink.limit(5 * MBIT_PER_SECOND));

            paced.await("a commit", 300_000, () -> isHeldByAll(primary) || !noElection.getAsBoolean());
            assertThat(noElection.getAsBoolean()).isTrue();
        });
    }

    private static Node startApart(PacedCluster paced, int tripMs) {
        Node primary = paced.start();
        paced.nodes.forEach(node -> paced.others(node).forEach(other -> paced.separate(node, other, tripMs)));
        paced.runFor(12_000); // until the shorter round trips are forgotten
        return primary;
    }

    private static void appendMegabytes(PacedCluster paced, Node primary, int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            paced.append(primary, 10, MEGABYTE / 11);
        }
    }

    private static boolean isHeldByAll(Node primary) {
        return secondaries(primary).stream().allMatch(status -> status.lag() == 0);
    }

    private static List<SecondaryStatus> secondaries(Node primary) {
        return primary.process().replication().status();
    }
}
