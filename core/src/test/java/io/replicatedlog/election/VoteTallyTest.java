package io.replicatedlog.election;

import static io.replicatedlog.election.SampleCandidate.EPOCH;
import static io.replicatedlog.election.SampleCandidate.NEW_LOG;
import static io.replicatedlog.election.SampleCandidate.candidate;
import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.follows;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.holdsOf;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.election.SampleMembers.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.VoteTally.Win;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.ElectionResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The votes with which the first member wins an election, and the log that it continues. */
class VoteTallyTest {

    // --- an existing log

    /**
     * A row of the decision table.
     *
     * @param nodes the number of members
     * @param votes the positions of the voters
     * @param missing the number of missing votes; 0 if the candidate wins
     * @param source the number of the member whose log is continued; 1 for the candidate's own
     */
    record Row(String title, int nodes, LogPosition own, List<LogPosition> votes, int missing, int source) {
        @Override
        public String toString() {
            return title;
        }
    }

    private static Row waits(String title, int nodes, LogPosition own, int missing, LogPosition... votes) {
        return new Row(title, nodes, own, List.of(votes), missing, 0);
    }

    private static Row wins(String title, int nodes, LogPosition own, int source, LogPosition... votes) {
        return new Row(title, nodes, own, List.of(votes), 0, source);
    }

    static Stream<Row> table() {
        LogPosition full = holds(1, 5, 10);
        LogPosition incomplete = isIncomplete(1, 5, 10);
        return Stream.of(
                // enough or too few votes
                waits("1 of 3", 3, full, 1),
                wins("2 of 3", 3, full, 1, holds(2, 5, 9)),
                waits("1 of 5", 5, full, 2),
                waits("2 of 5", 5, full, 1, holds(3, 5, 9)),
                wins("3 of 5", 5, full, 1, holds(3, 5, 9), holds(5, 5, 10)),
                waits("2 of 4", 4, full, 1, holds(2, 5, 10)),
                wins("3 of 4", 4, full, 1, holds(2, 5, 10), holds(4, 5, 10)),
                waits("1 of 2", 2, full, 1),
                wins("2 of 2", 2, full, 1, holds(2, 5, 10)),
                wins("1 of 1", 1, full, 1),
                // members that count
                waits("incomplete", 3, full, 1, isIncomplete(2, 5, 10)),
                waits("incomplete, more up to date", 3, full, 1, isIncomplete(2, 7, 20)),
                wins("no copy of an incomplete log", 3, full, 1, isIncomplete(2, 7, 20), holds(3, 5, 9)),
                waits("another log", 3, full, 1, holdsOf(OTHER_LOG, 2, 7, 20)),
                wins("a listed storage without a log", 3, full, 1, hasNoLog(2)),
                waits("a storage that is not listed", 3, full, 1, replaced(hasNoLog(2))),
                waits("incomplete candidate, 1 of 3", 3, incomplete, 1, holds(2, 5, 9)),
                wins("incomplete candidate, 2 of 3", 3, incomplete, 3, holds(2, 5, 8), holds(3, 5, 9)),
                waits("incomplete candidate, 2 of 4", 4, incomplete, 1, holds(2, 5, 7), holds(4, 6, 1)),
                wins("incomplete candidate, 3 of 4", 4, incomplete, 4, holds(2, 5, 7), holds(3, 5, 9), holds(4, 6, 1)),
                waits("incomplete candidate, 1 of 2", 2, incomplete, 1, holds(2, 5, 9)),
                waits("new candidate, 1 of 3", 3, hasNoLog(1), 1, holds(2, 5, 9)),
                wins("new candidate, 2 of 3", 3, hasNoLog(1), 2, holds(2, 5, 9), holds(3, 5, 8)),
                waits("all incomplete", 3, incomplete, 2, isIncomplete(2, 5, 10), isIncomplete(3, 5, 10)),
                // the most up-to-date log
                wins("longer, same epoch", 3, full, 2, holds(2, 5, 11)),
                wins("equal", 3, full, 1, holds(2, 5, 10)),
                wins("shorter, later epoch", 3, full, 2, holds(2, 6, 7)),
                wins("own shorter, later epoch", 3, holds(1, 6, 7), 1, holds(2, 5, 10)),
                wins("later epoch that was not matched", 3, full, 1, follows(8, holds(2, 5, 9))),
                wins("several", 5, full, 4, holds(2, 6, 7), holds(3, 5, 20), holds(4, 6, 8)));
    }

    /** The same position, but with the id of a storage that no list has. */
    private static LogPosition replaced(LogPosition position) {
        return new LogPosition(
                new UUID(7, number(position)),
                position.votedEpoch(),
                position.currentEpoch(),
                position.matched(),
                position.end(),
                position.lastEpoch(),
                position.committed(),
                position.isComplete(),
                position.known());
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldDecideAsInTheTable(Row row) {
        SampleCandidate candidate =
                candidate(row.nodes(), row.own()).receives(row.votes().toArray(LogPosition[]::new));

        if (row.missing() > 0) {
            candidate.waits("votes missing for epoch " + EPOCH + ": " + row.missing());
        } else {
            assertThat(candidate.wins()).isEqualTo(expected(row));
        }
    }

    private static Win expected(Row row) {
        LogPosition source = Stream.concat(Stream.of(row.own()), row.votes().stream())
                .filter(position -> number(position) == row.source())
                .findFirst()
                .orElseThrow();
        boolean isComplete = row.own().isComplete();
        int majority = row.nodes() / 2 + 1;
        return new Win(
                new ElectionResult(
                        new Epoch(LOG, EPOCH),
                        row.own().currentEpoch().isEmpty()
                                ? membersWithoutFirstStorage(row.nodes())
                                : members(row.nodes()).inEpoch(EPOCH),
                        isComplete ? majority - 1 : majority,
                        false),
                row.source() == 1 ? Optional.empty() : Optional.of(member(row.source())),
                source,
                isComplete,
                Optional.empty());
    }

    /**
     * A storage that replaced another one is not in the first list of members: it must be refilled before it counts.
     */
    private static Members membersWithoutFirstStorage(int nodes) {
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>(members(nodes).ids());
        ids.put(member(1), Optional.empty());
        return new Members(new Members.Version(EPOCH, 0), ids);
    }

    @Test
    void shouldListOnlyCompleteStoragesInTheFirstListOfMembers() {
        SampleCandidate candidate = candidate(5, hasNoLog(1))
                .receives(holds(2, 5, 9), holds(3, 5, 9), isIncomplete(4, 5, 2), holds(5, 5, 9));

        Members listed = candidate.wins().electionResult().members();

        assertThat(listed.lists(node(2))).isTrue();
        assertThat(listed.lists(node(4))).isFalse();
        assertThat(listed.lists(node(1))).isFalse();
    }

    @Test
    void shouldNeedOneVoteLessAsTheFixedPrimary() {
        SampleCandidate candidate = new SampleCandidate(4, hasNoLog(1), 2, true, true, OptionalInt.empty());

        candidate.receives(holds(2, 5, 9)).waits("votes missing for epoch " + EPOCH + ": 1");
        ElectionResult result = candidate.receives(holds(3, 5, 8)).wins().electionResult();

        assertThat(result.followersNeeded()).isEqualTo(2);
        assertThat(result.isTrusted()).isTrue();
    }

    /** The logs that members followed are known, although they hold no entries. */
    @Test
    void shouldContinueTheLatestLogIfNoMemberHasEntries() {
        SampleCandidate candidate = candidate(3, isIncomplete(1, 5, 0));

        candidate.receives(holdsOf(OTHER_LOG, 2, 7, 0)).waits("votes missing for epoch " + EPOCH + ": 1");
        candidate.receives(holdsOf(OTHER_LOG, 3, 7, 0));

        assertThat(candidate.wins().electionResult().currentEpoch()).isEqualTo(new Epoch(OTHER_LOG, EPOCH));
    }

    // --- a new log

    @Test
    void shouldCreateALogOnceEveryMemberHasReportedThatItHasNone() {
        SampleCandidate candidate = candidate(3, hasNoLog(1));

        candidate.waits("a new log needs the votes of all members; missing: http://node2:8080, http://node3:8080");
        candidate.receives(hasNoLog(3)).waits("missing: http://node2:8080");
        candidate.receives(hasNoLog(2));

        assertThat(candidate.wins())
                .isEqualTo(new Win(
                        new ElectionResult(
                                new Epoch(NEW_LOG, EPOCH),
                                new Members(
                                        new Members.Version(EPOCH, 0),
                                        members(3).ids()),
                                1,
                                false),
                        Optional.empty(),
                        hasNoLog(1),
                        true,
                        Optional.empty()));
    }

    @Test
    void shouldCreateALogFromRestoredEntries() {
        Win win = candidate(3, restored(1)).receives(hasNoLog(2), hasNoLog(3)).wins();

        assertThat(win.electionResult().currentEpoch()).isEqualTo(new Epoch(NEW_LOG, EPOCH));
        assertThat(win.source()).isEmpty();
        assertThat(win.position()).isEqualTo(restored(1));
        assertThat(win.isComplete()).isTrue();
    }

    @Test
    void shouldCreateNoLogIfAnotherMemberHasRestoredEntries() {
        candidate(3, hasNoLog(1)).receives(restored(2), hasNoLog(3)).waits("as after a restore: http://node2:8080");
    }

    private static LogPosition restored(int number) {
        return new LogPosition(node(number), 4, Optional.empty(), 0, 10, 4, 10, false, Optional.empty());
    }

    @Test
    void shouldCreateNoLogIfAMemberHasOne() {
        candidate(3, hasNoLog(1)).receives(hasNoLog(2), isIncomplete(3, 5, 0)).waits("votes missing for epoch");
    }

    @Test
    void shouldCreateNoLogIfAnotherNodeIsConfiguredToCreateIt() {
        new SampleCandidate(3, hasNoLog(1), 2, false, false, OptionalInt.empty())
                .receives(hasNoLog(2), hasNoLog(3))
                .waits("another node is configured to create it");
    }

    @Test
    void shouldCreateALogAsTheOnlyMember() {
        Win win = candidate(1, hasNoLog(1)).wins();

        assertThat(win.electionResult().currentEpoch()).isEqualTo(new Epoch(NEW_LOG, EPOCH));
        assertThat(win.electionResult().followersNeeded()).isZero();
        assertThat(win.risk()).isEmpty();
    }
}
