package io.replicatedlog.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.search.EntryFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A search of more entries than a page examines, with a match at each end. */
class SearchTest {

    private static final EntryFilter FILTER = EntryFilter.of(List.of("a=1"), List.of(), Optional.empty(), false);
    private static final int BETWEEN = 36;

    private final InMemoryLog log = new InMemoryLog(2 * LogPages.MAX_EXAMINED_BYTES);
    private final SampleReads node = new SampleReads(log);

    SearchTest() {
        append(List.of("{\"a\":1}".getBytes(UTF_8)));
        for (int i = 0; i < BETWEEN; i++) {
            append(List.of(new byte[1 << 20]));
        }
        append(Collections.nCopies(2, "{\"a\":1}".getBytes(UTF_8)));
        append(Collections.nCopies(LogPages.PAGE_ENTRIES, new byte[1]));
    }

    private void append(List<byte[]> messages) {
        log.append(1, 0, RecordFormat.label("", "s"), messages);
        node.commit(1);
    }

    private EntrySource source(String kind) {
        return switch (kind) {
            case "log" -> node.streams.matching(FILTER);
            case "prefix" -> node.streams.withPrefix("s", FILTER);
            default -> node.streams.named("s", FILTER);
        };
    }

    private List<Long> lines(EntrySource source, long limit) throws IOException {
        List<Long> offsets = new ArrayList<>();
        node.read(source, new ReadRequest(0, limit, false, 0, TimeRange.ALL))
                .join()
                .read(entry -> offsets.add(entry.offset()));
        return offsets;
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "prefix", "stream"})
    void shouldBoundTheWorkForAPageButNotEndLinesEarly(String kind) throws IOException {
        Excerpt page = node.read(source(kind), new ReadRequest(1, 9, true, 0, TimeRange.ALL))
                .join();
        NewestFirst back = node.reads.readNewest(source(kind), Long.MAX_VALUE, 9, TimeRange.ALL);

        assertThat(page.first().entries()).isEmpty();
        assertThat(page.until()).isBetween(2L, (long) BETWEEN);
        assertThat(back.entries()).extracting(Entry::offset).containsExactly(BETWEEN + 2L, BETWEEN + 1L);
        assertThat(back.before()).isBetween(2L, (long) BETWEEN);
        assertThat(lines(source(kind), 2)).containsExactly(0L, BETWEEN + 1L);
        assertThat(lines(source(kind), Long.MAX_VALUE)).containsExactly(0L, BETWEEN + 1L, BETWEEN + 2L);
    }
}
