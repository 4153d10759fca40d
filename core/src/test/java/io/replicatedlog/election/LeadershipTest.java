package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.election.Leadership.Role;
import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.storage.StorageChange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Start and end of the epochs of a primary, and the primary as the first of three members knows it. */
class LeadershipTest {

    private SampleNode node = new SampleNode(Configured.PLAIN).holding("a", "b").started();

    @AutoClose
    private final LogLines lines = new LogLines(Leadership.class);

    // --- start

    @Test
    void shouldAcceptAppendsOnceAMajorityFollowsItsEpoch() {
        node.winsElection();
        Epoch currentEpoch = new Epoch(LOG, LAST_EPOCH + 1);

        assertThat(node.primaryLog.currentEpoch()).contains(currentEpoch);
        assertThat(node.role()).isEqualTo(Role.PRIMARY);
        assertThat(node.stored().currentEpoch()).contains(currentEpoch);
        assertThat(node.stored().matched()).isEqualTo(currentEpoch.number());
        assertThat(node.second.batches()).last().satisfies(batch -> {
            assertThat(batch.currentEpoch()).isEqualTo(currentEpoch);
            assertThat(batch.start()).isEqualTo(2);
        });
        assertThatThrownBy(() -> node.appends("too early", 1)).isInstanceOf(RequestRefusedException.class);
        node.second.acknowledges(2);
        node.passes(0);

        assertThat(node.readOnlyMode.reason()).isEmpty();
        assertThat(node.committed.get()).isEqualTo(2);
        CompletableFuture<Outcome> appended = node.appends("c", 2);
        node.passes(TIMEOUT_MS / 4);
        node.second.acknowledges(3);
        assertThat(appended.join().satisfied()).isTrue();
    }

    @Test
    void shouldReportNoLostQuorumWhenItsEpochIsEstablished() {
        node.winsElection();

        node.second.acknowledges(2);
        node.passes(0);

        assertThat(lines.all())
                .filteredOn(line -> line.startsWith("Primary established"))
                .singleElement()
                .asString()
                .endsWith("accepting appends");
    }

    @Test
    void shouldReportTheRiskIfAnOperatorAllowedTooFewVotes() {
        node = new SampleNode(Configured.PLAIN.allows(0)).holding("a").started();

        node.passes(6 * TIMEOUT_MS);

        assertThat(node.role()).isEqualTo(Role.PRIMARY);
        assertThat(node.readOnlyMode.isFor(Cause.RECOVERY)).isFalse();
        assertThat(node.leadership.risk().orElseThrow()).contains("http://node2:8080");
        assertThat(lines.at(Level.WARNING)).anyMatch(line -> line.contains("replicatedlog.recovery-answers"));
    }

    // --- a higher epoch

    /** An operator may name a node that wins an election by itself at the same time. */
    @Test
    void shouldStepDownBeforeItStartsAnElection() {
        node.becomesPrimary();
        long first = node.stored().epoch();
        CompletableFuture<Outcome> waiting = node.appends("c", 3);

        node.leadership.startElection(Optional.empty());
        node.passes(0);

        assertThat(node.stored().epoch()).isGreaterThan(first);
        assertThat(node.primaryLog.currentEpoch()).isEmpty();
        assertThatThrownBy(() -> node.appends("d", 1)).isInstanceOf(RequestRefusedException.class);
        node.passes(0);
        assertThat(waiting).isCompletedExceptionally();
    }

    @Test
    void shouldStepDownBeforeItVotesInAHigherEpoch() {
        node.becomesPrimary();
        CompletableFuture<Outcome> waiting = node.appends("in doubt", 2);

        LogPosition answer = node.votesFor(3, 20);

        assertThat(answer.votedEpoch()).isEqualTo(20);
        assertThat(node.stored().vote()).contains(new Vote(20, node(3)));
        assertThat(node.primaryLog.currentEpoch()).isEmpty();
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThatThrownBy(() -> node.appends("too late", 1)).isInstanceOf(RequestRefusedException.class);
        node.passes(0);
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(InDoubtException.class);
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("no longer the primary", "epoch 20");
        assertThat(lines.at(Level.WARNING)).anyMatch(line -> line.startsWith("No longer primary: "));
    }

    @Test
    void shouldStepDownBeforeItStoresABatchOfAHigherEpoch() {
        node.becomesPrimary();
        CompletableFuture<Outcome> waiting = node.appends("in doubt", 2);

        node.receivesHeartbeat(3, 20);

        assertThat(node.primaryLog.currentEpoch()).isEmpty();
        assertThat(node.stored().primary()).contains(member(3).url());
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("this node is a secondary of http://node3:8080");
        node.passes(0);
        assertThat(waiting).isCompletedExceptionally();
    }

    @Test
    void shouldStepDownIfAMemberFollowsAHigherEpoch() {
        node.winsElection();

        node.second.fences(30);
        node.passes(0);

        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("epoch 30");
        node.winsElection();
        assertThat(node.electionEpochs()).containsExactly(LAST_EPOCH + 1, 31L);
    }

    @Test
    void shouldStayPrimaryAfterRequestsOfLowerEpochs() {
        node.becomesPrimary();

        assertThatThrownBy(() -> node.votesFor(3, LAST_EPOCH)).isInstanceOf(ReplicationRefusedException.class);
        assertThatThrownBy(() -> node.receivesHeartbeat(2, LAST_EPOCH)).isInstanceOf(ReplicationRefusedException.class);

        assertThat(node.role()).isEqualTo(Role.PRIMARY);
        assertThat(node.readOnlyMode.reason()).isEmpty();
    }

    // --- events that come late

    @Test
    void shouldNotOutbidARivalOfWhichTheRulesHaveNotLearnedYet() {
        node.startsPreVote();
        node.third.refusesPreVote(Reason.FENCED, 20);
        node.passes(0);
        node.second.grantsPreVote(node.position()); // the write of a vote in epoch 21 is due

        node.votesFor(3, 10);

        assertThat(node.stored().vote()).contains(new Vote(10, node(3)));
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
    }

    @Test
    void shouldGiveUpWithItsStorageBeforeTheRulesLearnOfTheFailure() {
        node.startsPreVote();
        node.second.grantsPreVote(node.position());

        node.leadership.onStorageChange(new StorageChange(true));
        node.passes(0);

        assertThat(node.stored().epoch()).isEqualTo(LAST_EPOCH);
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
    }

    /** Otherwise every voter would reject it, and a fixed primary would keep asking for ever. */
    @Test
    void shouldRequestVotesWithTheMembersThatItHasLearnedDuringItsOwnVote() {
        Members newer = SampleMembers.members(3).inEpoch(LAST_EPOCH + 1);
        node.startsPreVote();
        node.second.grantsPreVote(node.position());

        node.third.knowsMembers(newer);
        node.passes(0);

        assertThat(node.second.voteRequests()).extracting(VoteRequest::members).containsExactly(Optional.of(newer));
    }

    @Test
    void shouldCountNoPreVoteOfAnEarlierRound() {
        node.startsPreVote();
        CompletableFuture<LogPosition> first = node.second.pendingPreVote();
        node.startsPreVote();

        first.complete(node.position());
        node.passes(0);

        assertThat(node.electionEpochs()).isEmpty();
    }

    @Test
    void shouldKnowItsPrimaryFromBatchesAloneIfNoTickComes() {
        node = new SampleNode(Configured.PLAIN).holding("a");

        for (int batch = 0; batch < 20; batch++) {
            node.receivesHeartbeat(2, LAST_EPOCH);
            node.passes(TIMEOUT_MS / 4);

            assertThat(node.leadership.primary()).contains(member(2));
        }
    }

    // --- an unhealthy primary

    @Test
    void shouldStepDownWhileItsStorageFailsAndUseANewEpochAfterwards() {
        node.becomesPrimary();
        CompletableFuture<Outcome> waiting = node.appends("in doubt", 2);

        node.livenessFailure = Optional.of("the disk is broken");
        node.leadership.onStorageChange(new StorageChange(true));
        node.passes(0);

        assertThat(node.primaryLog.currentEpoch()).isEmpty();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(InDoubtException.class);
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("its storage has failed");
        int before = node.preVotes();
        node.passes(10 * TIMEOUT_MS);
        assertThat(node.preVotes()).isEqualTo(before);

        node.livenessFailure = Optional.empty();
        node.leadership.onStorageChange(new StorageChange(false));
        node.becomesPrimary();
        assertThat(node.role()).isEqualTo(Role.PRIMARY);
        assertThat(node.electionEpochs()).containsExactly(LAST_EPOCH + 1, LAST_EPOCH + 2);
    }

    @Test
    void shouldStepDownAndStartNoPreVoteWhileItIsUnhealthy() {
        node.becomesPrimary();

        node.livenessFailure = Optional.of("the disk hangs");
        node.passes(TIMEOUT_MS);

        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("the disk hangs");
        int before = node.preVotes();
        node.passes(10 * TIMEOUT_MS);
        assertThat(node.preVotes()).isEqualTo(before);
    }

    @Test
    void shouldStayPrimaryAlthoughItIsUnhealthyIfNoOtherNodeStartsElections() {
        node = new SampleNode(Configured.MANUAL_CREATES_LOG).holding("a", "b").started();
        node.becomesPrimary();

        node.livenessFailure = Optional.of("the disk hangs");
        node.passes(10 * TIMEOUT_MS);

        assertThat(node.role()).isEqualTo(Role.PRIMARY);
    }

    // --- the known primary, and its history

    @Test
    void shouldReportEachChangeOfThePrimary() {
        assertThat(node.leadership.primary()).isEmpty();

        node.receivesHeartbeat(2, LAST_EPOCH);
        node.receivesHeartbeat(2, LAST_EPOCH);
        assertThat(node.leadership.primary()).contains(member(2));
        node.passes(TIMEOUT_MS);
        assertThat(node.leadership.primary()).isEmpty();
        node.votesFor(3, 7);
        node.receivesHeartbeat(3, 7);
        node.passes(TIMEOUT_MS);
        node.becomesPrimary();

        assertThat(node.leadership.primary()).contains(member(1));
        assertThat(node.primaries)
                .startsWith(Optional.of(member(2)), Optional.empty(), Optional.of(member(3)))
                .endsWith(Optional.of(member(1)));
    }

    @Test
    void shouldRecordTheEpochOfALogThatReplacesTheLastOne() {
        node.becomesPrimary();

        Epoch next = node.replacesTheLog();
        node.passes(TIMEOUT_MS);

        assertThat(node.leadership.history().current()).hasValueSatisfying(change -> {
            assertThat(change.primary()).contains(member(1));
            assertThat(change.epoch()).isEqualTo(next.number());
        });
    }

    @Test
    void shouldMeasureTheTimeWithoutAPrimary() {
        node.receivesHeartbeat(3, LAST_EPOCH + 1);
        long heartbeatMs = node.time.nowMs();

        node.becomesPrimary();

        long gapMs = node.time.nowMs() - heartbeatMs;
        assertThat(gapMs).isGreaterThanOrEqualTo(TIMEOUT_MS);
        assertThat(node.leadership.history().lastGapMs()).hasValue(gapMs);
        assertThat(node.electionResults).containsExactly(true);
        assertThat(lines.all())
                .anyMatch(line -> line.contains("votes from [http://node2:8080]"))
                .anyMatch(line -> line.contains(gapMs + " ms after the last heartbeat"));
    }

    /** In a transfer, the last heartbeat is still recent when the winner stores its epoch. */
    @Test
    void shouldNotRecordItselfBeforeItIsEstablished() {
        node.receivesHeartbeat(2, LAST_EPOCH);

        node.identity.update(own -> own.leading(
                new Epoch(own.logId().orElseThrow(), LAST_EPOCH + 1),
                member(1).url(),
                own.members().orElseThrow()));
        node.passes(TIMEOUT_MS / 4);

        assertThat(node.leadership.history().current()).isEmpty();
    }

    @Test
    void shouldRecordAPrimaryThatSendsHeartbeatsAgain() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        node.passes(TIMEOUT_MS + TIMEOUT_MS / 8);
        assertThat(node.leadership.history().current()).isEmpty();

        node.receivesHeartbeat(2, LAST_EPOCH);

        assertThat(node.leadership.history().current().orElseThrow().primary()).contains(member(2));
        assertThat(node.leadership.history().changes()).hasSize(3);
    }
}
