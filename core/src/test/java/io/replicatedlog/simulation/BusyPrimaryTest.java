package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.PendingAppends.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that has more to send than its link can carry at once. */
@Tag("slow")
class BusyPrimaryTest {

    private static final int SEEDS = 6;

    /** The copy takes about 130 s. The offset that a majority has acknowledged is the dead node's, and stands still meanwhile. */
    @Test
    void shouldStayWhileTheOnlyOtherNodeCatchesUp() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node behind = paced.others(primary).get(0);
            behind.kill();
            paced.fill(primary, 32);
            primary.machine.uplink.limit(2 * MBIT_PER_SECOND);
            behind.startIfDown();
            paced.runFor(5_000);
            BooleanSupplier noElection = paced.noElection();

            paced.others(primary).get(1).kill();
            paced.append(primary, 1, 10);

            paced.await(
                    "the copy",
                    200_000,
                    () -> behind.committed() == primary.log().end() || !noElection.getAsBoolean());
            assertThat(noElection.getAsBoolean()).as(paced::describe).isTrue();
        });
    }

    @Test
    void shouldStayWhileLearnersCopyTheLog() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            List<Node> learners = paced.spare(2);
            Node primary = paced.start();
            paced.fill(primary, 30);
            paced.load(primary);
            paced.runFor(30_000);
            paced.nodes.forEach(node -> node.machine.uplink.limit(5 * MBIT_PER_SECOND));
            BooleanSupplier noElection = paced.noElection();

            learners.forEach(learner -> paced.add(primary, learner));

            paced.await("five members", 200_000, () -> primary.members().size() == 5 || !noElection.getAsBoolean());
            assertThat(noElection.getAsBoolean()).as(paced::describe).isTrue();
        });
    }

    /** Each secondary needs the whole load. The backlog does not grow, because the primary rejects what it cannot send. */
    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void shouldGoIfLargeAppendsKeepWaitingForItsLink(int mbits) {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            Node primary = paced.start();
            paced.runFor(30_000);
            primary.machine.every(100, () -> paced.append(primary, 1, mbits * MBIT_PER_SECOND / 10));

            primary.machine.uplink.limit((long) mbits * MBIT_PER_SECOND);

            paced.awaitPrimary(paced.others(primary), 30_000);
        });
    }

    /** Fifty clients keep the queue full, and each of their appends waits for a fraction of the timeout. */
    @ParameterizedTest
    @ValueSource(longs = {100, 1_000, 2_500})
    void shouldGiveALargeAppendWithAShortTimeoutItsTurn(long timeoutMs) {
        PacedCluster.forEachSeed(SEEDS / 2, 3, paced -> {
            paced.configure("replicatedlog.replace-slow-primary", false);
            Node primary = paced.start();
            primary.machine.uplink.limit(100 * MBIT_PER_SECOND);
            for (int client = 0; client < 50; client++) {
                appendOneAfterAnother(paced, primary);
            }
            paced.runFor(3_000);

            CompletableFuture<Outcome> large = paced.append(primary, List.of(new byte[MEGABYTE]), timeoutMs);

            paced.await("a response", 10_000, large::isDone);
            assertThat(large.join().satisfied()).isTrue();
        });
    }

    private static void appendOneAfterAnother(PacedCluster paced, Node primary) {
        primary.machine.execute(() ->
                paced.append(primary, 1, MEGABYTE / 10).whenComplete((_, _) -> appendOneAfterAnother(paced, primary)));
    }
}
