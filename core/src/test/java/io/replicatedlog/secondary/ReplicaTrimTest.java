package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A replica whose primary has trimmed its log. */
class ReplicaTrimTest extends ReplicaFixture {

    @Test
    void shouldTrimToThePrimarysStartOnceItHasAllEntriesUpToThere() {
        receive(batch(FIRST, 0, 0, "ab").committed(2));

        mismatch(2, 1, () -> receive(batch(FIRST, 1, 4, "e").committed(4).logStart(3)));
        assertThat(log.start()).isZero();

        receive(batch(FIRST, 1, 2, "cd").committed(4));
        assertThat(receive(batch(FIRST, 1, 4, "").committed(4).logStart(3)).end())
                .isEqualTo(4);
        assertThat(log.start()).isEqualTo(3);
        assertThat(content()).isEqualTo("d");
    }

    @Test
    void shouldCommitNoPartOfAnAppendInWhichThePrimarysLogStarts() {
        receive(batch(FIRST, 0, 0, "a"));
        receive(new SampleBatch(FIRST, 1, SampleRecords.records(SampleRecords.together(1, 1, "b", "c", "d"))));

        receive(batch(SECOND, 1, 4, "").start(4).logStart(2).committed(2));
        assertThat(replica.status().committed()).isOne();

        receive(batch(SECOND, 1, 4, "").start(4).logStart(2).committed(4));
        assertThat(replica.status().committed()).isEqualTo(4);
        assertThat(log.start()).isEqualTo(2);
    }

    @Test
    void shouldRestartAtThePrimarysStartIfItsLogEndsBefore() {
        receive(batch(FIRST, 0, 0, "ab").members(MEMBERS));

        assertThat(receive(batch(FIRST, 1, 5, "f").committed(6).logStart(5)).end())
                .isEqualTo(6);

        assertThat(log.start()).isEqualTo(5);
        assertThat(content()).isEqualTo("f");
        assertThat(replica.status().committed()).isEqualTo(6);
        assertThat(identity.load().isComplete()).isTrue();
        assertThat(receive(batch(FIRST, 1, 6, "g")).end()).isEqualTo(7);
    }

    /** After a crash in between, a shorter log with the old start would lack entries that the node has acknowledged. */
    @Test
    void shouldKeepItsEntriesUntilTheNewStartIsStored() {
        receive(batch(FIRST, 0, 0, "ab").members(MEMBERS));
        Log storage = hooks.target();
        Set<String> ranges = new LinkedHashSet<>();
        hooks.everywhere(() -> ranges.add(storage.start() + " to " + storage.end()));

        receive(batch(FIRST, 1, 5, "").logStart(5));

        assertThat(ranges).containsExactly("0 to 2", "5 to 5");
    }

    @Test
    void shouldRestartThereWithoutAnyRecords() {
        assertThat(receive(batch(FIRST, 1, 5, "").logStart(5)).end()).isEqualTo(5);

        assertThat(log.start()).isEqualTo(5);
        assertThat(log.epochBefore(5)).isEqualTo(1);
        assertThat(replica.position().committed()).isEqualTo(5);
    }

    @Test
    void shouldRestartThereIfTheEntryBeforeDiffersUnlessThatIsCommitted() {
        receive(batch(FIRST, 0, 0, "abcdef").committed(1));

        assertThat(receive(batch(SECOND, 2, 4, "E").start(1).logStart(4)).end()).isEqualTo(5);

        assertThat(log.start()).isEqualTo(4);
        assertThat(content()).isEqualTo("E");
        receive(batch(SECOND, 2, 5, "FG").start(1).committed(7));
        refused(Reason.DIVERGED, () -> receive(batch(THIRD, 3, 6, "X").start(1).logStart(6)));
    }

    @Test
    void shouldSkipTrimmedEntriesThatArriveAgain() {
        receiveThreeEntriesAndTrimTwo();

        assertThat(receive(batch(FIRST, 0, 0, "a")).end()).isEqualTo(3);
        assertThat(receive(batch(FIRST, 0, 0, "abcd")).end()).isEqualTo(4);

        assertThat(content()).isEqualTo("cd");
    }

    @Test
    void shouldRefuseAPrimaryWhoseLogDiffersBelowTheStart() {
        receiveThreeEntriesAndTrimTwo();

        refused(Reason.DIVERGED, () -> receive(batch(SECOND, 1, 1, "").start(1)));
        refused(Reason.DIVERGED, () -> receive(batch(SECOND, 1, 1, "BC").start(1)));
        refused(Reason.DIVERGED, () -> receive(batch(SECOND, 2, 2, "").start(1)));
    }

    @Test
    void shouldSendItsStartToAReaderOfTrimmedEntries() {
        receiveThreeEntriesAndTrimTwo();

        mismatch(2, 1, () -> replica.read(0, 0, 100));
        mismatch(2, 1, () -> replica.read(1, 1, 100));
        mismatch(2, 1, () -> replica.committed(LOG_ID, 1, 1, 100));
        assertThat(replica.read(2, 1, 100).end()).isEqualTo(3);
    }

    private void receiveThreeEntriesAndTrimTwo() {
        receive(batch(FIRST, 0, 0, "abc").committed(3));
        assertThat(receive(batch(FIRST, 1, 3, "").committed(3).logStart(2)).end())
                .isEqualTo(3);
        assertThat(log.start()).isEqualTo(2);
    }
}
