package io.replicatedlog.election;

import static io.replicatedlog.election.SampleCandidate.EPOCH;
import static io.replicatedlog.election.SampleCandidate.NEW_LOG;
import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.hasNoLog;
import static io.replicatedlog.election.SampleMembers.holds;
import static io.replicatedlog.election.SampleMembers.holdsOf;
import static io.replicatedlog.election.SampleMembers.identity;
import static io.replicatedlog.election.SampleMembers.isIncomplete;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.VoteTally.Decision;
import io.replicatedlog.election.VoteTally.Wait;
import io.replicatedlog.election.VoteTally.Win;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every combination of a candidate's own storage with the answers of all other members. */
@Tag("exhaustive")
class VoteTallyCombinationsTest {

    /** The answer of a member. */
    enum Answer {
        NONE(number -> null),
        NO_LOG(SampleMembers::hasNoLog),
        FULL(number -> holds(number, 5, 10)),
        LONGER_OF_AN_EARLIER_EPOCH(number -> holds(number, 4, 20)),
        SHORTER(number -> holds(number, 5, 3)),
        INCOMPLETE(number -> isIncomplete(number, 5, 12)),
        FOREIGN(number -> holdsOf(OTHER_LOG, number, 7, 30));

        final IntFunction<LogPosition> position;

        Answer(IntFunction<LogPosition> position) {
            this.position = position;
        }
    }

    private static final List<LogPosition> OWN =
            List.of(holds(1, 5, 8), holds(1, 4, 15), isIncomplete(1, 5, 11), hasNoLog(1));

    /** The state and the answers of one election. */
    record Case(LogPosition own, List<Answer> answers, OptionalInt sufficient) {

        int nodes() {
            return answers.size() + 1;
        }

        Decision decide() {
            VoteTally tally = new VoteTally(
                    new Voters(member(1), members(nodes()), true, false, false, sufficient),
                    identity(own, 2, nodes(), EPOCH),
                    own,
                    EPOCH);
            for (int i = 0; i < answers.size(); i++) {
                if (answers.get(i) != Answer.NONE) {
                    tally.granted(member(i + 2), answers.get(i).position.apply(i + 2));
                }
            }
            tally.late();
            return tally.decide(NEW_LOG);
        }

        /**
         * The nodes that are sure to hold every entry that they ever acknowledged, including the candidate if it is
         * one.
         */
        List<LogPosition> complete() {
            List<LogPosition> complete = new ArrayList<>(own.isComplete() ? List.of(own) : List.of());
            for (int i = 0; i < answers.size(); i++) {
                Answer answer = answers.get(i);
                if (answer != Answer.NONE && answer != Answer.INCOMPLETE && answer != Answer.FOREIGN) {
                    complete.add(answer.position.apply(i + 2));
                }
            }
            return complete;
        }

        Case with(OptionalInt other) {
            return new Case(own, answers, other);
        }

        Case without(Answer counted) {
            return new Case(
                    own,
                    answers.stream()
                            .map(one -> one == counted ? Answer.NONE : one)
                            .toList(),
                    sufficient);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldContinueALogOnlyWithMembersOfEveryMajority(int nodes) {
        eachWin(nodes, (one, win) -> {
            if (win.risk().isEmpty()
                    && win.electionResult().currentEpoch().logId().equals(LOG)) {
                assertThat(one.complete().size()).isGreaterThanOrEqualTo(enough(nodes, win.isComplete()));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldContinueTheMostUpToDateCompleteLog(int nodes) {
        eachWin(nodes, (one, win) -> {
            if (win.risk().isEmpty()
                    && win.electionResult().currentEpoch().logId().equals(LOG)) {
                assertThat(one.complete())
                        .contains(win.position())
                        .noneMatch(complete -> complete.isFurtherThan(win.position()));
                assertThat(win.source().isEmpty()).isEqualTo(win.position().equals(one.own()));
            }
        });
    }

    /** Any older epoch also has a majority of complete members, so one of them must follow the new epoch first. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldNeedSoManyFollowersThatNoOlderEpochHasAMajority(int nodes) {
        eachWin(nodes, (one, win) -> {
            if (win.risk().isEmpty()) {
                int following = win.electionResult().followersNeeded() + (win.isComplete() ? 1 : 0);
                assertThat(following).isGreaterThanOrEqualTo(enough(nodes, win.isComplete()));
            }
        });
    }

    /**
     * An incomplete candidate is in no majority of complete members; so with an even number of members, one less
     * overlaps with each.
     */
    private static int enough(int nodes, boolean isComplete) {
        return isComplete ? Quorum.majority(nodes) : nodes - Quorum.majority(nodes) + 1;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldIgnoreTheVotesOfIncompleteMembers(int nodes) {
        each(nodes, one -> {
            Case without = one.without(Answer.INCOMPLETE);
            if (one.sufficient().isEmpty() && one.own().currentEpoch().isPresent()) {
                assertThat(one.decide().getClass()).isEqualTo(without.decide().getClass());
                if (one.decide() instanceof Win win) {
                    assertThat(win).isEqualTo(without.decide());
                }
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldCreateALogOnlyIfNoMemberHasOne(int nodes) {
        eachWin(nodes, (one, win) -> {
            if (win.electionResult().currentEpoch().logId().equals(NEW_LOG)) {
                assertThat(one.own().currentEpoch()).isEmpty();
                assertThat(one.answers()).allMatch(answer -> answer == Answer.NO_LOG || answer == Answer.NONE);
                assertThat(win.risk().isPresent()).isEqualTo(one.answers().contains(Answer.NONE));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void shouldReportARiskIfItWouldWaitWithoutTheOperator(int nodes) {
        eachWin(
                nodes,
                (one, win) -> assertThat(win.risk().isPresent())
                        .isEqualTo(one.with(OptionalInt.empty()).decide() instanceof Wait));
    }

    private static void eachWin(int nodes, BiConsumer<Case, Win> check) {
        each(nodes, one -> {
            if (one.decide() instanceof Win win) {
                check.accept(one, win);
            }
        });
    }

    private static void each(int nodes, Consumer<Case> check) {
        int wins = 0;
        for (LogPosition own : OWN) {
            for (List<Answer> answers : combinations(nodes - 1)) {
                for (int sufficient = -1; sufficient < nodes; sufficient++) {
                    Case one =
                            new Case(own, answers, sufficient < 0 ? OptionalInt.empty() : OptionalInt.of(sufficient));
                    wins += one.decide() instanceof Win ? 1 : 0;
                    try {
                        check.accept(one);
                    } catch (AssertionError e) {
                        throw new AssertionError(one + ": " + e.getMessage(), e);
                    }
                }
            }
        }
        assertThat(wins).as("cases in which it wins").isGreaterThan(100);
    }

    private static List<List<Answer>> combinations(int others) {
        List<List<Answer>> all = List.of(List.of());
        for (int i = 0; i < others; i++) {
            all = all.stream()
                    .flatMap(some -> Stream.of(Answer.values())
                            .map(next -> Stream.concat(some.stream(), Stream.of(next))
                                    .toList()))
                    .toList();
        }
        return all;
    }
}
