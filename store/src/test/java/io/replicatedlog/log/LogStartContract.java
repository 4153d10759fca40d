package io.replicatedlog.log;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract of a {@link Log} that is trimmed or reset. Each implementation has a subclass. */
public abstract class LogStartContract {

    private Log log;

    /** Creates an empty log that is large enough for all entries of these tests. */
    protected abstract Log create() throws IOException;

    @BeforeEach
    void open() throws IOException {
        log = create();
    }

    @Test
    void shouldStartAtTheTrimmedOffset() {
        log.append(records(0, 3, "a", "b", "c"));
        append(log, 4, "d");
        log.force();

        log.trim(2);

        assertThat(log.start()).isEqualTo(2);
        assertThat(log.end()).isEqualTo(4);
        assertThat(messages(log)).containsExactly("c", "d");
        assertThat(append(log, 4, "e")).isEqualTo(4);
        log.trim(1);
        assertThat(log.start()).as("never decreases").isEqualTo(2);
    }

    @Test
    void shouldRefuseToReadBelowTheStart() {
        log.append(records(0, 1, "a", "b", "c"));
        log.force();
        Records read = log.read(0, Integer.MAX_VALUE, Integer.MAX_VALUE);

        log.trim(2);

        assertThat(list(read)).as("the entries of a reader").hasSize(3);
        for (long from : new long[] {0, 1}) {
            assertThatThrownBy(() -> log.read(from, 1, 1))
                    .isInstanceOfSatisfying(
                            TrimmedException.class,
                            trimmed -> assertThat(trimmed.start()).isEqualTo(2));
        }
        assertThat(log.read(2, 1, 1).count()).isEqualTo(1);
    }

    @Test
    void shouldReturnNoEpochBelowTheLastTrimmedEntry() {
        log.append(records(List.of(
                new Entry(0, 1, 0, "", "a"),
                new Entry(1, 3, 0, "", "b"),
                new Entry(2, 5, 0, "", "c"),
                new Entry(3, 7, 0, "", "d"))));
        log.force();

        log.trim(2);

        assertThat(log.epochAt(0)).isEmpty();
        assertThat(log.epochAt(1)).hasValue(3);
        assertThat(log.epochBefore(2)).isEqualTo(3);
        assertThat(log.epochAt(2)).hasValue(5);
        assertThat(log.stepBack(4, 5)).isEqualTo(3);
        assertThat(log.stepBack(4, 3)).isEqualTo(2);
        assertThat(log.stepBack(4, 1)).as("epochs below are unknown").isEqualTo(2);
        assertThat(log.stepBack(1, 5)).as("a limit below the start").isEqualTo(1);
    }

    @Test
    void shouldTrimAllEntries() {
        log.append(records(0, 4, "a", "b"));
        log.force();

        log.trim(2);

        assertThat(list(log)).isEmpty();
        assertThat(log.epochBefore(2)).isEqualTo(4);
        assertThatThrownBy(() -> append(log, 3, "x")).isInstanceOf(IllegalArgumentException.class);
        assertThat(append(log, 4, "c")).isEqualTo(2);
        assertThat(messages(log)).containsExactly("c");
    }

    @Test
    void shouldRefuseToTrimAfterTheEndAndToTruncateBelowTheStart() {
        log.append(records(0, 1, "a", "b", "c"));
        log.force();
        log.trim(1);

        assertThatThrownBy(() -> log.trim(4)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> log.truncate(0)).isInstanceOf(IllegalArgumentException.class);
        assertThat(messages(log)).containsExactly("b", "c");
        log.truncate(1);
        assertThat(list(log)).isEmpty();
        assertThat(append(log, 1, "B")).isEqualTo(1);
    }

    @Test
    void shouldReturnTheStartAsAppendBoundaryIfItDividesAnAppend() {
        log.append(records(together(0, 1, "a", "b", "c", "d")));
        append(log, 1, "e");
        log.force();

        log.trim(2);

        assertThat(log.appendBoundaryAtOrBefore(2)).isEqualTo(2);
        assertThat(log.appendBoundaryAtOrBefore(3)).isEqualTo(2);
        assertThat(log.appendBoundaryAtOrBefore(4)).isEqualTo(4);
        assertThat(log.appendBoundaryAtOrBefore(5)).isEqualTo(5);
        log.truncate(3);
        assertThat(log.appendBoundaryAtOrBefore(log.durable())).isEqualTo(2);
    }

    /**
     * The state of a node that is refilled from a log that was trimmed inside an append, before the rest of the append
     * arrives.
     */
    @Test
    void shouldReturnTheStartAsAppendBoundaryAfterAResetInsideAnAppend() {
        List<Entry> group = together(90, 3, "a", "b", "c", "d", "e");
        log.resetTo(92, 3, 92);
        log.append(records(group.subList(2, 4)));
        log.force();

        assertThat(log.appendBoundaryAtOrBefore(log.end())).isEqualTo(92);
        log.truncate(log.appendBoundaryAtOrBefore(log.end()));

        assertThat(log.end()).isEqualTo(92);
        log.append(records(group.subList(2, 5)));
        log.force();
        assertThat(log.appendBoundaryAtOrBefore(log.durable())).isEqualTo(95);
    }

    @Test
    void shouldCountOnlyTheBytesFromTheStart() {
        append(log, 1, "x".repeat(500));
        append(log, 1, "y".repeat(50));
        append(log, 1, "z");
        log.force();

        log.trim(1);
        assertThat(log.sizeInBytes()).isEqualTo(2 * RecordFormat.HEADER_BYTES + 51);
        log.truncate(2);
        assertThat(log.sizeInBytes()).isEqualTo(RecordFormat.HEADER_BYTES + 50);
        log.trim(2);
        assertThat(log.sizeInBytes()).isZero();
    }

    @Test
    void shouldResetToAnOffsetAfterTheEnd() {
        log.append(records(0, 7, "a", "b"));
        long before = log.incarnation();

        log.resetTo(50, 3, 50);

        assertThat(log.incarnation()).isGreaterThan(before);
        assertThat(log.start()).isEqualTo(50);
        assertThat(log.end()).isEqualTo(50);
        assertThat(log.durable()).isEqualTo(50);
        assertThat(log.sizeInBytes()).isZero();
        assertThat(log.epochAt(1)).isEmpty();
        assertThat(log.epochBefore(50)).isEqualTo(3);
        assertThat(log.appendBoundaryAtOrBefore(50)).isEqualTo(50);
        assertThatThrownBy(() -> append(log, 2, "x")).isInstanceOf(IllegalArgumentException.class);
        assertThat(append(log, 3, "c")).isEqualTo(50);
        assertThat(messages(log)).containsExactly("c");
    }

    @Test
    void shouldResetToAnOffsetBelowTheStart() {
        log.append(records(0, 7, "a", "b", "c"));
        log.force();
        log.trim(2);

        log.resetTo(1, 3, 1);

        assertThat(log.start()).isEqualTo(1);
        assertThat(append(log, 3, "B")).isEqualTo(1);
        log.clear();
        assertThat(log.start()).isZero();
        assertThat(append(log, 1, "again")).isZero();
        assertThat(messages(log)).containsExactly("again");
    }
}
