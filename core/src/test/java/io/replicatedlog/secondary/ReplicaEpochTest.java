package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica with three entries of the first epoch, one of them committed, which compares them with the log of a later primary. */
class ReplicaEpochTest extends ReplicaFixture {

    @BeforeEach
    void receiveThreeEntries() {
        receive(batch(FIRST, 0, 0, "abc").committed(1));
    }

    @ParameterizedTest
    @MethodSource
    void shouldTruncateOnlyEntriesThatThePrimaryLacks(SampleBatch batch, long acknowledged, String left) {
        assertThat(receive(batch).end()).isEqualTo(acknowledged);

        assertThat(content()).isEqualTo(left);
    }

    static Stream<Arguments> shouldTruncateOnlyEntriesThatThePrimaryLacks() {
        List<Entry> conflicting = List.of(new Entry(1, 1, 1_001, "", "b"), new Entry(2, 2, 0, "", "C"));
        return Stream.of(
                // An entry of an earlier epoch after the start of the present one.
                Arguments.of(batch(SECOND, 1, 2, "").start(2), 2, "ab"),
                Arguments.of(batch(SECOND, 0, letters(0, 1, "ab")).start(2), 2, "ab"),
                Arguments.of(batch(SECOND, 1, 1, "").start(1).end(3), 1, "a"),
                Arguments.of(
                        batch(SECOND, 1, SampleRecords.records(conflicting)).start(2), 3, "abC"),
                // Entries before the start of the epoch that have not been compared yet.
                Arguments.of(batch(SECOND, 1, 1, "").start(3), 1, "abc"),
                Arguments.of(batch(SECOND, 1, letters(1, 1, "b")).start(3), 2, "abc"),
                // A late call of the same epoch.
                Arguments.of(batch(FIRST, 1, 1, ""), 3, "abc"),
                Arguments.of(batch(FIRST, 0, 0, "a"), 3, "abc"));
    }

    @Test
    void shouldMatchAnEpochOnceItHasAllEntriesBeforeTheStart() {
        assertThat(replica.position().matched()).isEqualTo(1);

        receive(batch(SECOND, 1, 1, "").start(4));
        assertThat(replica.position().matched()).as("compared up to b").isEqualTo(1);
        receive(batch(SECOND, 1, letters(1, 1, "bc")).start(4));
        assertThat(replica.position().matched()).as("d is missing").isEqualTo(1);
        receive(batch(SECOND, 1, letters(3, 1, "d")).start(4));

        assertThat(identity.load().matched()).isEqualTo(2);
    }

    /** Otherwise stale entries would make its log look longer than that of a node that has acknowledged. */
    @Test
    void shouldTruncateStaleEntriesBeforeItMatchesAnEpoch() {
        hooks.beforeForce(() -> {
            assertThat(content()).isEqualTo("a");
            assertThat(identity.load().matched()).isEqualTo(1);
        });

        receive(batch(SECOND, 1, 1, "").start(1));

        assertThat(replica.position().matched()).isEqualTo(2);
        assertThat(replica.position().end()).isEqualTo(1);
    }

    /** The next primary knows a log without the batch, and must find out itself whether its entries exist. */
    @Test
    void shouldNotAcknowledgeABatchIfItFollowsAHigherEpochMeanwhile() {
        hooks.beforeForce(() -> receive(batch(THIRD, 1, 3, "D").start(5).by(ONE, CANDIDATE)));

        ReplicationRefusedException refused = catchThrowableOfType(
                ReplicationRefusedException.class,
                () -> receive(batch(SECOND, 1, 3, "d").start(3)));

        assertThat(refused.reason()).isEqualTo(Reason.FENCED);
        assertThat(refused.currentEpoch()).contains(THIRD);
        assertThat(content()).isEqualTo("abcD");
        assertThat(identity.load().matched()).isEqualTo(1);
    }

    @Test
    void shouldForgetTheMatchedEpochOfAnotherLog() {
        replica.reset(new Epoch(OTHER_LOG, 2));
        assertThat(replica.position().matched()).isZero();

        receive(batch(new Epoch(OTHER_LOG, 2), 0, 0, ""));
        assertThat(replica.position().matched()).isEqualTo(2);
        receive(batch(THIRD, 0, 0, "").start(5));

        assertThat(replica.position().matched()).isZero();
    }

    /** Otherwise a paused primary of a lost history would go on, and this node would report a divergence beside a working primary. */
    @Test
    void shouldFenceAnEarlierEpochWithOtherCommittedEntriesWhileItHasAPrimary() {
        start(new InMemoryLog(Long.MAX_VALUE), IdentityStore.inMemory(NODE), LARGE_BUFFER);
        receive(batch(SECOND, 0, 0, "ab").committed(2));

        refused(Reason.FENCED, () -> receive(batch(FIRST, 1, 2, "c").committed(2)));
    }
}
