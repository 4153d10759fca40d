package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Entry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The allowed and the forbidden changes of a candidate's log while it copies another one. */
class ReplicaCandidateTest extends ReplicaFixture {

    private static final long EPOCH = 5;

    /** The node has four entries, one of them committed, and has voted for itself. */
    @BeforeEach
    void voteForItself() {
        receive(batch(FIRST, 0, 0, "abcd").committed(1));
        identity.update(before -> before.voted(new Vote(EPOCH, NODE)));
    }

    /** The entries after equal records may match as well: only a difference truncates the log. */
    @Test
    void shouldAppendMissingEntriesAndKeepEqualOnes() {
        assertThat(replica.adopt(EPOCH, letters(1, 1, "bc"))).isEqualTo(3);
        assertThat(content()).isEqualTo("abcd");

        assertThat(replica.adopt(EPOCH, letters(4, 1, "ef"))).isEqualTo(6);
        assertThat(content()).isEqualTo("abcdef");
    }

    @Test
    void shouldTruncateFromTheFirstDifference() {
        List<Entry> differing = List.of(
                new Entry(1, 1, 1_001, "", "b"), new Entry(2, 3, 1_002, "", "C"), new Entry(3, 3, 1_003, "", "D"));

        assertThat(replica.adopt(EPOCH, records(differing))).isEqualTo(4);

        assertThat(content()).isEqualTo("abCD");
        assertThat(list(log)).extracting(Entry::epoch).containsExactly(1L, 1L, 3L, 3L);
    }

    @Test
    void shouldTruncateToTheEndOfTheOtherLogButNoCommittedEntry() {
        replica.truncate(EPOCH, 2);
        replica.truncate(EPOCH, 2);
        assertThat(content()).isEqualTo("ab");

        for (Runnable change : List.<Runnable>of(
                () -> replica.adopt(EPOCH, letters(0, 2, "A")),
                () -> replica.truncate(EPOCH, 0),
                () -> replica.resetTo(EPOCH, 1, 2))) {
            assertThat(unchanged(IllegalStateException.class, change::run))
                    .hasMessageContaining("Everything below offset 1 is committed");
        }

        replica.truncate(EPOCH, 1);
        assertThat(content()).isEqualTo("a");
    }

    @Test
    void shouldTruncateOnlyAnIncompleteAppend() {
        replica.truncateIncompleteAppend(EPOCH);
        assertThat(content()).isEqualTo("abcd");

        replica.adopt(EPOCH, records(together(4, 1, "e", "f", "g").subList(0, 2)));
        replica.truncateIncompleteAppend(EPOCH);

        assertThat(content()).isEqualTo("abcd");
    }

    /**
     * The entries after it were lost, and so the append is incomplete: an operator may have decided to continue with
     * this log.
     */
    @Test
    void shouldTruncateTheRestOfACommittedAppendThatWasLost() {
        Epoch next = new Epoch(LOG_ID, EPOCH + 1);
        receive(batch(next, 1, records(together(4, EPOCH + 1, "e", "f", "g")))
                .start(4)
                .committed(7));
        assertThat(replica.status().committed()).isEqualTo(7);
        identity.update(before -> before.voted(new Vote(EPOCH + 2, NODE)));
        log.truncate(6);

        replica.truncateIncompleteAppend(EPOCH + 2);

        assertThat(content()).isEqualTo("abcd");
    }

    @Test
    void shouldChangeItsLogOnlyInTheEpochOfItsElection() {
        assertGivenUp(EPOCH - 1);
        assertGivenUp(EPOCH + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldChangeNothingAfterAVoteOrABatchOfAHigherEpoch(boolean isVote) {
        if (isVote) {
            replica.vote(request(EPOCH + 1, ONE));
        } else {
            receive(batch(new Epoch(LOG_ID, EPOCH + 1), 1, 4, "").start(4));
        }

        assertGivenUp(EPOCH);
        assertGivenUp(EPOCH + 1);
    }

    /** Otherwise it would acknowledge entries from a third node without comparing them with the primary's. */
    @Test
    void shouldCompareAdoptedEntriesWithTheNextPrimary() {
        replica.adopt(EPOCH, letters(4, 1, "e"));

        assertThat(receive(batch(new Epoch(LOG_ID, EPOCH + 1), 1, 2, "").start(9))
                        .end())
                .isEqualTo(2);
    }

    private void assertGivenUp(long epoch) {
        for (Runnable change : List.<Runnable>of(
                () -> replica.adopt(epoch, letters(4, 1, "e")),
                () -> replica.truncate(epoch, 2),
                () -> replica.resetTo(epoch, 9, 1),
                () -> replica.truncateIncompleteAppend(epoch))) {
            assertThat(unchanged(IllegalStateException.class, change::run)).hasMessageContaining("was given up");
        }
    }
}
