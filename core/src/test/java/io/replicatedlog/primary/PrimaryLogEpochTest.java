package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.MEMBERS;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.URL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start, the establishment and the end of an epoch, and the state that the node stores for them. */
class PrimaryLogEpochTest {

    private static final Epoch SEVENTH = new Epoch(LOG_ID, 7);
    private static final UUID ANOTHER = new UUID(9, 9);

    private final IdentityStore identity = IdentityStore.inMemory(NODE);
    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(10_000), identity);
    private final PrimaryLog primary = node.primary;

    @Test
    void shouldRefuseAppendsUntilEnoughSecondariesFollow() {
        node.establish(FIRST);
        node.start(SEVENTH, 1);

        RequestRefusedException refused =
                catchThrowableOfType(RequestRefusedException.class, () -> node.append("early", 1));
        assertThat(refused.reason()).isEqualTo(Reason.READ_ONLY);
        node.acknowledge(1, FIRST, 0);
        assertThat(primary.canBeEstablished()).as("an answer to another epoch").isFalse();
        assertThat(primary.establish()).isFalse();
        node.acknowledge(1, SEVENTH, 0);
        assertThat(primary.isEstablished())
                .as("not before the identity is stored")
                .isFalse();
        assertThat(primary.establish()).isTrue();
        assertThat(primary.isEstablished()).isTrue();
        assertThat(primary.establish()).as("only once").isFalse();
        assertThat(node.append("in time", 1)).isDone();
    }

    @Test
    void shouldNotBeEstablishedBeforeFollowersHoldTheLogUpToTheStartOfTheEpoch() {
        node.establish(FIRST);
        node.append("a", 1);
        node.append("b", 1);
        node.start(SECOND, 1);

        node.acknowledge(1, SECOND, 1);
        node.acknowledge(2, SECOND, 0);
        assertThat(primary.isFollowedBy(secondary(1))).isTrue();
        assertThat(primary.canBeEstablished())
                .as("they follow, and lack entries")
                .isFalse();
        assertThat(primary.establish()).isFalse();

        node.acknowledge(1, SECOND, 2);
        assertThat(primary.establish()).isTrue();
        assertThat(node.committed.get()).isEqualTo(2);
    }

    @Test
    void shouldReturnItsMembersOnlyDuringAnEpoch() {
        assertThat(primary.members()).isEmpty();

        node.start(FIRST, 2);
        assertThat(primary.members()).contains(MEMBERS);
        assertThat(identity.load().members()).contains(MEMBERS);

        primary.stepDown("over");
        assertThat(primary.members()).isEmpty();
        assertThat(identity.load().members()).as("the next start knows them").contains(MEMBERS);
    }

    @Test
    void shouldCountTheMembersOfTheCurrentEpoch() {
        node.establish(FIRST);
        Members two = SampleNodes.members(2);
        primary.start(new ElectionResult(SECOND, two, 0, false));
        primary.establish();

        CompletableFuture<Outcome> all = node.append("a", 2);
        node.acknowledge(1, SECOND, 1);

        assertThat(all).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(node.pending.nodes()).isEqualTo(2);
    }

    @Test
    void shouldStoreThatItIsCompleteOnceTheEpochIsEstablished() {
        node.start(SEVENTH, 2);

        assertThat(identity.load())
                .isEqualTo(new Identity(
                        NODE,
                        Optional.of(new Vote(7, NODE)),
                        Optional.of(SEVENTH),
                        Optional.of(URL),
                        0,
                        7,
                        false,
                        Optional.of(MEMBERS),
                        RecordFormat.VERSION));
        node.acknowledge(1, SEVENTH, 0);
        node.acknowledge(1, SEVENTH, 0);
        primary.establish();
        assertThat(identity.load().isComplete()).as("one secondary counts once").isFalse();
        node.acknowledge(2, SEVENTH, 0);
        primary.establish();

        assertThat(identity.load().isComplete()).isTrue();
        assertThat(identity.load().leads()).isTrue();
    }

    @Test
    void shouldNotCountASecondaryThatRefusedToFollow() {
        node.start(FIRST, 1);
        node.acknowledge(1, FIRST, 0);
        assertThat(primary.isFollowedBy(secondary(1))).isTrue();
        primary.refused(secondary(1), FIRST);

        assertThat(primary.isFollowedBy(secondary(1))).isFalse();
        assertThat(primary.canBeEstablished()).isFalse();
        assertThat(primary.establish()).isFalse();
    }

    @Test
    void shouldNotCountFollowersOfTheLastEpoch() {
        node.start(FIRST, 1);
        node.acknowledge(1, FIRST, 0);
        node.start(SECOND, 1);

        assertThat(primary.canBeEstablished()).isFalse();
    }

    @Test
    void shouldNotBecomeCompleteIfTheStorageHasLostEntries() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(10_000, 0));
        SamplePrimary durable = new SamplePrimary(log, IdentityFile.open(disk, true, NODE));
        durable.start(FIRST, 1);
        disk.failForces();
        log.append(1, 0, new byte[0], List.of(new byte[1]));
        assertThatThrownBy(log::force).isInstanceOf(StorageException.class);
        disk.heal();
        log.reopen();
        durable.identity.update(Identity::incomplete);
        durable.acknowledge(1, FIRST, 0);

        assertThat(durable.primary.establish()).isFalse();

        assertThat(durable.primary.isEstablished()).isFalse();
        assertThat(durable.identity.load().isComplete()).isFalse();
        durable.start(SECOND, 0);
        assertThat(durable.primary.establish()).as("the next epoch").isTrue();
    }

    @Test
    void shouldNotBeEstablishedIfTheIdentityCannotBeStored() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SamplePrimary durable = new SamplePrimary(new InMemoryLog(10_000), IdentityFile.open(disk, true, NODE));
        durable.start(FIRST, 0);
        disk.failAfter(0);

        assertThatThrownBy(durable.primary::establish).isInstanceOf(StorageException.class);

        assertThat(durable.primary.isEstablished()).isFalse();
        disk.heal();
        assertThat(durable.primary.establish()).isTrue();
    }

    /** The node has voted in a higher epoch and follows it, so the stored state belongs to another epoch. */
    @Test
    void shouldNotEstablishAnEpochOnceTheNodeFollowsAnother() {
        node.start(FIRST, 0);
        identity.update(before -> before.following(SEVENTH, Optional.of(ANOTHER), Optional.of(URL), Optional.empty()));

        assertThat(primary.establish()).isFalse();

        assertThat(identity.load().isComplete()).isFalse();
        assertThat(identity.load().currentEpoch()).contains(SEVENTH);
    }

    @Test
    void shouldFailWaitingAppendsBeforeStepDownReturns() {
        node.establish(FIRST);
        CompletableFuture<Outcome> waiter = node.append("a", 2);

        assertThat(primary.stepDown(FIRST, "Another primary has started epoch 2 of this log"))
                .isTrue();

        assertThat(waiter).isCompletedExceptionally();
        assertThatThrownBy(waiter::join)
                .hasCauseInstanceOf(InDoubtException.class)
                .hasMessageContaining("Another primary");
        assertThat(primary.currentEpoch()).isEmpty();
        assertThat(primary.isEstablished()).isFalse();
        assertThat(node.read(new ReplicationProgress.Call(0, 10, 1_000))).isNull();
        assertThat(catchThrowableOfType(RequestRefusedException.class, () -> node.append("late", 1))
                        .reason())
                .isEqualTo(Reason.READ_ONLY);
        assertThat(primary.stepDown(FIRST, "again")).isFalse();
    }

    @Test
    void shouldStepDownOnlyFromTheGivenEpoch() {
        node.establish(FIRST).establish(SECOND);
        CompletableFuture<Outcome> waiter = node.append("a", 2);

        assertThat(primary.stepDown(FIRST, "The epoch has ended")).isFalse();

        assertThat(waiter).isNotDone();
        assertThat(primary.currentEpoch()).contains(SECOND);
    }

    /** Client callbacks must not run under the lock that guards changes of the epoch. */
    @Test
    void shouldStepDownFromALowerEpochAndLeaveTheAnswersToTheCaller() {
        node.establish(SECOND);
        CompletableFuture<Outcome> waiter = node.append("a", 2);
        assertThat(primary.stepDownBelow(2, "not lower")).isEmpty();
        assertThat(primary.currentEpoch()).contains(SECOND);

        Optional<Runnable> answers = primary.stepDownBelow(3, "This node has voted in epoch 3");

        assertThat(primary.currentEpoch()).isEmpty();
        assertThat(waiter).isNotDone();
        answers.orElseThrow().run();
        assertThatThrownBy(waiter::join)
                .hasCauseInstanceOf(InDoubtException.class)
                .hasMessageContaining("epoch 3");
        assertThat(primary.stepDownBelow(9, "no epoch")).isEmpty();
    }

    @Test
    void shouldNotStartAnEpochTwice() {
        node.establish(SECOND);

        assertThatThrownBy(() -> node.start(SECOND, 0)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> node.start(FIRST, 0)).isInstanceOf(IllegalStateException.class);

        assertThat(primary.currentEpoch()).isEmpty();
        assertThat(identity.load().currentEpoch()).contains(SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {6, 7})
    void shouldNotStartAnEpochUpToItsVoteForAnotherNode(long epoch) {
        identity.update(before -> before.voted(new Vote(7, ANOTHER)));

        assertThatThrownBy(() -> node.start(new Epoch(LOG_ID, epoch), 0)).isInstanceOf(IllegalStateException.class);

        assertThat(primary.currentEpoch()).isEmpty();
        assertThat(identity.load().vote()).contains(new Vote(7, ANOTHER));
        node.start(new Epoch(LOG_ID, 8), 0);
        assertThat(primary.currentEpoch()).contains(new Epoch(LOG_ID, 8));
    }

    @Test
    void shouldStartAnEpochInWhichItVotedForItself() {
        identity.update(before -> before.voted(new Vote(7, NODE)));

        node.start(SEVENTH, 0);

        assertThat(primary.currentEpoch()).contains(SEVENTH);
    }

    @Test
    void shouldCountASecondaryOnlyUpToWhereItsLogMatches() {
        node.establish(FIRST);
        node.append("a", 1);
        node.append("b", 1);
        node.acknowledge(1, FIRST, 2);
        CompletableFuture<Outcome> three = node.append("c", 2);

        primary.differs(secondary(1), new Epoch(LOG_ID, 9), 0);
        assertThat(primary.held(secondary(1))).as("of another epoch").isEqualTo(2);
        primary.differs(secondary(1), FIRST, 5);
        assertThat(primary.held(secondary(1)))
                .as("not below the acknowledged offset")
                .isEqualTo(2);
        primary.differs(secondary(1), FIRST, 1);
        assertThat(primary.held(secondary(1))).isEqualTo(1);
        assertThat(node.read(new ReplicationProgress.Call(1, 10, 1_000)).acknowledged())
                .containsValue(1L);
        assertThat(three).isNotDone();
        assertThat(node.committed.get()).as("it never falls").isEqualTo(2);
    }

    @Test
    void shouldForgetAcknowledgementsOfTheLastEpoch() {
        node.establish(FIRST);
        node.append("a", 1);
        node.acknowledge(1, FIRST, 1);
        CompletableFuture<Outcome> waiter = node.append("b", 3);

        node.establish(SECOND);

        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InDoubtException.class);

        assertThat(primary.held(secondary(1)))
                .as("acknowledged in another epoch")
                .isZero();
        assertThat(node.read(new ReplicationProgress.Call(0, 10, 1_000)).acknowledged())
                .isEmpty();
    }
}
