package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The callers that a replica refuses, and the entries that no caller may change. */
class ReplicaRefusalTest extends ReplicaFixture {

    @Test
    void shouldRefuseAnotherLogUnlessItIsEmpty() {
        receive(batch(FIRST, 1, 3, "x").committed(40));
        Epoch other = new Epoch(OTHER_LOG, 1);

        receive(batch(other, 0, 0, "abcd").committed(2));

        assertThat(replica.status().currentEpoch()).contains(other);
        assertThat(content()).as("without the buffered entry").isEqualTo("abcd");
        assertThat(replica.status().committed()).isEqualTo(2);
        refused(Reason.FOREIGN_LOG, () -> replica.committed(LOG_ID, 0, 0, 100));
        for (long number : new long[] {1, 2, 99}) {
            Epoch epoch = new Epoch(LOG_ID, number);
            refused(Reason.FOREIGN_LOG, () -> receive(batch(epoch, 0, 0, "x")));
            refused(Reason.FOREIGN_LOG, () -> receive(batch(epoch, 1, 4, "x")));
            refused(Reason.FOREIGN_LOG, () -> receive(batch(epoch, 0, 0, "")));
            refused(Reason.FOREIGN_LOG, () -> replica.receive(Optional.of(epoch), entries(4, 1, "x")));
        }
    }

    @Test
    void shouldRefuseEveryPrimaryWhileItsEntriesAreOfAnUnknownLog() {
        replica.receive(Optional.empty(), entries(0, 0, "a"));

        refused(Reason.FOREIGN_LOG, () -> receive(batch(FIRST, 0, 0, "x")));
    }

    @Test
    void shouldFenceALowerEpochEvenWithAnEmptyLog() {
        replica.reset(new Epoch(OTHER_LOG, 2));
        refused(Reason.FENCED, () -> receive(batch(FIRST, 0, 0, "x")));

        receive(batch(new Epoch(OTHER_LOG, 2), 0, 0, "a"));

        Epoch lower = new Epoch(OTHER_LOG, 1);
        refused(Reason.FENCED, () -> receive(batch(lower, 1, 1, "x")));
        refused(Reason.FENCED, () -> receive(batch(lower, 0, 0, "")));
        refused(Reason.FENCED, () -> replica.receive(Optional.of(lower), entries(1, 1, "x")));
    }

    @Test
    void shouldFollowAHigherEpochAndDropTheBufferOfTheLower() {
        receive(batch(FIRST, 0, 0, "a"));
        receive(batch(FIRST, 1, 2, "x"));

        receive(batch(SECOND, 1, 1, "b").by(ONE, CANDIDATE));

        assertThat(replica.status().currentEpoch()).contains(SECOND);
        assertThat(replica.status().primary()).contains(CANDIDATE);
        assertThat(replica.status().buffered()).isZero();
        assertThat(content()).isEqualTo("ab");
    }

    @Test
    void shouldFollowOnlyOnePrimaryInAnEpoch() {
        receive(batch(FIRST, 0, 0, "a"));

        refused(Reason.FENCED, () -> receive(batch(FIRST, 1, 1, "").by(TWO, CANDIDATE)));
    }

    /** One of the two nodes runs on a copy of the other's data directory. */
    @Test
    void shouldRefuseACallerWithItsOwnNodeId() {
        assertThat(refused(Reason.LED, () -> receive(batch(FIRST, 0, 0, "a").by(NODE, CANDIDATE))))
                .hasMessageContaining(CANDIDATE + " has this node's own id, " + NODE);
    }

    @Test
    void shouldRefuseACallerThatIsNoMember() {
        receive(batch(FIRST, 0, 0, "a").members(MEMBERS));
        URI stranger = URI.create("http://stranger:8080");

        assertThat(refused(
                        Reason.NOT_A_MEMBER,
                        () -> receive(batch(SECOND, 1, 1, "").by(TWO, stranger))))
                .hasMessageStartingWith(stranger + " is not among the members of log " + LOG_ID);
        receive(batch(SECOND, 1, 1, "").start(1).by(TWO, CANDIDATE));
    }

    /** {@code curl} and clients of the existing system send entries without a node id. */
    @Test
    void shouldRefuseEntriesWithoutANodeIdOnlyWhileItIsThePrimary() {
        identity.update(before -> before.voted(new Vote(2, NODE)).leading(SECOND, PRIMARY, MEMBERS));
        refused(Reason.LED, () -> replica.receive(Optional.empty(), entries(0, 1, "a")));
        refused(Reason.LED, () -> replica.receive(Optional.of(SECOND), entries(0, 2, "a")));
        refused(Reason.FENCED, () -> replica.receive(Optional.of(FIRST), entries(0, 1, "a")));

        receive(batch(THIRD, 0, 0, "a"));
        replica.receive(Optional.empty(), entries(1, 3, "b"));

        assertThat(content()).isEqualTo("ab");
    }

    /** The log has the entry a of epoch 1 and the entry b of epoch 2. */
    @ParameterizedTest
    @CsvSource({"2, 1, 1, 1", "2, 0, 0, 0", "1, 2, 1, 1", "9, 2, 2, 2"})
    void shouldSayWhereToContinueIfThePreviousEntryDiffers(long first, long previousEpoch, long end, long epoch) {
        receive(batch(FIRST, 0, 0, "a"));
        receive(batch(SECOND, 1, 1, "b"));

        mismatch(end, epoch, () -> receive(batch(THIRD, previousEpoch, first, "")));
        mismatch(end, epoch, () -> receive(batch(THIRD, previousEpoch, first, "x")));
        mismatch(end, epoch, () -> replica.read(first, previousEpoch, 100));
        mismatch(end, epoch, () -> replica.committed(LOG_ID, first, previousEpoch, 100));
    }

    /** The log has the entries abc of epoch 2, of which one is committed, and a buffered one. */
    @ParameterizedTest
    @MethodSource
    void shouldNotTruncateEntriesOfThisEpochOrCommittedOnes(SampleBatch batch) {
        receive(batch(SECOND, 0, 0, "abc").committed(1));
        receive(batch(SECOND, 2, 5, "f"));

        refused(Reason.DIVERGED, () -> receive(batch));
    }

    static Stream<SampleBatch> shouldNotTruncateEntriesOfThisEpochOrCommittedOnes() {
        return Stream.of(
                batch(SECOND, 0, 0, "aB"),
                batch(SECOND, 0, 0, "abCd"),
                batch(SECOND, 2, letters(1, 1, "b")),
                batch(THIRD, 2, letters(1, 2, "Bc")).by(TWO, CANDIDATE).committed(3),
                batch(THIRD, 0, 0, "A"),
                batch(THIRD, 0, 0, ""));
    }

    @Test
    void shouldDropABufferedEntryOfAnEarlierEpochThanTheOneBefore() {
        receive(batch(SECOND, 0, 0, "a"));
        replica.receive(Optional.empty(), entries(2, 1, "x"));

        receive(batch(SECOND, 2, 1, "b"));

        assertThat(content()).isEqualTo("ab");
        assertThat(replica.status().buffered()).isZero();
    }
}
