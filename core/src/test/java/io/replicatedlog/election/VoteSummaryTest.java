package io.replicatedlog.election;

import static io.replicatedlog.election.SampleCandidate.EPOCH;
import static io.replicatedlog.election.SampleCandidate.candidate;
import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.holdsOf;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Failure;
import java.net.ConnectException;
import java.util.List;
import java.util.OptionalInt;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Reasons of a candidate to wait, as operators see them. */
class VoteSummaryTest {

    private final SampleCandidate candidate = candidate(3, holds(1, 5, 9));

    @Test
    void shouldNotAdviseARecoveryWhileAMissingMemberRuns() {
        Members three =
                Members.of(List.of(member(1).url(), member(2).url(), member(3).url()));
        Voters voters = new Voters(member(1), three, false, false, false, OptionalInt.empty());
        String wrongName = Failure.describe(new SSLHandshakeException("No name matching node2 found"));
        String refused = Failure.describe(new ConnectException());

        assertThat(voters.remedy(0, List.of(refused, refused))).contains("recovery-answers=0");
        assertThat(voters.remedy(0, List.of(wrongName, refused))).isEmpty();
    }

    @Test
    void shouldDescribeTheLastAnswerOfEachMissingMember() {
        candidate.tally.late();
        candidate.tally.refused(member(2), "no answer in time");
        candidate.waits("from http://node2:8080 (no answer in time), http://node3:8080.");
        candidate.tally.refused(member(2), "connection refused");
        candidate.waits("from http://node2:8080 (connection refused), http://node3:8080.");

        candidate
                .receives(isIncomplete(2, 5, 7))
                .waits("from http://node2:8080 (holds 7 entries of log " + LOG + ", incomplete), http://node3:8080.");
    }

    @Test
    void shouldShortenALongReason() {
        candidate.tally.refused(member(2), "x".repeat(200));
        candidate.tally.refused(member(3), "y".repeat(201));

        candidate.waits("(" + "x".repeat(200) + ")");
        candidate.waits("(" + "y".repeat(199) + "…)");
    }

    @Test
    void shouldIgnoreARefusalAfterAVote() {
        candidate.receives(holds(2, 5, 9));

        candidate.tally.refused(member(2), "no answer in time");

        assertThat(candidate.wins().source()).isEmpty();
        assertThat(candidate.tally.missing()).containsExactly(member(3));
    }

    @Test
    void shouldDescribeTheRemedyOnceTheMissingVotesAreLate() {
        SampleCandidate ofFive = candidate(5, holds(1, 5, 9)).receives(holds(2, 5, 9));
        assertThat(ofFive.waits("votes missing")).doesNotContain("recovery-answers");

        ofFive.tally.late();

        ofFive.waits("replicatedlog.recovery-answers=1 lets this node become the primary");
    }

    @Test
    void shouldDescribeSeveralLogs() {
        candidate(3, hasNoLog(1))
                .receives(holds(2, 5, 9), holdsOf(OTHER_LOG, 3, 1, 3))
                .waits("different logs (http://node2:8080 (holds 9 entries of log " + LOG
                        + "), http://node3:8080 (holds 3 entries of log " + OTHER_LOG + "))");
        candidate
                .receives(holdsOf(OTHER_LOG, 2, 9, 30))
                .waits("their log is not " + LOG + ": http://node2:8080 (holds 30 entries of log " + OTHER_LOG + ")");
    }

    @Test
    void shouldCountANodeUnderTwoUrlsOnce() {
        SampleCandidate ofFive = candidate(5, holds(1, 5, 9));

        ofFive.tally.granted(member(2), holds(2, 5, 9));
        ofFive.tally.granted(member(3), holds(2, 5, 9));

        ofFive.waits("votes missing for epoch " + EPOCH + ": 1, from http://node3:8080 (not counted: the same node"
                + " as http://node2:8080)");
        ofFive.tally.granted(member(2), holds(2, 5, 9));
        assertThat(ofFive.tally.missing()).containsExactly(member(3), member(4), member(5));
    }

    @Test
    void shouldNotCountACopyOfItsOwnStorage() {
        candidate.tally.granted(member(2), holds(1, 5, 9));

        candidate.waits("http://node2:8080 (not counted: this node itself");
        assertThat(candidate.tally.missing()).contains(member(2));
    }
}
