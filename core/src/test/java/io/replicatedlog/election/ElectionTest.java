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
import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.time.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections of the first of three members, from its vote for itself to the result. */
class ElectionTest {

    private static final long TIMEOUT_MS = 1_000;

    private final ManualTime time = new ManualTime();
    private final Log log = new InMemoryLog(Long.MAX_VALUE);
    private final IdentityStore identity = IdentityStore.inMemory(node(1));
    private final Replica replica = new Replica(
            log,
            identity,
            new CommittedOffset(0),
            () -> {},
            Replica.Listener.NONE,
            new Random(1),
            new Replica.ReorderBounds(10, 10_000),
            VoteLifetime.of(TIMEOUT_MS, time),
            time);
    private final Log secondLog = logOf(5, "a", "b", "c");
    private final FakeMember second = new FakeMember(2, secondLog);
    private final FakeMember third = new FakeMember(3, logOf(5, "a"));
    private final List<String> waits = new ArrayList<>();
    private final List<VoteTally.Win> wins = new ArrayList<>();
    private final List<Election.Lost> losses = new ArrayList<>();
    private OptionalInt sufficient = OptionalInt.empty();
    private int memberCount = 3;
    private long uptimeMs = 2 * TIMEOUT_MS;
    private Election election;

    @AutoClose
    private final LogLines lines = new LogLines(Election.class);

    // --- vote requests

    @Test
    void shouldRequestTheVotesOfAllOtherMembers() {
        start(holds(1, 5, 2), "a", "b");

        VoteRequest request =
                new VoteRequest(new Vote(EPOCH, node(1)), member(1).url(), Optional.of(LOG), Optional.of(members(3)));
        assertThat(second.voteRequests()).containsExactly(request);
        assertThat(third.voteRequests()).containsExactly(request);
        assertThat(waits).last().asString().contains("votes missing for epoch 9: 1");
    }

    @Test
    void shouldRequestAnExpiredVoteAgainBeforeItCounts() {
        memberCount = 4;
        start(holds(1, 5, 2), "a", "b");
        second.grantsVote(holds(2, 5, 2));
        time.advance(2 * TIMEOUT_MS);

        third.grantsVote(holds(3, 5, 1));
        tick();
        assertThat(wins).isEmpty();

        second.grantsVote(holds(2, 5, 2));
        third.grantsVote(holds(3, 5, 1));
        tick();
        assertThat(wins).hasSize(1);
    }

    @Test
    void shouldNotLeadWhileAVoteThatItHasForgottenCanCount() {
        uptimeMs = 2 * TIMEOUT_MS - 1;
        start(isIncomplete(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 3));
        third.grantsVote(holds(3, 5, 1));
        tick();
        assertThat(wins).isEmpty();

        time.advance(1);
        tick();

        assertThat(wins).hasSize(1);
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
        assertThat(waits).last().asString().contains("http://node2:8080 (status 503)");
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

        assertThat(wins).hasSize(1);
        assertThat(wins.get(0).electionResult().currentEpoch()).isEqualTo(new Epoch(LOG, EPOCH));
        assertThat(election.isDecided()).isTrue();
        second.grantsVote(holds(2, 5, 3));
        election.late();
        tick();

        assertThat(wins).hasSize(1);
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
        assertThat(wins).isEmpty();
        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a", "b", "c");
        assertThat(wins).extracting(VoteTally.Win::source).containsExactly(Optional.of(member(2)));
    }

    @Test
    void shouldTruncateAnIncompleteAppendOfItsOwnLog() {
        append(log, 5, "a");
        log.append(records(together(1, 5, "b", "c", "d").subList(0, 2)));
        start(holds(1, 5, 1));
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertThat(wins).hasSize(1);
        assertThat(messages(log)).containsExactly("a");
    }

    @Test
    void shouldTruncateAnIncompleteAppendOfTheCopiedLog() {
        secondLog.append(records(together(3, 5, "d", "e", "f").subList(0, 2)));
        start(holds(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 5));
        tick();

        assertThat(wins).hasSize(1);
        assertThat(messages(log)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldCreateALogOnceEveryMemberHasReportedThatItHasNone() {
        start(hasNoLog(1));

        second.grantsVote(hasNoLog(2));
        third.grantsVote(hasNoLog(3));
        tick();

        assertThat(wins)
                .extracting(win -> win.electionResult().currentEpoch())
                .containsExactly(new Epoch(NEW_LOG, EPOCH));
    }

    @Test
    void shouldWinWithTheVotesThatAnOperatorAllowsOnceTheTimeIsOver() {
        sufficient = OptionalInt.of(0);
        start(holds(1, 5, 1), "a");
        assertThat(wins).isEmpty();

        election.late();
        tick();

        assertThat(wins).extracting(win -> win.risk().isPresent()).containsExactly(true);
    }

    // --- an interrupted copy

    @Test
    void shouldStoreThatItIsIncompleteBeforeItCopies() {
        second.delaysPages();
        start(identity(holds(1, 5, 1), 1, 3, EPOCH), "a");
        second.grantsVote(commits(3, holds(2, 5, 3)));
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertThat(second.pages()).hasSize(1);
        assertThat(identity.load().isComplete()).isFalse();
        assertThat(lines.all()).anyMatch(line -> line.contains("old copy: http://node2:8080"));
    }

    /** Otherwise, the node would reject every primary of that log after an interrupted copy. */
    @Test
    void shouldStoreTheIdOfTheLogThatItCopies() {
        second.delaysPages();
        start(hasNoLog(1));
        second.grantsVote(holds(2, 5, 3));
        third.grantsVote(holds(3, 5, 1));
        tick();

        second.sendsPage();
        election.giveUp();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertThat(identity.load().isOf(LOG)).isTrue();
        assertThat(identity.load().isComplete()).isFalse();
        assertThat(identity.load().matched()).isZero();
        assertThat(identity.load().vote()).contains(new Vote(EPOCH, node(1)));
    }

    /** Another member knows how much the node had acknowledged, and could take the truncation for a loss. */
    @Test
    void shouldNotBeTakenForAnOldCopyAfterAnInterruptedCopy() {
        secondLog.truncate(1);
        append(secondLog, 6, "x");
        append(secondLog, 6, "y");
        second.delaysPages();
        start(holds(1, 5, 3), "a", "b", "c");
        second.grantsVote(holds(2, 6, 3));
        tick();

        second.failsPage(new MismatchException(1, 5));
        tick();
        second.sendsPage();
        election.giveUp();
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

        assertThat(losses).containsExactly(new Election.Lost("http://node2:8080 is in epoch " + epoch, epoch));
        third.grantsVote(holds(3, 5, 1));
        tick();
        assertThat(wins).as("after a late vote").isEmpty();
        assertThat(third.voteRequests()).hasSize(1);
    }

    /** A refusal because of another log, or of an earlier epoch, does not end the election. */
    @Test
    void shouldContinueAfterARefusalOfALowerEpoch() {
        start(holds(1, 5, 1), "a");

        second.refusesVote(EPOCH - 1);
        third.grantsVote(holds(3, 5, 1));
        tick();

        assertThat(losses).isEmpty();
        assertThat(wins).hasSize(1);
    }

    @Test
    void shouldLoseIfTheCopyFails() {
        startCopy();

        second.failsPage(new NotAcknowledgedException("status 503", false));
        tick();

        assertThat(losses).singleElement().satisfies(lost -> {
            assertThat(lost.why()).contains("http://node2:8080", "status 503");
            assertThat(lost.higherEpoch()).isZero();
        });
        assertThat(wins).isEmpty();
    }

    @Test
    void shouldLoseIfItVotesInAHigherEpochDuringTheCopy() {
        startCopy();
        replica.vote(new VoteRequest(
                new Vote(EPOCH + 1, node(3)), member(3).url(), Optional.of(LOG), Optional.of(members(3))));

        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertThat(wins).isEmpty();
        assertThat(losses).hasSize(1);
    }

    // --- an election that was given up

    @Test
    void shouldIgnoreVotesAndRequestNoneAfterItWasGivenUp() {
        start(holds(1, 5, 1), "a");
        third.failsVoteRequest(new NotAcknowledgedException("status 503", false));

        assertThat(election.giveUp()).isTrue();
        second.grantsVote(holds(2, 5, 3));
        tick();

        assertThat(third.voteRequests()).hasSize(1);
        assertThat(wins).isEmpty();
        assertThat(losses).isEmpty();
        assertThat(second.pages()).isEmpty();
        assertThat(election.giveUp()).isFalse();
    }

    @Test
    void shouldStoreNoEntriesAfterItWasGivenUp() {
        startCopy();

        election.giveUp();
        second.sendsPage();
        tick();

        assertThat(messages(log)).containsExactly("a");
        assertThat(second.pages()).hasSize(1);
        assertThat(wins).isEmpty();
        assertThat(losses).isEmpty();
    }

    /** The node has one entry, and copies the other two of the second member; the test sends the pages. */
    private void startCopy() {
        second.delaysPages();
        start(holds(1, 5, 1), "a");
        second.grantsVote(holds(2, 5, 3));
        tick();
        assertThat(wins).isEmpty();
    }

    private void start(LogPosition own, String... messages) {
        start(identity(own, 2, 3, EPOCH), messages);
    }

    private void start(Identity own, String... messages) {
        time.advance(uptimeMs);
        identity.update(before -> own);
        for (String message : messages) {
            append(log, own.matched(), message);
        }
        Map<Member, FakeMember> others =
                Map.of(member(2), second, member(3), third, member(4), new FakeMember(4, logOf(5)));
        election = new Election(
                EPOCH,
                new Voters(member(1), members(memberCount), true, false, false, sufficient),
                log,
                identity,
                replica,
                others::get,
                source -> new CallSize(1_000_000),
                new Leadership.Environment(task -> time.after(0, task), time, time, new Random(1), () -> NEW_LOG),
                new Election.Listener() {
                    @Override
                    public void waiting(String why) {
                        waits.add(why);
                    }

                    @Override
                    public void refused(ReplicationRefusedException refusal) {
                        // Only the node learns from a refusal.
                    }

                    @Override
                    public void ended(Election over, Election.Result result) {
                        recordResult(over, result);
                    }
                });
        tick();
    }

    private void recordResult(Election over, Election.Result result) {
        assertThat(over).isSameAs(election);
        if (result instanceof Election.Won won) {
            wins.add(won.decision());
        } else if (result instanceof Election.Lost lost) {
            losses.add(lost);
        }
    }

    private void tick() {
        election.requestVotes();
        time.advance(0);
    }

    private static Log logOf(long epoch, String... messages) {
        Log log = new InMemoryLog(Long.MAX_VALUE);
        for (String message : messages) {
            append(log, epoch, message);
        }
        return log;
    }
}
