package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.follows;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.holdsOf;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.knowsAcknowledged;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pre-votes of the first member, before it starts an election. */
class PreVoteTest {

    private final Map<Member, FakeMember> others = new HashMap<>();
    private boolean createsLog = true;
    private OptionalInt sufficient = OptionalInt.empty();

    /**
     * A row of the decision table.
     *
     * @param nodes the number of members
     * @param granted the positions of the members that grant the pre-vote, in order
     * @param isWon whether the last of them decides the pre-vote
     */
    record Row(String title, int nodes, LogPosition own, List<LogPosition> granted, boolean isWon) {
        @Override
        public String toString() {
            return title;
        }
    }

    private static Row won(String title, int nodes, LogPosition own, LogPosition... granted) {
        return new Row(title, nodes, own, List.of(granted), true);
    }

    private static Row open(String title, int nodes, LogPosition own, LogPosition... granted) {
        return new Row(title, nodes, own, List.of(granted), false);
    }

    static Stream<Row> table() {
        return Stream.of(
                won("a majority", 5, holds(1, 5, 9), holds(3, 5, 9), holds(5, 5, 9)),
                won("an incomplete member does not count", 3, holds(1, 5, 9), isIncomplete(2, 5, 9), holds(3, 5, 7)),
                won("nor does an incomplete candidate", 3, isIncomplete(1, 5, 9), holds(2, 5, 9), holds(3, 5, 9)),
                won("nor does a storage that replaces a lost one", 3, hasNoLog(1), holds(2, 5, 9), holds(3, 5, 8)),
                won("nor does an old copy", 3, knowsAcknowledged(2, 9, holds(1, 5, 6)), holds(2, 5, 4), holds(3, 5, 6)),
                // the member's election was interrupted after it had truncated its log
                won("a truncated member", 3, holds(1, 5, 6), knowsAcknowledged(2, 9, holds(2, 5, 4))),
                won("all members, for a new log", 3, hasNoLog(1), hasNoLog(2), hasNoLog(3)),
                open("one member has a log", 3, hasNoLog(1), hasNoLog(2), isIncomplete(3, 5, 0)),
                open("several logs", 4, hasNoLog(1), holds(2, 5, 9), holds(3, 5, 9), holdsOf(OTHER_LOG, 4, 5, 9)),
                won("the only member", 1, hasNoLog(1)),
                won("the only member, incomplete", 1, isIncomplete(1, 5, 9)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldDecideAsInTheTable(Row row) {
        PreVote preVote = start(row.nodes(), row.own());

        for (LogPosition position : row.granted()) {
            assertThat(preVote.isWon(true)).isFalse();
            other(number(position)).grantsPreVote(position);
        }

        assertThat(preVote.isWon(false)).isEqualTo(row.isWon());
        assertThat(preVote.isWon(true)).isEqualTo(row.isWon());
    }

    @Test
    void shouldNotBeWonForANewLogThatAnotherNodeCreates() {
        createsLog = false;
        PreVote preVote = start(3, hasNoLog(1));

        other(2).grantsPreVote(hasNoLog(2));
        other(3).grantsPreVote(hasNoLog(3));

        assertThat(preVote.isWon(true)).isFalse();
    }

    @Test
    void shouldDescribeRefusals() {
        PreVote preVote = start(3, holds(1, 5, 9));

        other(2).refusesPreVote(Reason.LED, 5);
        other(3).refusesPreVote(Reason.FURTHER, 7);

        assertThat(preVote.isWon(true)).isFalse();
        assertThat(preVote.describe())
                .contains(
                        "0 of 1 votes", "http://node2:8080: it refuses: LED", "http://node3:8080: it refuses: FURTHER");
    }

    @Test
    void shouldDescribeMissingAnswersAndOldCopies() {
        PreVote preVote = start(3, knowsAcknowledged(2, 9, holds(1, 5, 6)));

        other(2).grantsPreVote(holds(2, 5, 4));

        assertThat(preVote.describe())
                .contains("0 of 1 votes", "http://node3:8080: no answer", "replicatedlog.recovery-answers=1")
                .contains("not counted", "old copy", "[http://node2:8080]");
    }

    @Test
    void shouldNameTheOtherLogOfVotersAndAdviseNoRecovery() {
        PreVote preVote = start(3, holds(1, 5, 9));

        other(2).grantsPreVote(holdsOf(OTHER_LOG, 2, 5, 0));
        other(3).grantsPreVote(holds(3, 5, 9));

        assertThat(preVote.describe())
                .contains("different logs", "http://node1:8080 has " + LOG, "http://node2:8080 has " + OTHER_LOG)
                .doesNotContain("votes", "recovery-answers");
    }

    @Test
    void shouldNameTheOtherLogInARefusalAndAdviseNoRecovery() {
        PreVote preVote = start(3, holdsOf(OTHER_LOG, 1, 5, 9));

        other(2).refusesPreVote(Reason.FOREIGN_LOG, 5);

        assertThat(preVote.describe())
                .contains("http://node1:8080 has " + OTHER_LOG, "http://node2:8080 has " + LOG)
                .contains("http://node3:8080: no answer")
                .doesNotContain("recovery-answers");
    }

    @Test
    void shouldCountAllMembersAsNeededForANewLog() {
        PreVote preVote = start(5, hasNoLog(1));

        List.of(2, 3, 4).forEach(number -> other(number).grantsPreVote(hasNoLog(number)));

        assertThat(preVote.describe())
                .contains("3 of 4 votes", "A new log begins once every member runs")
                .doesNotContain("recovery-answers");
    }

    /** The next election needs a higher epoch than any in which a member has voted. */
    @Test
    void shouldReportTheHighestEpochOfAllAnswers() {
        PreVote preVote = start(5, holds(1, 5, 9));
        assertThat(preVote.epoch()).isZero();

        other(2).grantsPreVote(follows(6, holds(2, 5, 9)));
        assertThat(preVote.epoch()).isEqualTo(6);
        other(3).refusesPreVote(Reason.FURTHER, 8);
        assertThat(preVote.epoch()).isEqualTo(8);
        other(4).refusesPreVote(Reason.LED, 7);

        assertThat(preVote.epoch()).isEqualTo(8);
    }

    @Test
    void shouldBeWonWithTheVotesThatAnOperatorAllowsOnceTheTimeIsOver() {
        sufficient = OptionalInt.of(1);
        PreVote preVote = start(5, holds(1, 5, 9));

        assertThat(preVote.isWon(true)).isFalse();
        other(2).grantsPreVote(isIncomplete(2, 5, 9));

        assertThat(preVote.isWon(false)).isFalse();
        assertThat(preVote.isWon(true)).isTrue();
    }

    @Test
    void shouldIgnoreTheOperatorWhileAMemberHasAPrimary() {
        sufficient = OptionalInt.of(1);
        PreVote preVote = start(5, holds(1, 5, 9));

        other(2).grantsPreVote(holds(2, 5, 9));
        other(3).refusesPreVote(Reason.LED, 5);

        assertThat(preVote.isWon(true)).isFalse();
    }

    private PreVote start(int nodes, LogPosition own) {
        for (int number = 2; number <= nodes; number++) {
            others.put(member(number), new FakeMember(number, new InMemoryLog(1)));
        }
        PreVote preVote = new PreVote(new Voters(member(1), members(nodes), createsLog, false, false, sufficient), own);
        others.forEach((member, other) -> other.requestPreVote(preVote.request())
                .whenComplete((position, failure) -> Optional.ofNullable(failure)
                        .ifPresentOrElse(
                                cause -> preVote.failed(member, cause), () -> preVote.granted(member, position))));
        return preVote;
    }

    private FakeMember other(int number) {
        return others.get(member(number));
    }
}
