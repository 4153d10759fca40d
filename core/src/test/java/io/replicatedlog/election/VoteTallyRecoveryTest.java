package io.replicatedlog.election;

import static io.replicatedlog.election.SampleCandidate.EPOCH;
import static io.replicatedlog.election.SampleCandidate.NEW_LOG;
import static io.replicatedlog.election.SampleCandidate.candidate;
import static io.replicatedlog.election.SampleCandidate.candidateWith;
import static io.replicatedlog.election.SampleCandidate.lastPrimary;
import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.commits;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.knowsAcknowledged;
import static io.replicatedlog.election.SampleMembers.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.VoteTally.Win;
import io.replicatedlog.identity.Epoch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Votes after a loss: old copies of a storage, and decisions of an operator. */
class VoteTallyRecoveryTest {

    private static final String ONE_MISSING = "votes missing for epoch " + EPOCH + ": 1";

    // --- old copies

    /** A node cannot detect by itself that its storage is an old copy. */
    @Test
    void shouldNotCountItselfIfAMemberHasCommittedMoreInItsOwnEpoch() {
        SampleCandidate candidate = lastPrimary(3, holds(1, 5, 8)).receives(commits(9, holds(2, 5, 9)));

        assertThat(candidate.tally.oldCopyEvidence().orElseThrow())
                .contains("http://node2:8080", "offset 9", "own log " + LOG + ", epoch 5", "ends at 8");
        candidate.waits(ONE_MISSING);
        Win win = candidate.receives(holds(3, 5, 7)).wins();
        assertThat(win.isComplete()).isFalse();
        assertThat(win.source()).contains(member(2));
        assertThat(win.electionResult().followersNeeded()).isEqualTo(2);
    }

    @Test
    void shouldCountItselfIfItsOwnEpochHasNoMissingCommittedEntry() {
        SampleCandidate secondary = candidate(3, holds(1, 5, 8)).receives(commits(9, holds(2, 5, 9)));
        SampleCandidate ofEarlierEpoch = lastPrimary(3, holds(1, 5, 8)).receives(commits(9, holds(2, 6, 9)));
        SampleCandidate withAllCommitted = lastPrimary(3, holds(1, 5, 8)).receives(commits(8, holds(2, 5, 9)));

        for (SampleCandidate candidate : List.of(secondary, ofEarlierEpoch, withAllCommitted)) {
            assertThat(candidate.tally.oldCopyEvidence()).isEmpty();
            assertThat(candidate.wins().isComplete()).isTrue();
        }
    }

    @Test
    void shouldNotCountItselfIfAnotherMemberKnowsThatItHadMore() {
        SampleCandidate candidate = candidate(3, holds(1, 5, 4)).receives(knowsAcknowledged(1, 9, holds(2, 5, 6)));

        candidate.waits(ONE_MISSING);
        assertThat(candidate.tally.oldCopyEvidence().orElseThrow())
                .contains("had acknowledged more than its 4 entries");
        assertThat(candidate.receives(holds(3, 5, 9)).wins().isComplete()).isFalse();
    }

    /** The last primary had told the candidate which offset the second member had acknowledged. */
    @Test
    void shouldNotCountAMemberThatHadAcknowledgedMoreThanItHolds() {
        SampleCandidate candidate =
                candidate(3, knowsAcknowledged(2, 9, holds(1, 5, 6))).receives(holds(2, 5, 4));

        candidate.waits(
                "http://node2:8080 (holds 4 entries of log " + LOG + ", an old copy that lacks acknowledged entries)");
        assertThat(candidate.receives(holds(3, 5, 9)).wins().source()).contains(member(3));
    }

    @Test
    void shouldNotCountAMemberIfAnotherOneKnowsThatItHadMore() {
        SampleCandidate candidate =
                candidate(5, holds(1, 5, 6)).receives(holds(2, 5, 4), knowsAcknowledged(2, 9, holds(3, 5, 6)));

        candidate.waits(ONE_MISSING);
        assertThat(candidate.receives(holds(4, 5, 6)).wins().isComplete()).isTrue();
    }

    // --- decisions of an operator

    @Test
    void shouldWinWithoutAMajorityIfAnOperatorAllowsItAndTheTimeIsOver() {
        SampleCandidate candidate = candidateWith(1, 5, holds(1, 5, 9)).receives(holds(2, 5, 10));
        candidate.tally.refused(member(3), "connection refused");
        assertThat(candidate.waits(ONE_MISSING)).doesNotContain("recovery-answers");
        candidate.tally.late();

        Win win = candidate.wins();
        assertThat(win.source()).contains(member(2));
        assertThat(win.electionResult().followersNeeded()).isEqualTo(1);
        assertThat(win.electionResult().isTrusted()).isTrue();
        assertThat(win.risk().orElseThrow())
                .contains("without 1 of the votes")
                .contains("http://node3:8080 (connection refused), http://node4:8080, http://node5:8080");
    }

    @Test
    void shouldCopyAnIncompleteLogIfAnOperatorAllowsIt() {
        SampleCandidate candidate = candidateWith(1, 3, isIncomplete(1, 5, 3)).receives(isIncomplete(2, 5, 8));
        candidate.tally.late();

        Win win = candidate.wins();
        assertThat(win.source()).contains(member(2));
        assertThat(win.isComplete()).isFalse();
        assertThat(win.risk()).isPresent();
    }

    @Test
    void shouldWaitForTheNumberOfVotesThatTheOperatorRequires() {
        SampleCandidate candidate = candidateWith(2, 7, holds(1, 5, 9)).receives(holds(2, 5, 9));
        candidate.tally.late();

        candidate.waits("votes missing for epoch " + EPOCH + ": 2");
    }

    @Test
    void shouldCreateALogWithoutAllMembersOnlyIfAnOperatorAllowsIt() {
        SampleCandidate candidate = candidateWith(0, 3, hasNoLog(1));
        candidate.waits("a new log needs the votes of all members");
        candidate.tally.late();

        Win win = candidate.wins();
        assertThat(win.electionResult().currentEpoch()).isEqualTo(new Epoch(NEW_LOG, EPOCH));
        assertThat(win.electionResult().followersNeeded()).isZero();
        assertThat(win.risk().orElseThrow()).contains("without 2 of the votes");
    }

    @Test
    void shouldReportNoRiskIfTheVotesAreEnoughWithoutTheOperator() {
        SampleCandidate candidate = candidateWith(0, 3, holds(1, 5, 9)).receives(holds(2, 5, 9));
        candidate.tally.late();

        assertThat(candidate.wins().risk()).isEmpty();
        assertThat(candidate.wins().electionResult().isTrusted()).isFalse();
    }

    @Test
    void shouldContinueAnIncompleteLogAsTheOnlyMember() {
        Win win = candidate(1, isIncomplete(1, 5, 3)).wins();

        assertThat(win.risk().orElseThrow()).contains("had lost entries");
        assertThat(win.source()).isEmpty();
        assertThat(win.electionResult().currentEpoch()).isEqualTo(new Epoch(LOG, EPOCH));
    }
}
