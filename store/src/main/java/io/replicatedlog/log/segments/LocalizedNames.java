package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Renames segments whose names have the digits of another language, such as Arabic or Bengali. Earlier releases
 * formatted file names in the administrator's language and did not find them at the next start: they reported a loss,
 * and created another log beside these files or in place of the first file.
 *
 * <p>Only a segment that continues the log is renamed. Other entries are kept in separate files for an operator; the
 * log of the last process is never replaced. Each step is atomic and durable, so the start after a crash continues with
 * the rest.
 */
final class LocalizedNames {

    private final Disk disk;
    private final long start;
    private final OptionalLong noted;

    /** The names of all segments, by first offset. */
    private final NavigableMap<Long, List<String>> segments = new TreeMap<>();

    /** The names of all index files, by first offset. */
    private final Map<Long, List<String>> indexes = new TreeMap<>();

    /** The end of the log as found so far, from its start. */
    private long end;

    private long lastEpoch;

    private int renamed;
    private final List<String> saved = new ArrayList<>();

    /** A file with records. */
    private record Found(String name, SegmentIndex index) {

        long end() {
            return index.tip().end();
        }
    }

    private LocalizedNames(Disk disk, long start, OptionalLong noted) {
        this.disk = disk;
        this.start = start;
        this.noted = noted;
        this.end = start;
    }

    /**
     * Renames all such files; usually there are none.
     *
     * @param start the start of the log
     * @param noted all entries below are known to have been forced; empty if the marker is missing
     * @param progress receives the number of remaining segments before each one is read
     * @param notices receives a notice if there was such a file
     */
    static void replace(Disk disk, Start start, OptionalLong noted, IntConsumer progress, Consumer<String> notices)
            throws IOException {
        List<String> names = disk.list();
        if (names.stream().anyMatch(name -> isSegmentOrIndex(inAscii(name)) && !isAscii(name))) {
            LocalizedNames found = new LocalizedNames(disk, start.offset(), noted);
            names.forEach(found::add);
            found.replaceAll(progress);
            notices.accept(found.describe());
        }
    }

    private void add(String name) {
        String ascii = inAscii(name);
        Segment.firstOf(ascii).ifPresent(first -> names(segments, first).add(name));
        Segment.firstOfIndex(ascii).ifPresent(first -> names(indexes, first).add(name));
    }

    private static List<String> names(Map<Long, List<String>> files, long first) {
        return files.computeIfAbsent(first, names -> new ArrayList<>());
    }

    private void replaceAll(IntConsumer progress) throws IOException {
        int left = segments.size();
        for (Map.Entry<Long, List<String>> segment : segments.entrySet()) {
            progress.accept(left--);
            replace(segment.getKey(), segment.getValue());
        }
        for (List<String> names : indexes.values()) {
            for (String name : names) {
                deleteLocalized(name); // index files that describe a segment have already been renamed
            }
        }
        disk.force();
    }

    /**
     * The file that the last process used keeps its name. Among the other files, the file with the latest entries is
     * used.
     */
    private void replace(long first, List<String> names) throws IOException {
        List<Found> found = new ArrayList<>();
        for (String name : names) {
            Optional<SegmentIndex> index = read(first, name);
            if (index.isPresent()) {
                found.add(new Found(name, index.get()));
            } else {
                deleteLocalized(name);
            }
        }
        found.sort(Comparator.comparing((Found file) -> isAscii(file.name()))
                .thenComparing(file -> file.index().lastEpoch())
                .thenComparing(Found::end)
                .reversed());
        boolean isUsed = false;
        for (Found file : found) {
            if (!isUsed && (isAscii(file.name()) || continuesLog(first, file))) {
                use(first, file);
                isUsed = true;
            } else {
                save(first, file);
            }
        }
    }

    /** The index of a file; empty if the file has no records. */
    private Optional<SegmentIndex> read(long first, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            if (size == 0) {
                return Optional.empty();
            }
            Optional<SegmentIndex> stored = isAscii(name)
                    ? disk.read(Segment.indexName(first)).flatMap(bytes -> SegmentIndex.decode(bytes, first, size))
                    : Optional.empty();
            return stored.isPresent()
                    ? stored
                    : Optional.of(new SegmentScan(file, first, size, Long.MAX_VALUE, read -> {}).index());
        }
    }

    /**
     * Returns whether a file continues the log. If entries before it are missing and the last process knew them, the
     * log is damaged; {@link LogRecovery} reports the damage.
     */
    private boolean continuesLog(long first, Found file) throws IOException {
        if (first <= start && end == start) {
            return file.end() <= start || !isReplaced(first);
        }
        boolean isDamaged = first > end && (noted.isEmpty() || end < noted.getAsLong());
        boolean hasEpochs = file.end() == first || file.index().epochAt(first) >= lastEpoch;
        return hasEpochs && (first == end || isDamaged);
    }

    /** Returns whether the log starts in a later segment; the recovery deletes all earlier ones. */
    private boolean isReplaced(long first) throws IOException {
        for (List<String> names : segments.subMap(first, false, start, true).values()) {
            for (String name : names) {
                try (DiskFile file = disk.open(name)) {
                    if (file.size() > 0) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private void use(long first, Found file) throws IOException {
        if (!isAscii(file.name())) {
            disk.rename(file.name(), Segment.name(first));
            renamed++;
        }
        if (file.end() > start) { // trimmed entries need not precede the others
            end = file.end();
            lastEpoch = file.index().lastEpoch();
        }
        useIndex(first, file.index().encode());
    }

    /**
     * Renames the index file if it matches the records. An index file means that its segment is forced. An index file
     * of other records may have the same size, so the content is compared.
     */
    private void useIndex(long first, byte[] expected) throws IOException {
        for (String name : indexes.getOrDefault(first, List.of())) {
            if (!isAscii(name) && Arrays.equals(disk.read(name).orElseThrow(), expected)) {
                try (DiskFile segment = disk.open(Segment.name(first))) {
                    segment.force();
                }
                disk.rename(name, Segment.indexName(first));
                return;
            }
        }
    }

    private void save(long first, Found file) throws IOException {
        String entries = "other-" + first + "-" + file.end() + "-of-epoch-"
                + file.index().lastEpoch();
        String name = KeptName.of(disk, entries).free();
        disk.rename(file.name(), name);
        saved.add(disk.locate(name));
    }

    private void deleteLocalized(String name) throws IOException {
        if (!isAscii(name)) {
            disk.delete(name);
        }
    }

    private String describe() {
        return "Renamed " + renamed + " segments in " + disk.locate("")
                + " whose names had the digits of another language"
                + (saved.isEmpty()
                        ? ""
                        : ". Entries that do not continue the log are kept in " + String.join(", ", saved));
    }

    private static boolean isSegmentOrIndex(String ascii) {
        return Segment.firstOf(ascii).isPresent() || Segment.firstOfIndex(ascii).isPresent();
    }

    private static boolean isAscii(String name) {
        return name.equals(inAscii(name));
    }

    /** The name with ASCII digits. */
    private static String inAscii(String name) {
        StringBuilder ascii = new StringBuilder();
        name.codePoints()
                .map(character -> Character.isDigit(character) ? '0' + Character.digit(character, 10) : character)
                .forEach(ascii::appendCodePoint);
        return ascii.toString();
    }
}
