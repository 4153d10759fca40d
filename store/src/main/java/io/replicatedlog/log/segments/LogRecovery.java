package io.replicatedlog.log.segments;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Opens the segments of a log: checks all files first, then removes what a crash has left. A segment with a valid index
 * file is complete and forced, as are all segments before it; every other segment is scanned. Damage or a gap after the
 * last entry that is known to be forced is an incomplete write: the log is truncated there, and later segments are
 * deleted. Damage below the start of the log is not an error: whole segments are deleted, and damaged records in the
 * first one are overwritten.
 */
final class LogRecovery {

    private final Disk disk;
    private final long start;
    private final OptionalLong noted;
    private final IntConsumer progress;
    private final Consumer<String> notices;
    private final Segments segments;

    /** The files of non-empty segments, by first offset. */
    private final NavigableMap<Long, DiskFile> files = new TreeMap<>();

    /** Files to delete: empty segments, and index files that do not match a segment. */
    private final Set<String> leftovers = new HashSet<>();

    /** The reason why the log ends before the last file does; empty if it does not. */
    private Optional<String> incomplete = Optional.empty();

    private LogRecovery(Disk disk, Start start, OptionalLong noted, IntConsumer progress, Consumer<String> notices) {
        this.disk = disk;
        this.start = start.offset();
        this.noted = noted;
        this.progress = progress;
        this.notices = notices;
        this.segments = new Segments(disk, start);
    }

    /**
     * Opens the segments on a disk, or creates an empty one. Does not force them.
     *
     * @param start the start of the log
     * @param noted all entries below are known to have been forced; empty if the marker is missing
     * @param progress receives the number of remaining segments before each one is opened; 0 at the end
     * @param notices receives a notice of each change of the files
     * @throws StorageException if forced entries are damaged or missing; no readable entry was changed
     * @throws IOException if the disk cannot be read or written
     */
    static Segments run(Disk disk, Start start, OptionalLong noted, IntConsumer progress, Consumer<String> notices)
            throws IOException {
        LogRecovery recovery = new LogRecovery(disk, start, noted, progress, notices);
        try {
            recovery.findFiles();
            recovery.check();
            recovery.skipTrimmedSegments();
            recovery.removeIncompleteWrites();
            return recovery.segments;
        } catch (IOException | RuntimeException e) {
            for (DiskFile file : recovery.files.values()) {
                file.close();
            }
            throw e;
        } finally {
            progress.accept(0);
        }
    }

    private void findFiles() throws IOException {
        for (String name : disk.list()) {
            if (name.matches("[0-9]{20}\\.index") || name.equals(Repair.NAME)) {
                leftovers.add(name);
            } else if (Segment.firstOf(name).isPresent()) {
                files.put(Segment.firstOf(name).getAsLong(), disk.open(name));
            }
        }
        for (long first : List.copyOf(files.keySet())) {
            if (size(first) == 0) {
                exclude(first);
            }
        }
        // After the empty files are excluded: an empty file at the start does not replace the segment before it.
        for (long first : List.copyOf(files.keySet())) {
            Long next = files.higherKey(first);
            if (next != null && next <= start) {
                exclude(first);
            }
        }
    }

    private void exclude(long first) throws IOException {
        files.remove(first).close();
        leftovers.add(Segment.name(first));
        leftovers.add(Segment.indexName(first));
    }

    /**
     * Skips all segments if they end at or before the start. After an interrupted reset, such entries need not even
     * precede the new start.
     */
    private void skipTrimmedSegments() throws IOException {
        if (!segments.isEmpty() && segments.end() <= start) {
            for (long first : List.copyOf(files.keySet())) {
                exclude(first);
            }
            segments.clear();
            incomplete = Optional.empty();
        }
    }

    private void check() throws IOException {
        int left = files.size();
        for (long first : files.keySet()) {
            progress.accept(left--);
            if (segments.isEmpty() ? first > start : first != segments.end()) {
                endBefore(
                        first,
                        "Entries from offset " + segments.end() + " on are missing: " + locate(first)
                                + " is the next file");
            } else {
                check(first, files.get(first));
            }
            if (incomplete.isPresent()) {
                return;
            }
        }
    }

    private void check(long first, DiskFile file) throws IOException {
        Optional<SegmentIndex> known = readIndex(first);
        if (known.isPresent()) {
            add(new Segment(first, file, known.get()), true);
            return;
        }
        Long next = files.higherKey(first);
        SegmentScan scan = new SegmentScan(file, first, size(first), next == null ? Long.MAX_VALUE : next, read -> {});
        if (scan.damage().isPresent() && scan.index().tip().end() < start) {
            scan.blankBelow(start, scan.index());
            if (scan.damage().isPresent() && scan.index().tip().end() < start) {
                add(new Segment(first, file, scan.index()), false); // all of its entries are trimmed
                return;
            }
            notices.accept(locate(first) + " was damaged below offset " + start
                    + ", the start of the log; blank records have replaced the trimmed ones");
        }
        boolean isAdded = add(new Segment(first, file, scan.index()), false);
        if (isAdded && scan.damage().isPresent()) {
            endWithin(first, scan, next == null);
        } else if (isAdded && next != null && mayBeForced(scan.index().tip().end() - 1)) {
            notices.accept("The index of " + locate(first) + " was missing or damaged, and was rebuilt");
        }
    }

    private boolean add(Segment segment, boolean isSealed) throws IOException {
        boolean epochFalls = !segments.isEmpty()
                && segment.end() > segment.first()
                && segment.index().epochAt(segment.first())
                        < segments.active().index().lastEpoch();
        if (epochFalls) {
            endBefore(segment.first(), "The epoch decreases at the start of " + locate(segment.first()));
        } else {
            segments.add(segment, isSealed);
        }
        return !epochFalls;
    }

    private void endBefore(long first, String why) throws IOException {
        // A crash during a trim can leave gaps below the start.
        if (mayBeForced(Math.max(start, segments.end())) || isForcedBefore(first)) {
            throw Damage.inSegment(disk, why, segments.end());
        }
        incomplete = Optional.of(why);
    }

    private void endWithin(long first, SegmentScan scan, boolean isLast) throws IOException {
        SegmentIndex.Tip tip = scan.index().tip();
        String damage = scan.damage().orElseThrow();
        boolean isForced = mayBeForced(tip.end()) || !isLast && isForcedBefore(files.higherKey(first));
        if (scan.isUnreadable() || isForced && (!isLast || scan.isFollowedByARecord())) {
            throw Damage.of(disk, new DamagedRecordException(first, tip.end(), tip.size(), damage));
        }
        incomplete = Optional.of(damage);
    }

    private boolean mayBeForced(long offset) {
        return noted.isEmpty() || offset < noted.getAsLong();
    }

    /**
     * Returns whether this segment or a later one is sealed. A segment is sealed only after all segments before it have
     * been forced.
     */
    private boolean isForcedBefore(long first) throws IOException {
        for (long later : files.tailMap(first).keySet()) {
            if (readIndex(later).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private Optional<SegmentIndex> readIndex(long first) throws IOException {
        long size = size(first);
        String name = Segment.indexName(first);
        Optional<SegmentIndex> index = leftovers.contains(name)
                ? disk.read(name).flatMap(bytes -> SegmentIndex.decode(bytes, first, size))
                : Optional.empty();
        index.ifPresent(found -> leftovers.remove(name));
        return index;
    }

    /**
     * Removes leftovers from the end, and makes each step durable before the next, so that a crash between them leaves
     * no gap.
     */
    private void removeIncompleteWrites() throws IOException {
        if (incomplete.isPresent()) {
            deleteAfterTheEnd();
        }
        for (String name : leftovers) {
            disk.delete(name);
        }
        if (!leftovers.isEmpty()) {
            disk.force();
        }
        if (incomplete.isPresent() && !segments.isEmpty()) {
            truncateActive();
        }
        if (!segments.hasActive()) {
            segments.roll();
        }
    }

    private void deleteAfterTheEnd() throws IOException {
        int deleted = 0;
        long first = 0;
        while (!files.isEmpty()
                && (segments.isEmpty() || files.lastKey() > segments.active().first())) {
            first = files.lastKey();
            files.get(first).close();
            Truncation.delete(disk, first);
            leftovers.remove(Segment.indexName(first));
            files.remove(first);
            deleted++;
        }
        if (deleted > 0) {
            notices.accept("Deleted " + deleted + " segments from " + locate(first) + " on, left by incomplete"
                    + " writes: the log ends at offset " + segments.end() + " (" + incomplete.get() + ")");
        }
    }

    private void truncateActive() throws IOException {
        Segment active = segments.active();
        long removed = size(active.first()) - active.size();
        if (removed > 0) {
            active.truncateFile();
            notices.accept("Removed " + removed + " bytes off the end of " + locate(active.first())
                    + ", an incomplete write: the log ends at offset " + active.end() + " ("
                    + incomplete.get() + ")");
        }
    }

    private long size(long first) throws IOException {
        long size = files.get(first).size();
        if (size > Integer.MAX_VALUE) {
            throw new IOException(locate(first) + " is larger than any segment: " + size + " bytes");
        }
        return size;
    }

    private String locate(long first) {
        return disk.locate(Segment.name(first));
    }
}
