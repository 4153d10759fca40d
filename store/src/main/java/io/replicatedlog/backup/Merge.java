package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces many small parts by one. The new part is complete before the small ones go, and parts may overlap. So the archive is valid after
 * every step, and the next run deletes what a crash has left. For one run; not thread-safe.
 */
final class Merge {

    /** Fewer parts stay as they are, such as those of a day of hourly backups. */
    static final int MIN_PARTS = 32;

    private final Path directory;
    private final ArchiveWriter writer;

    /** One damaged part must not keep the others small. */
    private final List<ArchiveException> faults = new ArrayList<>();

    Merge(Path directory, ArchiveWriter writer) {
        this.directory = directory;
        this.writer = writer;
    }

    /** @throws IOException never an {@link ArchiveException}, because a fault in an old part is no reason to stop following the log */
    void run() throws IOException {
        deleteDuplicates(writer.archive().orElseThrow());
        Archive archive = writer.archive().orElseThrow();
        List<List<PartFile>> groups = groups(archive);
        if (!groups.isEmpty()) {
            merge(archive, groups);
        }
        if (!faults.isEmpty()) {
            throw new IOException(
                    "The new entries are saved, but small parts are not merged: "
                            + faults.getFirst().getMessage(),
                    faults.getFirst());
        }
    }

    private void merge(Archive archive, List<List<PartFile>> groups) throws IOException {
        CleanParts before = CleanParts.of(archive);
        Set<PartFile> clean =
                new HashSet<>(archive.parts().stream().filter(before::contains).toList());
        for (List<PartFile> group : groups) {
            try {
                PartFile merged = writer.merge(archive, group);
                delete(group);
                if (clean.containsAll(group)) {
                    clean.add(merged);
                }
                group.forEach(clean::remove);
            } catch (ArchiveException e) {
                faults.add(e);
            }
        }
        if (!clean.isEmpty()) {
            CleanParts.store(writer, before.erasedBefore(), List.copyOf(clean));
        }
    }

    /** The parts of an ancestor stay as they are, because that log may still use them. */
    private static List<PartFile> ownParts(Archive archive) {
        return archive.parts().stream()
                .filter(part -> part.log().equals(archive.log()))
                .toList();
    }

    /** Adjacent parts that fit into one. */
    private List<List<PartFile>> groups(Archive archive) throws IOException {
        List<List<PartFile>> groups = new ArrayList<>();
        List<PartFile> parts = ownParts(archive);
        for (int first = 0, next; first < parts.size(); first = next) {
            long bytes = 0;
            long earliestMs = Long.MAX_VALUE;
            long latestMs = Long.MIN_VALUE;
            for (next = first; next < parts.size(); next++) {
                PartFile part = parts.get(next);
                bytes += Files.size(part.file());
                earliestMs = Math.min(earliestMs, part.earliestMs());
                latestMs = Math.max(latestMs, part.latestMs());
                if (next > first
                        && (part.from() != parts.get(next - 1).end() || !writer.fits(bytes, latestMs - earliestMs))) {
                    break;
                }
            }
            if (next - first >= MIN_PARTS) {
                groups.add(withoutLargeHead(parts.subList(first, next)));
            }
        }
        return groups;
    }

    /** A part is written again only with at least as many other bytes, so each entry is written only a few times. */
    private static List<PartFile> withoutLargeHead(List<PartFile> group) throws IOException {
        int first = group.size() - 2;
        long laterBytes = 0;
        for (int i = group.size() - 1; i >= 0; i--) {
            long bytes = Files.size(group.get(i).file());
            if (bytes <= laterBytes) {
                first = i;
            }
            laterBytes += bytes;
        }
        return group.subList(first, group.size());
    }

    private void deleteDuplicates(Archive archive) throws IOException {
        List<PartFile> widestFirst = ownParts(archive).stream()
                .sorted(Comparator.comparingLong(PartFile::from)
                        .thenComparing(Comparator.comparingLong(PartFile::end).reversed()))
                .toList();
        for (int first = 0, next; first < widestFirst.size(); first = next) {
            PartFile outer = widestFirst.get(first);
            next = first + 1;
            while (next < widestFirst.size() && outer.contains(widestFirst.get(next))) {
                next++;
            }
            try {
                if (next > first + 1) {
                    delete(duplicates(archive, outer, widestFirst.subList(first + 1, next)));
                }
            } catch (ArchiveException e) {
                faults.add(e);
            }
        }
    }

    /** A part of another history, or one with a message that the outer part has only as erased, may be the last copy. */
    private static List<PartFile> duplicates(Archive archive, PartFile outer, List<PartFile> inner) throws IOException {
        long[] all = marks(archive, outer);
        List<PartFile> duplicates = new ArrayList<>();
        for (PartFile part : inner) {
            long[] own = marks(archive, part);
            int from = Math.toIntExact(part.from() - outer.from());
            if (Arrays.equals(own, 0, own.length, all, from, from + own.length)) {
                duplicates.add(part);
            }
        }
        return duplicates;
    }

    /** The epoch of each entry, inverted if the entry is erased. */
    private static long[] marks(Archive archive, PartFile part) throws IOException {
        long[] marks = new long[Math.toIntExact(part.end() - part.from())];
        archive.read(part, (previousEpoch, records) -> {
            for (long offset = records.first(); offset < records.end(); offset++) {
                long epoch = records.epochAt(offset);
                marks[(int) (offset - part.from())] = records.kindAt(offset) == Entry.Kind.ERASED ? ~epoch : epoch;
            }
        });
        return marks;
    }

    private void delete(List<PartFile> parts) throws IOException {
        if (Upload.hasFolder(directory)) {
            PartList.MERGED.add(writer, directory, parts);
        }
        for (PartFile part : parts) {
            writer.delete(part);
        }
    }
}
