package io.replicatedlog.backup;

import io.replicatedlog.log.Erasures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * What another log has written into an archive beside the entries of the one that is backed up: the rest of a parent after a partial
 * restore, or a drill. The file {@code .erased-of-LOG} spares a {@link Rewrite} the search for erasures that it has applied there. Its
 * first line is an offset as in {@link CleanParts}, and each further line identifies a file.
 */
record ForkedParts(Archive archive, Archive other) {

    /** Below this offset, the other log's parts have entries of the archive's log. */
    long from() {
        return archive.lineage().forkFrom(other.log()).orElse(0);
    }

    List<PartFile> parts() {
        return other.parts().stream()
                .filter(part -> part.log().equals(other.log()) && part.end() > from())
                .toList();
    }

    /** @param dueEnd the archive's erasures below this offset are due */
    boolean isClean(long dueEnd) throws IOException {
        return parts().isEmpty() || dueEnd <= erasedBefore();
    }

    /** The due erasures that these parts have not met yet. */
    Erasures due(long dueEnd) throws IOException {
        long erasedBefore = erasedBefore();
        Erasures due = new Erasures();
        new ForkedErasures(other, archive.sharedWith(other)).add(archive, erasedBefore, dueEnd, due);
        // No node measures how long the erasures of other logs have waited, but they came before the archive's next
        // entry.
        long changedAt = changedAt(archive);
        if (erasedBefore <= changedAt && changedAt < dueEnd) {
            other.erasures(0).all().forEach(due::add);
            for (Archive between : archive.others()) {
                OptionalLong fork = between.lineage().forkFrom(other.log());
                if (fork.isPresent()
                        && archive.lineage().forkFrom(between.log()).isPresent()) {
                    new ForkedErasures(other, fork.getAsLong()).add(between, fork.getAsLong(), between.end(), due);
                }
            }
        }
        return due;
    }

    /** The end of an archive when another log was last backed up into it. */
    static long changedAt(Archive archive) {
        return archive.logs().changeTo(archive.log()).map(LineageFile::end).orElse(0L);
    }

    void storeClean(ArchiveWriter writer, long dueEnd) throws IOException {
        List<String> lines = files();
        lines.addFirst(Long.toString(dueEnd));
        writer.store(writer.state(name()), lines);
    }

    private long erasedBefore() throws IOException {
        List<String> lines = ArchiveWriter.lines(archive.state(name()));
        return !lines.isEmpty()
                        && lines.getFirst().matches("[0-9]{1,18}")
                        && lines.subList(1, lines.size()).equals(files())
                ? Math.min(Long.parseLong(lines.getFirst()), archive.end())
                : 0;
    }

    private List<String> files() throws IOException {
        List<String> lines = new ArrayList<>();
        for (PartFile part : parts()) {
            lines.add(CleanParts.line(part));
        }
        return lines;
    }

    private String name() {
        return ".erased-of-" + other.log();
    }
}
