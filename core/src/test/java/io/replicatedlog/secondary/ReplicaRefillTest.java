package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.runtime.LogLines;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node counts towards majorities only while it is complete. An incomplete node is refilled: its storage is new to the
 * members, or an old copy, which only the primary can detect.
 */
class ReplicaRefillTest extends ReplicaFixture {

    private final LogLines warnings = new LogLines(Refill.class);

    @AfterEach
    void closeWarnings() {
        warnings.close();
    }

    @Test
    void shouldBeCompleteInALogThatItWasAMemberOfFromItsStart() {
        assertThat(replica.position().isComplete()).isFalse();

        givenACompleteNodeWithTwoEntries();

        assertThat(identity.load().members()).contains(MEMBERS);
    }

    @Test
    void shouldStayCompleteUnlessItHasAcknowledgedMoreThanItHas() {
        givenACompleteNodeWithTwoEntries();

        receive(batch(FIRST, 1, 2, "").acknowledged(1));
        receive(batch(FIRST, 1, 2, "c").acknowledged(2));
        receive(batch(FIRST, 1, 2, "c").acknowledged(2));
        receive(batch(SECOND, 1, 3, "").start(3).end(5));

        assertThat(replica.position().isComplete()).isTrue();
    }

    /** A storage that the members do not list may belong to a member that has lost its entries and its vote. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeCompleteOnceItIsRefilledAndMembersHaveConfirmed(boolean isOldCopy) {
        if (isOldCopy) {
            givenACompleteNodeWithTwoEntries();
        } else {
            receive(batch(FIRST, 0, 0, "ab").end(5).members(members(new UUID(7, 7))));
        }
        Acknowledgement first = receive(batch(FIRST, 1, 2, "").end(5).acknowledged(isOldCopy ? 4 : 2));
        assertThat(first.end()).isEqualTo(2);
        assertThat(first.refill()).isPositive();
        assertThat(identity.load().isComplete()).isFalse();

        assertThat(receive(batch(FIRST, 1, 2, "cd").end(9).confirmed(first.refill())))
                .as("e is missing")
                .isEqualTo(new Acknowledgement(NODE, 4, first.refill()));
        assertThat(receive(batch(FIRST, 1, 4, "e").end(9)).isComplete())
                .as("a member may have voted in a higher epoch")
                .isFalse();
        assertThat(receive(batch(FIRST, 1, 5, "").end(9).confirmed(first.refill()))
                        .isComplete())
                .isTrue();

        assertThat(identity.load().isComplete()).isTrue();
    }

    /** The old copy is from before the start of this epoch. */
    @Test
    void shouldBeRefilledIfItHasForgottenAnEpochInWhichItAcknowledged() {
        givenACompleteNodeWithTwoEntries();

        long refill = receive(batch(SECOND, 1, 2, "").start(2).acknowledged(2)).refill();

        assertConfirmedOnlyBy(refill, 0, SECOND);
    }

    @Test
    void shouldStartAnotherRefillAfterAnotherWriterHasChangedTheLog() {
        long first = receive(batch(FIRST, 0, 0, "ab")).refill();
        replica.exclusively(() -> {});

        assertConfirmedOnlyBy(receive(batch(FIRST, 1, 2, "")).refill(), first, FIRST);
    }

    /** The confirming majority makes other epochs impossible, but only lower ones than this. */
    @Test
    void shouldStartAnotherRefillInTheNextEpoch() {
        long first = receive(batch(FIRST, 0, 0, "ab")).refill();

        assertConfirmedOnlyBy(receive(batch(SECOND, 1, 2, "").start(2)).refill(), first, SECOND);
    }

    @Test
    void shouldStartAnotherRefillAfterAnotherLoss() {
        givenACompleteNodeWithTwoEntries();
        long first = receive(batch(FIRST, 1, 2, "").end(3).acknowledged(3)).refill();
        long second = receive(batch(FIRST, 1, 2, "").end(4).acknowledged(4)).refill();

        receive(batch(FIRST, 1, 2, "c").end(4).confirmed(second));
        assertThat(replica.position().isComplete()).as("d is missing").isFalse();
        receive(batch(FIRST, 1, 3, "d"));

        assertThat(receive(batch(FIRST, 1, 4, "").confirmed(first)).isComplete())
                .isFalse();
        assertThat(receive(batch(FIRST, 1, 4, "").confirmed(second)).isComplete())
                .isTrue();
    }

    /** The node has acknowledged no entry of the new log. */
    @Test
    void shouldBeCompleteAfterAResetToANewLogButNotInAnUnknownOne() {
        receive(batch(FIRST, 0, 0, "a"));

        replica.reset(new Epoch(OTHER_LOG, 2));
        assertThat(replica.position().isComplete()).isTrue();

        receive(batch(THIRD, 0, 0, ""));
        assertThat(replica.position().isComplete()).isFalse();
    }

    @Test
    void shouldBeANewStorageAfterAResetWithoutALog() {
        givenACompleteNodeWithTwoEntries();

        replica.reset();

        assertThat(replica.position().isComplete()).isFalse();
        assertThat(replica.position().node()).isNotEqualTo(NODE);
        assertThat(receive(batch(FIRST, 0, 0, "").members(MEMBERS)).isComplete())
                .as("the members list the storage before the reset")
                .isFalse();
    }

    private void givenACompleteNodeWithTwoEntries() {
        assertThat(receive(batch(FIRST, 0, 0, "ab").members(MEMBERS)).isComplete())
                .isTrue();
        assertThat(replica.position().isComplete()).isTrue();
    }

    /** @param other another refill, which must not count */
    private void assertConfirmedOnlyBy(long refill, long other, Epoch epoch) {
        assertThat(refill).isPositive().isNotEqualTo(other);
        assertThat(receive(batch(epoch, 1, 2, "").start(2).confirmed(other)).isComplete())
                .isFalse();
        assertThat(receive(batch(epoch, 1, 2, "").start(2).confirmed(refill)).isComplete())
                .isTrue();
    }
}
