package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogReadsTest {

    private static final long WAIT_MS = 1_000;

    private final Log log = new InMemoryLog(10_000_000);
    private final SampleReads node = new SampleReads(log);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitUntilAnEntryArrivesOrTheTimeIsOver(boolean isStream) throws IOException {
        node.commit(1, "s");
        CompletableFuture<Excerpt> served = poll(isStream, ReadRequest.END);
        CompletableFuture<Excerpt> ahead = poll(isStream, 2);
        assertThat(served).isNotDone();

        node.commit(1, "s");
        assertThat(served).isDone();
        assertThat(offsets(served.join())).containsExactly(1L);
        node.time.advance(WAIT_MS - 1);
        assertThat(ahead).isNotDone();
        node.time.advance(1);

        assertThat(ahead).isDone();
        assertThat(offsets(ahead.join())).isEmpty();
        assertThat(node.readers.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetAReaderOfAReplacedLogWait(boolean isStream) {
        node.isPrimary = true;

        assertThat(poll(isStream, 0)).isNotDone();
        assertThat(poll(isStream, 1)).isDone();
    }

    @Test
    void shouldCountAndReleaseAllReadersTogether() {
        List<CompletableFuture<Excerpt>> waiting =
                List.of(poll(true, 0), poll(false, 0), poll(true, 0), poll(false, 0));

        assertThat(node.readers.size()).isEqualTo(SampleReads.MAX_READERS);
        assertThatThrownBy(() -> poll(true, 0)).isInstanceOf(TooManyReadersException.class);
        assertThatThrownBy(() -> poll(false, 0)).isInstanceOf(TooManyReadersException.class);
        node.readers.close();
        assertThat(waiting).allMatch(CompletableFuture::isDone);
        assertThat(poll(true, 0)).isDone();
    }

    /** Every second one of 24,000 entries is in the stream. */
    @ParameterizedTest
    @CsvSource({
        "false, 0, 11000, 11000, 24000",
        "false, 23999, 5, 1, 24000",
        "false, 30000, 5, 0, 24000",
        "true, 0, 2, 2, 3",
        "true, 0, 11000, 11000, 21999",
        "true, 0, 99999, 12000, 24000",
        "true, " + ReadRequest.NEWEST + ", 5, 1, 24000"
    })
    void shouldAnswerLinesUpToTheLimit(boolean isStream, long from, long limit, int count, long end)
            throws IOException {
        Collections.nCopies(12_000, "s").forEach(name -> node.commit(1, name, ""));

        Excerpt excerpt = node.read(source(isStream), new ReadRequest(from, limit, false, 0, TimeRange.ALL))
                .join();

        assertThat(offsets(excerpt).size()).isEqualTo(count);
        assertThat(excerpt.end()).isEqualTo(end);
    }

    private CompletableFuture<Excerpt> poll(boolean isStream, long from) {
        return node.read(source(isStream), new ReadRequest(from, 10, true, WAIT_MS, TimeRange.ALL));
    }

    private EntrySource source(boolean isStream) {
        return isStream ? node.streams.named("s") : node.wholeLog;
    }

    private static List<Long> offsets(Excerpt excerpt) throws IOException {
        List<Long> offsets = new ArrayList<>();
        excerpt.read(entry -> offsets.add(entry.offset()));
        return offsets;
    }

    /** Entry N has the timestamp 100 + 10 * (N / 2), and belongs to the stream if N is even. Entries 0 and 1 are trimmed. */
    @ParameterizedTest
    @CsvSource({
        "false, 0, 999, 2 3 4 5 6 7, 8",
        "false, 120, 130, 4 5, 6",
        "false, 111, 131, 4 5 6 7, 8",
        "false, 120, 120, '', 4",
        "false, 0, 100, '', 2",
        "false, 500, 999, '', 8",
        "true, 120, 999, 4 6, 8",
        "true, 111, 130, 4, 6"
    })
    void shouldReadTheEntriesOfATime(boolean isStream, long sinceMs, long untilMs, String offsets, long next)
            throws IOException {
        for (int i = 0; i < 8; i++) {
            log.append(1, 100 + 10 * (i / 2), RecordFormat.label("", i % 2 == 0 ? "s" : ""), List.of(new byte[1]));
        }
        node.commit(1);
        log.trim(2);
        List<String> read = new ArrayList<>();

        long after = node.read(
                        source(isStream),
                        new ReadRequest(ReadRequest.START, 100, true, 0, new TimeRange(sinceMs, untilMs)))
                .join()
                .read(entry -> read.add(Long.toString(entry.offset())));

        assertThat(String.join(" ", read)).isEqualTo(offsets);
        assertThat(after).isEqualTo(next);
    }
}
