package io.replicatedlog.election;

import static io.replicatedlog.election.SampleCandidate.EPOCH;
import static io.replicatedlog.election.SampleCandidate.NEW_LOG;
import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.commits;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.identity;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.knowsAcknowledged;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.storage.StorageChange;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections of the first of three members, from its vote for itself to the result. */
class ElectionTest {

    private SampleNode node;
    private Log log;
    private IdentityStore identity;
    private FakeMember second;
    private FakeMember third;
    private int memberCount = 3;
    private long uptimeMs = 2 * TIMEOUT_MS;

    @AutoClose
    private final LogLines lines = new LogLines(Leadership.class);

    ElectionTest() {
        create(Configured.MANUAL);
    }

    private void create(Configured configured) {
        node = new SampleNode(configured, clock -> VoteLifetime.of(TIMEOUT_MS, clock));
        log = node.log;
        identity = node.identity;
        second = node.second;
        third = node.third;
        Stream.of("a", "b", "c").forEach(message -> append(second.log(), 5, message));
        append(third.log(), 5, "a");
    }

    // --- vote requests

    @Test
    void shouldRequestTheVotesOfAllOtherMembers() {
        start(holds(1, 5, 2), "a", "b");

        VoteRequest request =
                new VoteRequest(new Vote(EPOCH, node(1)), member(1).url(), Optional.of(LOG), Optional.of(members(3)));
        assertThat(second.voteRequests()).containsExactly(request);
        assertThat(third.voteRequests()).containsExactly(request);
        assertThat(reason()).contains("votes missing for epoch 9: 1");
    }

    @Test
    void shouldRequestAnExpiredVoteAgainBeforeItCounts() {
        memberCount = 4;
        start(holds(1, 5, 2), "a", "b");
        second.grantsVote(holds(2, 5, 2));
        second.acceptsClaims();
        third.acceptsClaims();
        node.passes(2 * TIMEOUT_MS);

        third.grantsVote(holds(3, 5, 1));
        tick();
        assertOpen();

        second.grantsVote(holds(2, 5, 2));
        third.grantsVote(holds(3, 5, 1));
        tick();
        assertWon();
    }

    @Test
    void shouldNotLeadWhileAVoteThatItHasForgottenCanCount() {
        uptimeMs = TIMEOUT_MS;
        start(isIncomplete(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 3));
        third.grantsVote(holds(3, 5, 1));
        node.passes(TIMEOUT_MS - 1);
        assertOpen();

        node.passes(1);

        assertWon();
    }

    /** A member that holds entries of another log does not vote for a candidate that names its own. */
    @Test
    void shouldNameNoLogIfItsOwnMayBeLost() {
        start(isIncomplete(1, 5, 0));

        assertThat(second.voteRequests()).extracting(VoteRequest::logId).containsExactly(Optional.empty());
    }

    @Test
    void shouldRepeatOnlyFailedRequests() {
        start(isIncomplete(1, 5, 1), "a");
        second.failsVoteRequest(new NotAcknowledgedException("status 503", false));

        tick();
        assertThat(second.voteRequests()).hasSize(2);
        assertThat(third.voteRequests()).as("one under way").hasSize(1);
        assertThat(reason()).contains("http://node2:8080 (status 503)");
        second.grantsVote(holds(2, 5, 1));
        tick();

        assertThat(second.voteRequests()).hasSize(2);
    }

    // --- a won election

    @Test
    void shouldWinOnceWithoutACopyIfItsOwnLogIsTheMostUpToDate() {
        start(holds(1, 5, 2), "a", "b");

        third.grantsVote(holds(3, 5, 1));
        tick();

        assertWon();
        assertThat(node.primaryLog.currentEpoch()).contains(new Epoch(LOG, EPOCH));
        second.grantsVote(holds(2, 5, 3));
        node.passes(TIMEOUT_MS);

        assertWon();
        assertThat(messages(log)).containsExactly("a", "b");
        assertThat(second.pages()).isEmpty();
        assertThat(third.pages()).isEmpty();
    }

    @Test
    void shouldWinOnceItHasCopiedTheMostUpToDateLog() {
        startCopy();
        assertThat(second.pages()).containsExactly(1L);
        second.sendsPage();
        tick();
        assertOpen();
        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a", "b", "c");
        assertWon();
    }

    @Test
    void shouldTruncateAnIncompleteAppendOfItsOwnLog() {
        append(log, 5, "a");
        log.append(records(together(1, 5, "b", "c", "d").subList(0, 2)));
        start(holds(1, 5, 1));
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertWon();
        assertThat(messages(log)).containsExactly("a");
    }

    @Test
    void shouldTruncateAnIncompleteAppendOfTheCopiedLog() {
        second.log().append(records(together(3, 5, "d", "e", "f").subList(0, 2)));
        start(holds(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 5));
        tick();

        assertWon();
        assertThat(messages(log)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldCreateALogOnceEveryMemberHasReportedThatItHasNone() {
        create(Configured.MANUAL_CREATES_LOG);
        start(hasNoLog(1));

        second.grantsVote(hasNoLog(2));
        third.grantsVote(hasNoLog(3));
        tick();

        assertThat(node.primaryLog.currentEpoch()).contains(new Epoch(NEW_LOG, EPOCH));
    }

    @Test
    void shouldWinWithTheVotesThatAnOperatorAllowsOnceTheTimeIsOver() {
        create(Configured.MANUAL.allows(0));
        start(holds(1, 5, 1), "a");
        assertOpen();

        node.passes(TIMEOUT_MS);

        assertWon();
        assertThat(node.leadership.risk()).isPresent();
    }

    // --- an interrupted copy

    @Test
    void shouldStoreThatItIsIncompleteBeforeItCopies() {
        second.delaysPages();
        start(identity(holds(1, 5, 1), 1, 3, EPOCH - 1), "a");
        second.grantsVote(commits(3, holds(2, 5, 3)));
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertThat(second.pages()).hasSize(1);
        assertThat(identity.load().isComplete()).isFalse();
        assertThat(lines.all()).anyMatch(line -> line.contains("old copy: http://node2:8080"));
    }

    /** Otherwise, the node would reject every primary of that log after an interrupted copy. */
    @Test
    void shouldStoreTheIdAndTheAncestorsOfTheLogThatItCopies() {
        Lineage lineage = Lineage.NONE.forked(new UUID(4, 4), 2);
        second.delaysPages();
        start(hasNoLog(1));
        second.grantsVote(new LogPosition(
                node(2), 5, Optional.of(new Epoch(LOG, 5)), 5, 3, 5, 0, true, Optional.empty(), lineage));
        third.grantsVote(holds(3, 5, 1));
        tick();

        second.sendsPage();
        giveUp();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertThat(identity.load().isOf(LOG)).isTrue();
        assertThat(identity.load().lineage()).isEqualTo(lineage);
        assertThat(identity.load().isComplete()).isFalse();
        assertThat(identity.load().matched()).isZero();
        assertThat(identity.load().vote()).contains(new Vote(EPOCH, node(1)));
    }

    /** Another member knows how much the node had acknowledged, and could take the truncation for a loss. */
    @Test
    void shouldNotBeTakenForAnOldCopyAfterAnInterruptedCopy() {
        second.log().truncate(1);
        append(second.log(), 6, "x");
        append(second.log(), 6, "y");
        second.delaysPages();
        start(holds(1, 5, 3), "a", "b", "c");
        second.grantsVote(holds(2, 6, 3));
        tick();

        second.failsPage(new MismatchException(1, 5));
        tick();
        second.sendsPage();
        giveUp();
        tick();

        LogPosition other = knowsAcknowledged(1, 3, holds(3, 5, 1));
        assertThat(messages(log)).doesNotContain("b");
        assertThat(Voters.isOldCopy(identity.load().position(log, Optional.empty()), other, List.of()))
                .isFalse();
    }

    // --- a lost election

    @ParameterizedTest
    @ValueSource(longs = {EPOCH, 12})
    void shouldLoseIfAMemberHasVotedForAnotherNodeInThisOrAHigherEpoch(long epoch) {
        start(holds(1, 5, 1), "a");

        second.refusesVote(epoch);
        tick();

        assertLost("http://node2:8080 is in epoch " + epoch);
        third.grantsVote(holds(3, 5, 1));
        tick();
        assertLost("lost");
        assertThat(third.voteRequests()).hasSize(1);
    }

    /** A refusal because of another log, or of an earlier epoch, does not end the election. */
    @Test
    void shouldContinueAfterARefusalOfALowerEpoch() {
        start(holds(1, 5, 1), "a");

        second.refusesVote(EPOCH - 1);
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertWon();
    }

    @Test
    void shouldLoseIfTheCopyFails() {
        startCopy();

        second.failsPage(new NotAcknowledgedException("status 503", false));
        tick();

        assertLost("copying the log of http://node2:8080 failed: status 503");
    }

    @Test
    void shouldGiveUpIfItVotesInAHigherEpochDuringTheCopy() {
        startCopy();
        node.replica.vote(new VoteRequest(
                new Vote(EPOCH + 1, node(3)), member(3).url(), Optional.of(LOG), Optional.of(members(3))));

        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertOpen();
    }

    // --- an election that was given up

    @Test
    void shouldIgnoreVotesAndRequestNoneAfterItWasGivenUp() {
        start(holds(1, 5, 1), "a");
        third.failsVoteRequest(new NotAcknowledgedException("status 503", false));

        node.leadership.onStorageChange(new StorageChange(true));
        second.grantsVote(holds(2, 5, 3));
        tick();

        assertThat(third.voteRequests()).hasSize(1);
        assertOpen();
        assertThat(second.pages()).isEmpty();
    }

    @Test
    void shouldStoreNoEntriesAfterItWasGivenUp() {
        startCopy();

        giveUp();
        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertThat(second.pages()).hasSize(1);
        assertOpen();
    }

    /** The node has one entry, and copies the other two of the second member; the test sends the pages. */
    private void startCopy() {
        second.delaysPages();
        start(holds(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 3));
        tick();
        assertOpen();
    }

    private void start(LogPosition own, String... messages) {
        start(identity(own, 2, memberCount, EPOCH - 1), messages);
    }

    private void start(Identity own, String... messages) {
        node.passes(uptimeMs);
        identity.update(before -> own);
        for (String message : messages) {
            append(log, own.matched(), message);
        }
        node.leadership.startElection(Optional.empty());
        node.leadership.start();
        node.passes(0);
    }

    private void tick() {
        node.passes(TIMEOUT_MS / 8);
    }

    private void giveUp() {
        node.livenessFailure = Optional.of("the disk hangs");
        tick();
    }

    private String reason() {
        return node.readOnlyMode.reason().orElseThrow();
    }

    private void assertWon() {
        assertThat(node.electionResults).containsExactly(true);
    }

    private void assertOpen() {
        assertThat(node.electionResults).isEmpty();
        assertThat(node.primaryLog.currentEpoch()).isEmpty();
    }

    private void assertLost(String... why) {
        assertThat(node.electionResults).containsExactly(false);
        assertThat(node.primaryLog.currentEpoch()).isEmpty();
        assertThat(reason()).contains(why);
    }
}
