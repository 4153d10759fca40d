package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.nodeId;
import static io.replicatedlog.primary.SampleNodes.secondaries;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.protocol.Acknowledgement;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Confirmation of refills among five nodes: this one and four secondaries, of which the first is refilled. */
class AckRoundsTest {

    private static final long REFILL = 77;

    private final AckRounds rounds = new AckRounds();

    @BeforeEach
    void start() {
        rounds.start(secondaries(4), false);
    }

    @Test
    void shouldConfirmARefillOnceAMajorityHasAnsweredLaterCalls() {
        refilled(1, REFILL);
        assertThat(confirmed(1)).isZero();

        complete(2, rounds.current());
        complete(2, rounds.current());
        assertThat(confirmed(1)).as("one secondary counts once").isZero();
        complete(3, rounds.current());

        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    /** An epoch that the member has forgotten may have started between that call and its refill. */
    @Test
    void shouldNotCountAnswersToCallsSentBeforeTheRefill() {
        long before = rounds.current();
        complete(4, before);
        refilled(1, REFILL);

        complete(2, before);
        complete(3, before);
        assertThat(confirmed(1)).isZero();

        complete(2, rounds.current());
        complete(3, rounds.current());
        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    @Test
    void shouldIgnoreALateAnswerOfAnEarlierRound() {
        long before = rounds.current();
        confirmRefillOfTheFirst();

        complete(2, before);

        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    @Test
    void shouldNotCountAMemberThatIsRefilledItself() {
        confirmRefillOfTheFirst();

        refilled(3, 5);
        assertThat(confirmed(1)).as("its answer from before its refill").isZero();
        refilled(4, 6);

        assertThat(confirmed(1)).isZero();
        assertThat(confirmed(3)).isZero();
        assertThat(confirmed(4)).isZero();
    }

    @Test
    void shouldCountAMemberAgainOnceItsOwnRefillHasEnded() {
        refilled(1, REFILL);
        refilled(2, 5);
        complete(3, rounds.current());
        assertThat(confirmed(1)).isZero();

        complete(2, rounds.current());

        assertThat(confirmed(1)).isEqualTo(REFILL);
        assertThat(confirmed(2)).as("its refill has ended").isZero();
    }

    @Test
    void shouldConfirmEachRefillSeparately() {
        confirmRefillOfTheFirst();

        refilled(1, REFILL + 1);
        assertThat(confirmed(1)).isZero();

        complete(2, rounds.current());
        complete(3, rounds.current());
        assertThat(confirmed(1)).isEqualTo(REFILL + 1);
    }

    @Test
    void shouldStartOneRoundForEachRefill() {
        confirmRefillOfTheFirst();
        long round = rounds.current();

        refilled(1, REFILL);

        assertThat(rounds.current()).isEqualTo(round);
        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    @Test
    void shouldForgetAMemberThatNoLongerFollows() {
        confirmRefillOfTheFirst();

        rounds.forget(secondary(3));
        assertThat(confirmed(1)).isZero();
        complete(3, rounds.current());
        assertThat(confirmed(1)).isEqualTo(REFILL);

        rounds.forget(secondary(1));
        assertThat(confirmed(1)).isZero();
    }

    @Test
    void shouldConfirmAtOnceIfNoOtherEpochIsPossible() {
        assertThat(rounds.confirmedRefill(secondary(1), true)).as("no refill").isZero();

        refilled(1, REFILL);

        assertThat(rounds.confirmedRefill(secondary(1), true)).isEqualTo(REFILL);
        assertThat(confirmed(1)).as("where another epoch is possible").isZero();
    }

    @Test
    void shouldForgetAnswersOfTheLastEpoch() {
        confirmRefillOfTheFirst();

        rounds.start(secondaries(4), false);

        assertThat(confirmed(1)).isZero();
        refilled(1, REFILL);
        assertThat(confirmed(1)).as("answers of the last epoch").isZero();
    }

    @Test
    void shouldConfirmARefillWithoutOtherAnswersInAClusterOfTwo() {
        rounds.start(secondaries(1), false);

        refilled(1, REFILL);

        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    @Test
    void shouldConfirmARefillByAFullMajorityAfterAMembershipChange() {
        rounds.start(secondaries(3), true);
        refilled(1, REFILL);
        complete(2, rounds.current());
        assertThat(confirmed(1)).as("two of four").isZero();
        complete(3, rounds.current());
        assertThat(confirmed(1)).isEqualTo(REFILL);

        rounds.start(secondaries(3), false);
        refilled(1, REFILL);
        complete(2, rounds.current());
        assertThat(confirmed(1)).as("no majority is left without them").isEqualTo(REFILL);
        rounds.change(secondaries(3));
        assertThat(confirmed(1)).isZero();
    }

    @Test
    void shouldCountOnlyMembers() {
        rounds.start(secondaries(2), true);
        long round = rounds.current();
        complete(3, round);
        assertThat(rounds.confirmed()).isNegative();
        rounds.change(secondaries(3));
        complete(1, rounds.current());
        assertThat(rounds.confirmed()).isEqualTo(round);
    }

    @Test
    void shouldReturnTheLatestRoundThatAMajorityHasAnswered() {
        assertThat(rounds.confirmed()).as("no member has answered").isNegative();
        complete(1, 1);
        assertThat(rounds.confirmed()).as("two of five").isNegative();
        complete(2, 3);
        assertThat(rounds.confirmed()).isEqualTo(1);
        complete(3, 2);
        assertThat(rounds.confirmed()).isEqualTo(2);

        rounds.forget(secondary(2));
        assertThat(rounds.confirmed()).isEqualTo(1);
        refilled(1, REFILL);
        assertThat(rounds.confirmed()).isNegative();
    }

    /** A refill would need one answer less, because the refilled member does not confirm it. */
    @Test
    void shouldNeedMoreThanHalfOfAnEvenNumber() {
        rounds.start(secondaries(3), false);
        complete(1, 1);
        assertThat(rounds.confirmed()).isNegative();
        complete(2, 1);
        assertThat(rounds.confirmed()).isEqualTo(1);
    }

    @Test
    void shouldConfirmEveryRoundOfASinglePrimary() {
        rounds.start(secondaries(0), false);

        assertThat(rounds.confirmed()).isGreaterThan(rounds.current());
    }

    private void confirmRefillOfTheFirst() {
        refilled(1, REFILL);
        complete(2, rounds.current());
        complete(3, rounds.current());
        assertThat(confirmed(1)).isEqualTo(REFILL);
    }

    private void complete(int number, long round) {
        rounds.answered(secondary(number), round, new Acknowledgement(nodeId(number), 0, 0));
    }

    private void refilled(int number, long refill) {
        rounds.answered(secondary(number), rounds.current(), new Acknowledgement(nodeId(number), 0, refill));
    }

    private long confirmed(int number) {
        return rounds.confirmedRefill(secondary(number), false);
    }
}
