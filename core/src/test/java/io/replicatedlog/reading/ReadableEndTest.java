package io.replicatedlog.reading;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadableEndTest {

    private final Log log = new InMemoryLog(Long.MAX_VALUE);
    private final CommittedOffset committed = new CommittedOffset(0);
    private final ReadableEnd readable = new ReadableEnd(log, committed);

    /** The log has two entries, and two of the three entries of an append. */
    @BeforeEach
    void fill() {
        append(log, 1, "a");
        append(log, 1, "b");
        log.append(records(together(2, 1, "c", "d", "e").subList(0, 2)));
    }

    @Test
    void shouldShowOnlyWholeAppends() {
        assertThat(readable.end(ReadLevel.LOCAL)).isEqualTo(2);

        log.append(records(together(2, 1, "c", "d", "e").subList(2, 3)));

        assertThat(readable.end(ReadLevel.LOCAL)).isEqualTo(5);
    }

    @Test
    void shouldShowCommittedEntriesAtThatLevel() {
        assertThat(readable.end(ReadLevel.COMMITTED)).isZero();

        committed.raise(1);

        assertThat(readable.end(ReadLevel.COMMITTED)).isEqualTo(1);
    }

    /** The committed offset is beyond the end of the log after a loss. */
    @Test
    void shouldShowOnlyStoredEntriesBelowTheCommittedOffset() {
        committed.raise(5);

        assertThat(readable.end(ReadLevel.COMMITTED)).isEqualTo(2);
    }
}
