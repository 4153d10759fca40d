package io.replicatedlog.reading;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each kind of read shows of an erasure, while the files still have the messages. */
class ErasedReadsTest extends LoneNode {

    private final SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    /**
     * @param erased streams, or an offset
     * @param shown the offsets of a plain read
     * @param erasure as a reader of erasures gets it; empty for none
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            mail-1  | mail-1 | ``    | true  | {'streams':'mail-1','before':4}
            mail-*  | mail-1 | ``    | true  | {'streams':'mail-1','before':4}
            mail-2  | mail-1 | 0 3   | false |
            0       | mail-1 | 3     | true  | {'offset':0}
            3       | mail-1 | 0     | true  | {'offset':3}
            1       | mail-1 | 0 3   | false |
            mail-1  | mail-* | 1     | true  | {'streams':'mail-1','before':4}
            mail-1* | mail-* | 1     | true  | {'streams':'mail-1*','before':4}
            m*      | mail-* | ``    | true  | {'streams':'mail-*','before':4}
            other   | mail-* | 0 1 3 | false |
            1       | mail-* | 0 3   | true  | {'offset':1}
            2       | mail-* | 0 1 3 | false |
            """)
    void shouldHideErasedMessagesAndTellOnlyTheirReaders(
            String erased, String read, String shown, boolean lacksErased, String erasure) {
        fillAndErase(erased);
        EntrySource source = source(read);

        EntrySource.Page page = source.page(0, 10, Long.MAX_VALUE);
        NewestFirst backwards = backwards(source);
        assertThat(offsets(page.entries())).isEqualTo(shown);
        assertThat(offsets(backwards.entries())).isEqualTo(shown);
        assertThat(List.of(page.lacksErased(), backwards.lacksErased(), source.lacksErased(0)))
                .containsOnly(lacksErased);

        for (List<Entry> all : List.of(
                entries(source.withErased()), backwards(source.withErased()).entries())) {
            assertThat(all).hasSize(source.isOneStream() ? 2 : 3);
            assertThat(offsets(all.stream()
                            .filter(entry -> !entry.message().isEmpty())
                            .toList()))
                    .isEqualTo(shown);
        }

        EntrySource withErasures = source.withErasures();
        assertThat(withErasures.lacksErased(0)).isEqualTo(lacksErased);
        assertThat(offsets(entries(withErasures))).isEqualTo(erasure == null ? shown : (shown + " 4").strip());
        assertThat(entries(withErasures))
                .filteredOn(entry -> Erasure.STREAM.equals(entry.stream()))
                .extracting(entry -> entry.message().replace('"', '\'') + entry.writer())
                .isEqualTo(Optional.ofNullable(erasure).stream().toList());
    }

    @ParameterizedTest
    @CsvSource({"mail-1, ''", "3, ''", "0, 3"})
    void shouldNotShowAnErasedMessageAsTheNewest(String erased, String shown) {
        fillAndErase(erased);

        EntrySource.Page newest = source("mail-1").newest();

        assertThat(offsets(newest.entries())).isEqualTo(shown);
        assertThat(newest.lacksErased()).isEqualTo(shown.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"mail-1, 1, 3, 4", "mail-1, 2, 3 4, 5", "mail-*, 2, 1 3, 4"})
    void shouldSkipNoErasureAtTheEndOfAPage(String read, int most, String shown, long next) {
        fillAndErase("0");

        EntrySource.Page page = source(read).withErasures().page(0, most, Long.MAX_VALUE);

        assertThat(offsets(page.entries())).isEqualTo(shown);
        assertThat(page.next()).isEqualTo(next);
    }

    private void fillAndErase(String what) {
        start();
        List<String> streams = List.of("mail-1", "mail-2", "other", "mail-1");
        for (int i = 0; i < streams.size(); i++) {
            append(streams.get(i), "secret " + i);
        }
        ErasureRequests.Checked erasure = what.matches("\\d")
                ? node.erasures().ofEntry(Long.parseLong(what), false, any -> {})
                : node.erasures().ofStreams(what, Optional.empty(), false);
        finish(erasure.append(new ErasureRequests.Cause("a private reason", "alice")));
    }

    private EntrySource source(String streams) {
        StreamPattern pattern = StreamPattern.of(streams);
        return pattern.isPrefix()
                ? node.streams().withPrefix(pattern.start())
                : node.streams().named(streams);
    }

    private static NewestFirst backwards(EntrySource source) {
        NewestFirst page = new NewestFirst(0, source.end(), 10);
        source.fill(page);
        return page;
    }

    private static String offsets(List<Entry> entries) {
        return entries.stream().map(Entry::offset).sorted().map(String::valueOf).collect(joining(" "));
    }
}
