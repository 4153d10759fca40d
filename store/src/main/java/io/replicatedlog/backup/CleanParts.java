package io.replicatedlog.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The parts that a {@link Rewrite} need not read again, from the file {@code .erased}. Its first line is an offset, and each further
 * line identifies a file that has no message of the erasures below that offset. The list is derived: without it, all parts are read.
 * A part that was replaced by another copy, as from a bucket, has another size or time, and so is read again. Immutable.
 */
final class CleanParts {

    private static final String FILE = ".erased";
    private static final CleanParts NONE = new CleanParts(0, Set.of());

    private final long erasedBefore;
    private final Set<PartFile> parts;

    private CleanParts(long erasedBefore, Set<PartFile> parts) {
        this.erasedBefore = erasedBefore;
        this.parts = parts;
    }

    static CleanParts of(Archive archive) throws IOException {
        List<String> lines = ArchiveWriter.lines(archive.state(FILE));
        if (lines.isEmpty() || !lines.get(0).matches("[0-9]{1,18}")) {
            return NONE;
        }
        long erasedBefore = Math.min(Long.parseLong(lines.get(0)), archive.end());
        Set<String> listed = new HashSet<>(lines);
        Set<PartFile> parts = new HashSet<>();
        for (PartFile part : archive.parts()) {
            if (listed.contains(line(part))) {
                parts.add(part);
            } else if (part.erasures() > 0 && part.from() < erasedBefore) {
                return NONE; // the other parts may never have met its erasures
            }
        }
        return new CleanParts(erasedBefore, parts);
    }

    static void store(ArchiveWriter writer, long erasedBefore, List<PartFile> parts) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(Long.toString(erasedBefore));
        for (PartFile part : parts) {
            lines.add(line(part));
        }
        writer.store(writer.state(FILE), lines);
    }

    /** Identifies the present content of a file. */
    static String line(PartFile part) throws IOException {
        BasicFileAttributes file = Files.readAttributes(part.file(), BasicFileAttributes.class);
        return part.from() + " " + part.end() + " " + file.size() + " "
                + file.lastModifiedTime().toMillis();
    }

    long erasedBefore() {
        return erasedBefore;
    }

    boolean contains(PartFile part) {
        return parts.contains(part);
    }
}
