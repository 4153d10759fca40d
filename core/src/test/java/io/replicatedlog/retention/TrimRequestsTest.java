package io.replicatedlog.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.GroupCommit;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reasons other than a young entry for which an operator's trim deletes nothing. */
class TrimRequestsTest extends LoneNode {

    private final SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "60s"})
    void shouldAllowOnlyCommittedEntriesOfAnEstablishedPrimary(String keep) {
        startWithTwoOldEntries(keep);

        assertThat(node.trims().check(2).entries()).isEqualTo(2);
        assertRefused(Reason.NOT_COMMITTED, () -> node.trims().check(log().end() + 1));
        node.primaryLog().stepDown("over");
        assertRefused(Reason.READ_ONLY, () -> node.trims().check(2));
        assertThat(log().start()).isZero();
    }

    @Test
    void shouldDeleteNothingBeforeTheDiskHasTheRecord() {
        startWithTwoOldEntries("60s");
        TrimRequests trims = new TrimRequests(
                new RulesWriter(node.rules(), intakeThatNeverForces()),
                new TrimGuards(log(), node.streams(), node.ages()),
                Runnable::run);

        CompletionStage<TrimRequests.Done> done = trims.carryOut(trims.check(2), "alice");
        time.advance(2_000);

        assertThat(done).isCompletedExceptionally();
        assertThatThrownBy(done.toCompletableFuture()::join).hasMessageContaining("nothing was deleted");
        assertThat(log().start()).isZero();
    }

    private void startWithTwoOldEntries(String keep) {
        start();
        append("order-1", "placed");
        append("order-1", "paid");
        settings.put("replicatedlog.keep", keep);
        start(); // records the setting behind both entries
        time.advance(61_000);
    }

    private Log log() {
        return node.storage().log();
    }

    private AppendIntake intakeThatNeverForces() {
        AppendIntake real = node.intake();
        return new AppendIntake(
                real.primary(),
                real.readOnlyMode(),
                new GroupCommit(log(), real.primary(), force -> {}, time, 0, () -> false, null),
                real.replication(),
                real.deadlines(),
                real.confirmations(),
                time,
                real.maxWaitMs(),
                real.moved());
    }
}
