package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.TrimmedException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExcerptTest {

    /** @param refilled the number of new entries after a truncation during the first page of 1,000 entries */
    @ParameterizedTest
    @CsvSource({"400, 2600", "400, 0", "1000, 0", "1500, 100"})
    void shouldFailIfEntriesThatItHasReadOrMustReadAreGone(long common, int refilled) {
        assertThatThrownBy(() -> readWhileTruncated(common, refilled)).isInstanceOf(EntriesReplacedException.class);
    }

    @Test
    void shouldContinueIfOnlyLaterEntriesWereReplaced() throws IOException {
        List<Long> epochs = readWhileTruncated(1_500, 1_500);

        assertThat(epochs).hasSize(3_000);
        assertThat(epochs.subList(0, 1_500)).containsOnly(1L);
        assertThat(epochs.subList(1_500, 3_000)).containsOnly(2L);
    }

    private static List<Long> readWhileTruncated(long common, int refilled) throws IOException {
        Log log = new InMemoryLog(10_000_000);
        append(log, 1, 3_000);
        List<Long> epochs = new ArrayList<>();
        excerpt(log, 3_000, Long.MAX_VALUE).read(entry -> {
            epochs.add(entry.epoch());
            if (entry.offset() == 500) {
                log.truncate(common);
                append(log, 2, refilled);
            }
        });
        return epochs;
    }

    /** The reader would mistake the received part for the whole. */
    @Test
    void shouldFailIfTheNextEntriesAreTrimmed() {
        Log log = new InMemoryLog(10_000_000);
        append(log, 1, 3_000);
        Log trimmed = trimmedAfterReading(log, 1_000, 1_500);

        assertThatThrownBy(() -> excerpt(trimmed, 3_000, Long.MAX_VALUE).read(entry -> {}))
                .isInstanceOf(TrimmedException.class);
    }

    @Test
    void shouldReachItsEndAlthoughTheEntriesAreTrimmed() throws IOException {
        Log log = new InMemoryLog(10_000_000);
        append(log, 1, 3_000);
        Log trimmed = trimmedAfterReading(log, 0, 1_500);

        assertThat(excerpt(trimmed, 1_000, Long.MAX_VALUE).read(entry -> {})).isEqualTo(1_000);
    }

    /** The messages have 10 bytes each in UTF-8. */
    @ParameterizedTest
    @CsvSource({"1, 1", "19, 2", "20, 2", "21, 3", "30000, 3000", "30001, 3000"})
    void shouldEndWithTheEntryThatReachesTheSize(long enoughBytes, long end) throws IOException {
        Log log = new InMemoryLog(10_000_000);
        for (int i = 0; i < 3_000; i++) {
            SampleRecords.append(log, 1, "é".repeat(5));
        }
        List<Long> offsets = new ArrayList<>();

        long next = excerpt(log, 3_000, enoughBytes).read(entry -> offsets.add(entry.offset()));

        assertThat(next).isEqualTo(end);
        assertThat(offsets).hasSize((int) end).endsWith(end - 1);
    }

    @Test
    void shouldFailIfTheLogOfAStreamIsReplaced() {
        Log log = new InMemoryLog(10_000_000);
        SampleReads node = new SampleReads(log);
        node.commit(1, "s", "s", "s");
        EntrySource stream = node.streams.named("s");
        Excerpt excerpt = new Excerpt(log, stream, stream.page(0, 1, 1), 3, Long.MAX_VALUE, 3, false, false, 3);
        log.clear();
        node.commit(2, "s", "s", "s");

        assertThatThrownBy(() -> excerpt.read(entry -> {})).isInstanceOf(EntriesReplacedException.class);
    }

    private static Excerpt excerpt(Log log, long until, long enoughBytes) {
        EntrySource source = new SampleReads(log).wholeLog;
        return new Excerpt(
                log, source, source.page(0, (int) until, enoughBytes), until, enoughBytes, until, false, false, 0);
    }

    /** The same log, trimmed as soon as it was read from an offset. */
    private static Log trimmedAfterReading(Log log, long from, long start) {
        return (Log) Proxy.newProxyInstance(
                Log.class.getClassLoader(), new Class<?>[] {Log.class}, (proxy, method, given) -> {
                    Object result = method.invoke(log, given);
                    if (method.getName().equals("read") && given[0].equals(from)) {
                        log.trim(start);
                    }
                    return result;
                });
    }

    private static void append(Log log, long epoch, int count) {
        for (int i = 0; i < count; i++) {
            SampleRecords.append(log, epoch, "m");
        }
    }
}
