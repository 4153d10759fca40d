package io.replicatedlog.log;

import java.io.IOException;

/**
 * Frees the disk space of trimmed entries on a full disk. A segment can only be deleted as a whole, so a few remaining
 * entries may occupy the space of many. The remaining entries are copied to a new segment, if the reserve has enough
 * free space.
 *
 * <p>The new segment is complete and durable before it is renamed. A crash leaves the old segment, or both. In the
 * second case the old segment is below the start, and {@link LogRecovery} deletes it.
 */
final class Compaction {

    private static final int COPY_BYTES = 1024 * 1024;

    private final Disk disk;
    private final DiskSpace diskSpace;
    private final Segments segments;

    Compaction(Disk disk, DiskSpace diskSpace, Segments segments) {
        this.disk = disk;
        this.diskSpace = diskSpace;
        this.segments = segments;
    }

    /**
     * Returns whether the disk is full, the first segment has more trimmed than remaining bytes, and the remaining
     * bytes can be copied.
     */
    boolean isWorthwhile() throws IOException {
        long start = segments.start().offset();
        long trimmed = segments.bytesBefore(start);
        long kept = segments.of(start).size() - trimmed;
        return trimmed > kept && diskSpace.isShort() && diskSpace.sufficesForCopy(kept);
    }

    /**
     * Copies the remaining entries of the first segment. The caller must exclude appends. The old segment is then below
     * the start, and {@link Segments#trim} removes it. If the disk is too full or an entry cannot be read, the segments
     * stay as they are.
     */
    void run() throws IOException {
        long start = segments.start().offset();
        SegmentIndex index = new SegmentIndex(start);
        try {
            copy(segments.of(start), new Segment(start, disk.open(Repair.NAME), index));
        } catch (IOException | DamagedRecordException e) {
            disk.delete(Repair.NAME);
            return;
        }
        disk.rename(Repair.NAME, Segment.name(start));
        segments.add(new Segment(start, disk.open(Segment.name(start)), index), false);
    }

    /** Fills a new segment with the entries of another one from its own first offset on, forces it, and closes it. */
    static void copy(Segment from, Segment copy) throws IOException, DamagedRecordException {
        try (copy) {
            copy.truncateFile();
            for (long next = copy.first(); next < from.end(); next = copy.end()) {
                copy.append(from.read(next, Integer.MAX_VALUE, COPY_BYTES));
            }
            copy.force();
        }
    }
}
