package io.replicatedlog.summaries;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.search.EntryFilter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A node on a simulated disk, whose summaries a test can inspect. */
abstract class SummarizedNode extends LoneNode {

    protected SimulatedDisk files = new SimulatedDisk();

    private int keys;

    @Override
    protected Disk disk() {
        return files;
    }

    Log log() {
        return node.storage().log();
    }

    Summaries summaries() {
        return node.streams().summaries();
    }

    long missing() {
        return summaries().missing(log().end());
    }

    void appendAll(List<String> streams, List<String> messages) {
        keys++;
        append("key-" + keys, streams, messages, Map.of());
    }

    void trim(long start) {
        finish(node.trims().carryOut(node.trims().check(start), "alice"));
    }

    static EntryFilter where(String... conditions) {
        return EntryFilter.of(List.of(conditions), List.of(), Optional.empty(), false);
    }

    List<String> summaryFiles() {
        return files.list().stream().filter(name -> name.contains(".summary")).toList();
    }

    <T> T withoutSummaries(Supplier<T> read) {
        Map<Long, Section> sections = new TreeMap<>(summaries().sections);
        summaries().sections.clear();
        try {
            return read.get();
        } finally {
            summaries().sections.putAll(sections);
        }
    }

    /** No file has a term of an erased or trimmed message, and none lacks another one. */
    void assertSummariesAreExact() throws IOException {
        for (Section section : summaries().sections.values()) {
            IntUnaryOperator stored = section instanceof SectionFile file ? file.format()::shortened : term -> term;
            for (Block block : section.blocks()) {
                long from = Math.max(block.first(), log().start());
                Records shown = node.shown().page(from, block.end(), ReadLevel.COMMITTED);
                assertThat(shortened(block, stored))
                        .as("the block from offset %d on", block.first())
                        .isEqualTo(shortened(Block.of(from, block.end(), List.of(shown)), stored));
            }
        }
        assertThat(summaryFiles())
                .containsExactlyElementsOf(summaries().sections.values().stream()
                        .filter(SectionFile.class::isInstance)
                        .map(section -> SectionFile.nameOf(section.first()))
                        .toList());
    }

    private static int[] shortened(Block block, IntUnaryOperator stored) {
        return IntStream.of(block.terms()).map(stored).distinct().toArray();
    }
}
