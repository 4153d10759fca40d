package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.holdsOf;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.election.SampleMembers.number;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.Leadership.Role;
import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.storage.StorageChange;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Probes, pre-votes and elections of a node without a primary, and heartbeats of a primary. */
class ElectionRulesTest {

    private SampleNode node = new SampleNode(Configured.PLAIN).holding("a", "b").started();

    @AutoClose
    private final LogLines lines = new LogLines(Leadership.class);

    @AutoClose
    private final LogLines ofLeadership = new LogLines(Leadership.class);

    // --- probe

    @Test
    void shouldStartThePreVoteEarlyIfTheConnectionIsRefused() {
        probesASilentPrimary();

        node.third.refusesConnections();
        node.passes(TIMEOUT_MS / 4);

        assertThat(node.preVotes()).isEqualTo(1);
        assertThat(node.leadership.primary()).isEmpty();
        assertThat(ofLeadership.all())
                .anyMatch(line -> line.matches(
                        "No primary: last heartbeat from http://node3:8080 \\d+ ms ago, and it refuses connections"));
    }

    @Test
    void shouldSayOnceThatALostPrimaryIsBack() {
        probesASilentPrimary();
        node.passes(TIMEOUT_MS);

        node.receivesHeartbeat(3, LAST_EPOCH + 1);
        node.receivesHeartbeat(3, LAST_EPOCH + 1);

        assertThat(ofLeadership.all())
                .anyMatch(line -> line.matches("No primary: .* ms ago"))
                .containsOnlyOnce("The primary http://node3:8080 is back; this node follows it again");
    }

    @Test
    void shouldWaitForTheElectionTimeoutIfThePrimaryAnswers() {
        probesASilentPrimary();

        node.third.answersPingAs(3);
        node.passes(TIMEOUT_MS / 2 - 1);

        assertThat(node.preVotes()).isZero();
        assertThat(node.leadership.primary()).contains(member(3));
    }

    @Test
    void shouldIgnoreARefusedConnectionAfterANewHeartbeat() {
        probesASilentPrimary();

        node.receivesHeartbeat(3, LAST_EPOCH + 1);
        node.third.refusesConnections();
        node.passes(TIMEOUT_MS / 4);

        assertThat(node.preVotes()).isZero();
        assertThat(node.leadership.primary()).contains(member(3));
    }

    /** The third member is the primary, and is silent for half the election time-out. */
    private void probesASilentPrimary() {
        node.receivesHeartbeat(3, LAST_EPOCH + 1);
        node.passes(0);
        node.third.answersPingAs(3);
        node.passes(TIMEOUT_MS / 2 - 1);
        assertThat(node.third.hasPendingPing()).isFalse();
        node.passes(1);
        assertThat(node.third.hasPendingPing()).isTrue();
        assertThat(node.preVotes()).isZero();
    }

    // --- pre-vote

    @Test
    void shouldStartAPreVoteAfterTheElectionTimeout() {
        node.passes(2 * TIMEOUT_MS - 1);
        assertThat(node.preVotes())
                .as("a primary needs time to notice the node")
                .isZero();
        node.passes(TIMEOUT_MS + 1);

        assertThat(node.second.preVoteRequests())
                .containsExactly(new PreVoteRequest(
                        node(1), member(1).url(), Optional.of(LOG), LAST_EPOCH, 2, Optional.of(members(3))));
        assertThat(node.third.preVoteRequests()).hasSize(1);
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
    }

    @Test
    void shouldStartAPreVoteAtOnceIfItCreatesTheLog() {
        node = new SampleNode(Configured.CREATES_LOG).holding("a", "b").started();

        node.passes(TIMEOUT_MS / 4);

        assertThat(node.preVotes()).isEqualTo(1);
        assertThat(node.electionEpochs()).isEmpty();
    }

    @Test
    void shouldStartNoPreVoteWhileItReceivesHeartbeats() {
        for (int batches = 0; batches < 20; batches++) {
            node.passes(TIMEOUT_MS / 4);
            node.receivesHeartbeat(3, LAST_EPOCH + 1);
        }

        assertThat(node.preVotes()).isZero();
        node.passes(2 * TIMEOUT_MS);
        assertThat(node.preVotes()).isEqualTo(1);
    }

    @Test
    void shouldGiveThePrimaryATimeOutToNoticeThatThisNodeIsHealthyAgain() {
        node.livenessFailure = Optional.of("replication is blocked");
        node.passes(5 * TIMEOUT_MS);
        node.livenessFailure = Optional.empty();

        node.passes(TIMEOUT_MS * 3 / 4);
        assertThat(node.preVotes()).isZero();
        node.passes(TIMEOUT_MS / 2);
        assertThat(node.preVotes()).isEqualTo(1);
    }

    @Test
    void shouldGiveItsSuccessorATimeOutAlthoughThatNodeReportsNewerMembers() {
        node = new SampleNode(Configured.MANUAL_CREATES_LOG).holding("a", "b").started();
        node.winsElection();
        node.second.fences(30);
        node.passes(0);
        int before = node.preVotes();

        node.second.rejectsPing(members(3).inEpoch(30));

        node.passes(TIMEOUT_MS - 1);
        assertThat(node.preVotes()).isEqualTo(before);
        node.passes(TIMEOUT_MS + 1);
        assertThat(node.preVotes()).isEqualTo(before + 1);
    }

    @Test
    void shouldRestartTheElectionTimerWhenItVotes() {
        node.passes(TIMEOUT_MS - 1);

        node.votesFor(2, 7);

        node.passes(TIMEOUT_MS - 1);
        assertThat(node.preVotes()).isZero();
        node.passes(TIMEOUT_MS + 2);
        assertThat(node.preVotes()).isEqualTo(1);
    }

    @Test
    void shouldStoreNothingInPreVotesAndLogTheReasonOnce() {
        Identity before = node.stored();

        for (int times = 0; times < 10; times++) {
            node.startsPreVote();
            node.second.refusesPreVote(Reason.LED, 7);
            node.passes(TIMEOUT_MS);
        }

        assertThat(node.electionEpochs()).isEmpty();
        assertThat(node.stored()).isEqualTo(before);
        assertThat(node.readOnlyMode.reason().orElseThrow())
                .contains("no primary; 0 of 1 votes", "http://node2:8080: it refuses: LED");
        assertThat(lines.all())
                .filteredOn(line -> line.contains("no primary; ") && line.contains("LED"))
                .hasSize(1);
    }

    @Test
    void shouldCancelThePreVoteAfterAHeartbeat() {
        node.startsPreVote();

        node.receivesHeartbeat(3, 7);
        node.second.grantsPreVote(node.position());
        node.passes(TIMEOUT_MS / 2);

        assertThat(node.electionEpochs()).isEmpty();
        assertThat(node.stored().vote()).contains(new Vote(7, node(3)));
    }

    @Test
    void shouldEndThePreVoteWhenAnOperatorStartsAnElection() {
        node.startsPreVote();

        node.leadership.startElection(Optional.empty());
        node.second.grantsPreVote(node.position());
        node.passes(TIMEOUT_MS / 2);

        assertThat(Set.copyOf(node.electionEpochs())).hasSize(1);
    }

    static Stream<Configured> passive() {
        return Stream.of(Configured.MANUAL, Configured.NOT_A_MEMBER, Configured.FIXED_SECONDARY);
    }

    @ParameterizedTest
    @MethodSource("passive")
    void shouldStartNoElectionIfItMayNotBecomeThePrimaryByItself(Configured configured) {
        node = new SampleNode(configured).holding("a").started();

        node.passes(100 * TIMEOUT_MS);

        assertThat(node.preVotes()).isZero();
        assertThat(node.electionEpochs()).isEmpty();
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
    }

    // --- answers to pre-votes

    @Test
    void shouldGrantAPreVoteOnlyWithoutRecentHeartbeatsAndStoreNothing() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        Identity before = node.stored();

        assertThat(refusal(holds(3, LAST_EPOCH, 2))).contains(Reason.LED);
        node.passes(TIMEOUT_MS);

        assertThat(refusal(holds(3, LAST_EPOCH, 2))).isEmpty();
        assertThat(node.stored()).isEqualTo(before);
    }

    @Test
    void shouldRefuseACandidateWhoseLogIsLessUpToDate() {
        assertThat(refusal(holds(3, LAST_EPOCH, 1))).contains(Reason.FURTHER);
        assertThat(refusal(holds(3, LAST_EPOCH - 1, 9))).contains(Reason.FURTHER);
        assertThat(refusal(holds(3, LAST_EPOCH + 1, 1))).isEmpty();
        node.identity.update(Identity::incomplete);
        assertThat(refusal(holds(3, LAST_EPOCH, 1)))
                .as("from an incomplete node, which does not count")
                .isEmpty();
    }

    @Test
    void shouldAskOnceMoreIfAnotherMemberStillHasThePrimary() {
        node.receivesHeartbeat(3, LAST_EPOCH + 1);
        node.passes(TIMEOUT_MS + TIMEOUT_MS / 8);
        assertThat(node.preVotes()).isEqualTo(1);

        for (int refusals = 0; refusals < 2; refusals++) {
            node.second.refusesPreVote(Reason.LED, LAST_EPOCH + 1);
            node.passes(TIMEOUT_MS / 8);
        }

        assertThat(node.preVotes()).isEqualTo(2);
    }

    @Test
    void shouldRefuseARivalUntilItsOwnElectionHasEnded() {
        node.startsElection();
        node.passes(TIMEOUT_MS);
        assertThat(refusal(holds(3, LAST_EPOCH, 2))).contains(Reason.LED);

        node.passes(TIMEOUT_MS + TIMEOUT_MS / 8);

        assertThat(refusal(holds(3, LAST_EPOCH, 2))).isEmpty();
    }

    @Test
    void shouldLeaveTheTurnToTheCandidateThatHasItsVote() {
        node.votesFor(3, 7);

        assertThat(refusal(holds(2, LAST_EPOCH, 2))).contains(Reason.LED);
        assertThat(refusal(holds(3, LAST_EPOCH, 1))).contains(Reason.FURTHER);
        node.passes(TIMEOUT_MS / 2);

        assertThat(node.preVotes()).isZero();
    }

    @Test
    void shouldLeaveItsCandidateTheTimeAlthoughAMemberReportsItsNewerList() {
        node.votesFor(3, 7);
        node.passes(0);

        node.second.rejectsPing(node.stored().members().orElseThrow().inEpoch(7));
        node.passes(TIMEOUT_MS / 2);

        assertThat(node.preVotes()).isZero();
    }

    @Test
    void shouldAskAgainAtOnceAfterItHasOutrankedACandidate() {
        node.startsPreVote();
        node.second.refusesPreVote(Reason.LED, LAST_EPOCH);

        assertThat(refusal(holds(2, LAST_EPOCH, 1))).contains(Reason.FURTHER);
        node.passes(0);

        assertThat(node.preVotes()).isEqualTo(2);
    }

    @Test
    void shouldRefuseACandidateOfAnotherLog() {
        assertThat(refusal(holdsOf(OTHER_LOG, 3, LAST_EPOCH + 1, 9))).contains(Reason.FOREIGN_LOG);
    }

    @Test
    void shouldRefuseACandidateThatIsNotAMember() {
        assertThat(refusal(holds(7, LAST_EPOCH, 9))).contains(Reason.NOT_A_MEMBER);
    }

    @Test
    void shouldRefuseAsThePrimaryOnlyWhileAMajorityFollows() {
        node.becomesPrimary();
        assertThat(refusal(holds(3, LAST_EPOCH + 1, 2))).contains(Reason.LED);

        node.readOnlyMode.enter(Cause.QUORUM, "no quorum");

        assertThat(refusal(holds(3, LAST_EPOCH + 1, 2))).isEmpty();
    }

    @Test
    void shouldAnswerWithAnEmptyPositionIfItHasNoLog() {
        node = new SampleNode(Configured.PLAIN).started();

        assertThat(node.answersPreVote(request(hasNoLog(3)))).isCompletedWithValue(hasNoLog(1));
    }

    /** @return the reason of a refused pre-vote; empty if it was granted */
    private Optional<Reason> refusal(LogPosition candidate) {
        CompletableFuture<LogPosition> response = node.answersPreVote(request(candidate));
        return response.isCompletedExceptionally()
                ? Optional.of(((ReplicationRefusedException) response.exceptionNow()).reason())
                : Optional.empty();
    }

    private PreVoteRequest request(LogPosition candidate) {
        return new PreVoteRequest(
                candidate.node(),
                member(number(candidate)).url(),
                candidate.currentEpoch().map(Epoch::logId),
                candidate.matched(),
                candidate.end(),
                node.stored().members());
    }

    // --- election

    @Test
    void shouldStartAPreVoteIfAnOperatorAllowsFewerVotes() {
        node = new SampleNode(Configured.MANUAL.allows(1)).holding("a").started();

        node.passes(3 * TIMEOUT_MS);

        assertThat(node.preVotes()).isPositive();
    }

    @Test
    void shouldStartAnElectionAfterAWonPreVote() {
        node.startsPreVote();
        assertThat(node.electionEpochs()).isEmpty();

        node.second.grantsPreVote(node.position());
        node.passes(0);

        assertThat(node.role()).isEqualTo(Role.CANDIDATE);
        assertThat(node.stored().vote()).contains(new Vote(LAST_EPOCH + 1, node(1)));
        assertThat(node.electionEpochs()).containsExactly(LAST_EPOCH + 1);
        assertThat(node.third.voteRequests()).hasSize(1);
        assertThat(node.readOnlyMode.isFor(Cause.RECOVERY)).isTrue();
    }

    @Test
    void shouldStartTheElectionAboveEveryReportedEpoch() {
        node.startsPreVote();

        node.third.refusesPreVote(Reason.FURTHER, 8);
        node.second.grantsPreVote(node.position());
        node.passes(0);

        assertThat(node.electionEpochs()).containsExactly(9L);
    }

    /** With too few votes, allowed by an operator, the highest epoch may be unknown: the wall clock is above it. */
    @Test
    void shouldStartTheElectionInAnEpochThatIsNotBelowTheWallClock() {
        node.startsPreVote();
        node.time.setWallClock(70_000);

        node.second.grantsPreVote(node.position());
        node.passes(0);

        assertThat(node.electionEpochs()).containsExactly(70_000_000L);
    }

    @Test
    void shouldStartTheNextElectionAboveTheEpochThatEndedTheLastOne() {
        node.startsElection();

        node.third.refusesVote(40);
        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThat(node.electionResults).containsExactly(false);
        assertThat(node.leadership.history().lastGapMs()).isEmpty();
        assertThat(node.readOnlyMode.reason().orElseThrow()).contains("epoch 6", "http://node3:8080 is in epoch 40");
        node.winsElection();

        assertThat(node.electionEpochs()).containsExactly(LAST_EPOCH + 1, 41L);
    }

    @Test
    void shouldGiveUpAnElectionAfterTwoTimeoutsAndStartAnotherPreVote() {
        node.startsElection();

        node.passes(3 * TIMEOUT_MS);
        node.passes(2 * TIMEOUT_MS);

        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThat(node.preVotes()).isGreaterThan(1);
        node.second.grantsVote(node.position());
        node.passes(0);
        assertThat(node.primaryLog.currentEpoch()).as("after a late vote").isEmpty();
    }

    static Stream<Consumer<SampleNode>> endsOfElections() {
        return Stream.of(
                node -> node.votesFor(3, 20),
                node -> node.receivesHeartbeat(3, 20),
                node -> node.leadership.onStorageChange(new StorageChange(true)));
    }

    @ParameterizedTest
    @MethodSource("endsOfElections")
    void shouldNotWinAnElectionAfterAHigherEpochOrAFailedStorage(Consumer<SampleNode> end) {
        node.startsElection();

        end.accept(node);
        node.second.grantsVote(node.position());
        node.passes(0);

        assertThat(node.role()).isEqualTo(Role.SECONDARY);
        assertThat(node.primaryLog.currentEpoch()).isEmpty();
    }

    @Test
    void shouldCreateALogOnceEveryMemberHasReportedThatItHasNone() {
        node = new SampleNode(Configured.CREATES_LOG).started();
        node.passes(TIMEOUT_MS / 4);

        node.second.grantsPreVote(hasNoLog(2));
        node.third.grantsPreVote(hasNoLog(3));
        node.passes(0);
        node.second.grantsVote(hasNoLog(2));
        node.third.grantsVote(hasNoLog(3));
        node.passes(0);

        assertThat(node.primaryLog.currentEpoch()).contains(new Epoch(SampleNode.NEW_LOG, 1));
        assertThat(node.stored().members().orElseThrow().lists(node(3))).isTrue();
    }

    @Test
    void shouldStartOneElectionWithoutAPreVoteOrTimeLimitIfItIsAFixedPrimary() {
        node = new SampleNode(Configured.FIXED).holding("a").started();

        node.passes(100 * TIMEOUT_MS);

        assertThat(node.preVotes()).isZero();
        assertThat(node.role()).isEqualTo(Role.CANDIDATE);
        assertThat(node.electionEpochs()).containsExactly(LAST_EPOCH + 1);
        node.second.grantsVote(node.position());
        node.passes(0);
        node.second.acknowledges(1);
        node.passes(0);
        assertThat(node.readOnlyMode.reason()).isEmpty();
    }

    // --- heartbeats

    /** Otherwise, the secondaries would start elections. */
    @Test
    void shouldSendSeveralHeartbeatsInAnElectionTimeout() {
        node.becomesPrimary();

        int sent = node.second.batches().size();
        for (int times = 0; times < 8; times++) {
            node.passes(TIMEOUT_MS / 8);
            if (node.second.hasPendingBatch()) {
                node.second.acknowledges(2);
            }
        }

        assertThat(node.second.batches().size() - sent).isGreaterThanOrEqualTo(4);
    }
}
