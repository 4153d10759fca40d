package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.Leadership.Transfer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator's transfers, promotions and removals that overlap, or that arrive late. */
@Tag("slow")
class OverlappingCommandsTest {

    private static final int SEEDS = 3;

    @Test
    void shouldLeadUndisturbedByATransferOfItsEarlierEpoch() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node target = paced.others(primary).get(0);
            Node third = paced.others(primary).get(1);
            paced.isolate(target, true);
            paced.awaitAppend(primary, 1, 10);
            CompletableFuture<Transfer> transfer = transfer(primary, target);
            paced.runFor(50);
            paced.promote(third);
            paced.awaitPrimary(List.of(third), 1_000);
            paced.runFor(300);

            paced.promote(primary);
            paced.await("its next epoch", 1_000, primary::isPrimary);

            paced.awaitPrimary(List.of(primary), 300);
            paced.isolate(target, false);
            paced.assertThroughout("no election", 5_000, paced.noElection());
            assertThat(transfer).isCompletedWithValue(Transfer.FAILED);
            paced.awaitAppend(primary, 1, 10);
        });
    }

    @Test
    void shouldRejectAppendsUntilTheLastOfTwoTransfersHasEnded() {
        PacedCluster.forEachSeed(SEEDS, 5, paced -> {
            Node primary = paced.start();
            Node silent = paced.others(primary).get(0);
            Node distant = paced.others(primary).get(1);
            paced.separate(primary, distant, 300);
            paced.load(primary);
            paced.runFor(3_000);
            paced.isolate(silent, true);
            transfer(primary, silent);
            paced.runFor(1_990);

            CompletableFuture<Transfer> second = transfer(primary, distant);

            paced.runFor(1);
            paced.assertThroughout("no appends", 100, () -> second.isDone() || !primary.acceptsAppends());
        });
    }

    @Test
    void shouldKeepANewPrimaryIfAHandoverOfTheOldOneArrivesLate() {
        PacedCluster.forEachSeed(SEEDS, 3, paced -> {
            Node primary = paced.start();
            Node target = paced.others(primary).get(0);
            Node third = paced.others(primary).get(1);
            target.machine.pause();
            CompletableFuture<Transfer> failed = transfer(primary, target);
            paced.runFor(10);
            paced.isolate(target, true); // the handover is on its way
            paced.await("a response", 2_100, failed::isDone);
            paced.runFor(3_000);
            paced.await("a response", 2_100, transfer(primary, third)::isDone);
            paced.awaitPrimary(List.of(third), 1_000);
            paced.runFor(10_000);

            paced.isolate(target, false);
            target.machine.resume();

            paced.assertThroughout("the new primary", 5_000, third::acceptsAppends);
        });
    }

    @Test
    void shouldNotBeDeposedByARemovedNodeWithAHigherEpoch() {
        PacedCluster.forEachSeed(SEEDS, 4, paced -> {
            Node primary = paced.start();
            Node removed = paced.others(primary).getFirst();
            paced.isolate(removed, true);
            primary.machine.execute(
                    () -> primary.process().leadership().membership().remove(removed.member));
            paced.runFor(3_000);
            paced.promote(removed);
            paced.runFor(500);
            assertThat(removed.identity().epoch())
                    .isGreaterThan(primary.identity().epoch());

            paced.isolate(removed, false);

            paced.assertThroughout("the primary", 8_000, primary::acceptsAppends);
        });
    }

    private static CompletableFuture<Transfer> transfer(Node from, Node to) {
        CompletableFuture<Transfer> result = new CompletableFuture<>();
        from.machine.execute(
                () -> from.process().leadership().transferLeadership(to.member).thenAccept(result::complete));
        return result;
    }
}
