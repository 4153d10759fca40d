package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.syntax.PatternMap;
import io.replicatedlog.syntax.StreamPattern;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The holds of an archive. The file {@code .held} lists those for which a {@link Rewrite} may have left erased messages in the parts, so
 * that it looks again once one of them is lifted.
 */
record HeldStreams(PatternMap<Rule> holds) {

    private static final String FILE = ".held";

    static boolean areListedIn(Archive archive) {
        return Files.exists(archive.state(FILE));
    }

    boolean has(String stream) {
        return holdOf(stream).isPresent();
    }

    private Optional<Rule> holdOf(String stream) {
        return stream == null ? Optional.empty() : holds.valueAround(StreamPattern.ofName(stream));
    }

    /** A hold on a message among these records. */
    Optional<Rule> holdIn(Records records) {
        return LongStream.range(records.first(), records.end())
                .filter(offset -> records.kindAt(offset) != Entry.Kind.ERASED)
                .mapToObj(offset -> holdOf(records.streamAt(offset)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns whether a listed hold is gone. */
    boolean lackListed(Archive archive) throws IOException {
        return ArchiveWriter.lines(archive.state(FILE)).stream()
                .anyMatch(streams -> holds.around(StreamPattern.of(streams)).isEmpty());
    }

    void list(ArchiveWriter writer, Archive archive) throws IOException {
        List<String> lines = holds.patterns().map(StreamPattern::toString).toList();
        if (lines.isEmpty()) {
            Files.deleteIfExists(archive.state(FILE));
        } else if (!lines.equals(ArchiveWriter.lines(archive.state(FILE)))) {
            writer.store(writer.state(FILE), lines);
        }
    }
}
