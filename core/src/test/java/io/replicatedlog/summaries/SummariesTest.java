package io.replicatedlog.summaries;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.TimeRange;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of four complete sections and an open one, in which a quiet tenant has a single entry. */
class SummariesTest extends SummarizedNode {

    private static final int ENTRIES = 3_400;
    private static final long QUIET = 1_234;

    @BeforeEach
    void fill() {
        summaryLimits = new SummaryLimits(20, 40, 100_000);
        start();
        appendAll(
                IntStream.range(0, ENTRIES)
                        .mapToObj(i -> i == QUIET ? "quiet:user-1" : "busy:user-1")
                        .toList(),
                IntStream.range(0, ENTRIES)
                        .mapToObj(i -> "{\"id\":" + i + ",\"text\":\"" + "x".repeat(200) + "\"}")
                        .toList());
        time.advance(1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefix", "value", "value in a stream"})
    void shouldReadLittleMoreThanTheBlockOfAMatch(String kind) {
        EntrySource source = switch (kind) {
            case "prefix" -> node.streams().withPrefix("quiet:");
            case "value" -> node.streams().matching(where("id=" + QUIET));
            default -> node.streams().named("busy:user-1", where("id=" + (QUIET + 1)));
        };

        assertIsCheap(() -> entries(source));
        assertIsCheap(() -> node.logReads()
                .readNewest(source, Long.MAX_VALUE, 25, TimeRange.ALL)
                .entries());
    }

    private void assertIsCheap(Supplier<List<Entry>> read) {
        long before = files.readBytes();
        assertThat(read.get()).hasSize(1);
        assertThat(files.readBytes() - before).isLessThan(log().sizeInBytes() / 2);
    }

    @Test
    void shouldReadNoWholePageForOneBlock() {
        long before = files.readBytes();

        assertThat(entries(node.streams().withPrefix("quiet:"))).hasSize(1);

        assertThat(files.readBytes() - before).isLessThan(LogPages.PAGE_BYTES / 4);
    }

    @Test
    void shouldKeepCompleteSectionsThroughARestart() {
        List<byte[]> before = summaryFiles().stream().map(files::content).toList();
        start();

        assertThat(summaryFiles()).map(files::content).hasSize(4).containsExactlyElementsOf(before);
        assertThat(missing()).isZero();
    }

    @Test
    void shouldBuildADamagedSectionAgain() throws IOException {
        files.shorten(summaryFiles().get(1), 100);

        assertThat(entries(node.streams().withPrefix("quiet:"))).hasSize(1);
        assertThat(missing()).isEqualTo(800);
        time.advance(1_000);
        assertThat(missing()).isZero();
        assertSummariesAreExact();
    }

    @Test
    void shouldLoseTheTermsOfErasedAndTrimmedMessages() throws IOException {
        erase("quiet:user-1");
        time.advance(1_000);
        assertThat(node.erasing().pending()).isZero();
        assertSummariesAreExact();

        trim(830);
        time.advance(20_000);
        assertThat(summaryFiles()).hasSize(3);
        assertSummariesAreExact();
    }

    @Test
    void shouldDropASectionThatLacksEntriesWhichHaveComeBack() throws IOException {
        SimulatedDisk copy = files.copy();
        trim(QUIET + 1);
        time.advance(20_000);
        summaryFiles().forEach(name -> copy.put(name, files.content(name)));

        files = copy;
        start();

        assertThat(entries(node.streams().withPrefix("quiet:"))).hasSize(1);
        assertThat(missing()).isZero();
        assertSummariesAreExact();
    }

    /** A secondary's log starts lower again if its primary has more entries. */
    @Test
    void shouldNotAskASectionThatStartsAfterTheLog() throws IOException {
        Section section = summaries().sections.floorEntry(QUIET).getValue();
        List<Block> empty = section.blocks().stream()
                .map(block -> Block.of(block.first(), block.end(), List.of()))
                .toList();

        summaries().sections.put(section.first(), new OpenSection(empty, section.end()));

        assertThat(entries(node.streams().withPrefix("quiet:"))).hasSize(1);
    }

    @Test
    void shouldKeepRewrittenSectionsButNoneThatHaveMissedAnErasure() throws IOException {
        String affected = summaryFiles().get(1);
        byte[] before = files.content(affected);
        erase("quiet:user-1");
        time.advance(1_000);
        byte[] rewritten = files.content(affected);
        append("later", "so that a new file would differ");
        start();
        assertThat(files.content(affected)).isEqualTo(rewritten);

        files.put(affected, before);
        files.remove("summaries-erased");
        start();

        assertThat(missing()).isLessThan(summaryLimits.blockEntries());
        assertSummariesAreExact();
    }

    @Test
    void shouldDeleteASectionThatAFullDiskKeepsFromBeingRewritten() {
        String affected = summaryFiles().get(1);
        files.reserve(files.usableBytes() - (4 << 20));

        erase("quiet:user-1");
        time.advance(1_000);

        assertThat(node.erasing().pending()).isZero();
        assertThat(summaryFiles()).hasSize(3).doesNotContain(affected);
    }
}
