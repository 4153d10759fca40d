package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.election.Leadership.Transfer;
import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeadershipTransferTest {

    private final SampleNode node =
            new SampleNode(Configured.PLAIN).holding("a", "b").started();

    @Test
    void shouldAcceptAppendsAgainIfTheOtherMemberDoesNotWin() {
        node.becomesPrimary();

        CompletableFuture<Transfer> transferred =
                node.leadership.transferLeadership(member(2)).toCompletableFuture();
        node.passes(TIMEOUT_MS);
        assertThat(node.second.transfers()).hasSize(1);
        assertThat(node.readOnlyMode.isFor(Cause.TRANSFER)).isTrue();
        node.passes(TIMEOUT_MS);

        assertThat(transferred).isCompletedWithValue(Transfer.FAILED);
        assertThat(node.readOnlyMode.isFor(Cause.TRANSFER)).isFalse();
    }

    @Test
    void shouldRefuseATransferToAMemberThatDoesNotFollow() {
        node.becomesPrimary();

        assertThatThrownBy(() -> node.leadership.transferLeadership(member(3)))
                .isInstanceOf(IllegalStateException.class);

        assertThat(node.readOnlyMode.isFor(Cause.TRANSFER)).isFalse();
    }

    @Test
    void shouldTransferLeadershipOnStopOnceTheOtherMemberHasCaughtUp() {
        node.becomesPrimary();
        node.appends("not sent yet", 1);
        CompletableFuture<Transfer> transferred = node.stops();
        node.passes(TIMEOUT_MS / 4);
        assertThat(node.second.transfers()).isEmpty();

        node.second.acknowledges(node.log.end());
        node.passes(10);

        assertThat(node.second.transfers())
                .containsExactly(node.stored().currentEpoch().orElseThrow());
        assertThat(transferred).isNotDone();
        node.second.startsItsElection();
        node.passes(0);
        assertThat(node.role()).as("although the successor has not called").isEqualTo(Leadership.Role.SECONDARY);
        node.passes(10);
        assertThat(transferred).isCompletedWithValue(Transfer.DONE);
    }

    @Test
    void shouldTransferNothingOnStopIfItIsNotThePrimary() {
        assertThat(node.stops()).isCompletedWithValue(Transfer.NO_SUCCESSOR);
    }

    @Test
    void shouldStartNoElectionAfterAPreVoteThatEndsWhileItStops() {
        node.startsPreVote();
        node.stops();

        node.second.grantsPreVote(node.position());
        node.third.grantsPreVote(node.position());

        assertThat(node.stored().epoch()).isEqualTo(LAST_EPOCH);
    }

    @Test
    void shouldStartNoElectionWhileItStops() {
        node.stops();

        assertThatThrownBy(node.leadership.startElection(Optional.empty()).toCompletableFuture()::join)
                .hasCauseInstanceOf(ReplicationRefusedException.class);

        assertThat(node.stored().epoch()).isEqualTo(LAST_EPOCH);
    }
}
