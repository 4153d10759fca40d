package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import java.io.IOException;

/**
 * Replaces a segment with a copy that lacks its first entries. The file is not changed in place, because a crash in
 * the middle would damage the remaining entries.
 *
 * <p>{@link #copy} writes a temporary file and forces it; {@link #install} renames that file. So a crash leaves the old
 * segment, or both. In the second case the old segment is below the start, and {@link LogRecovery} deletes it.
 *
 * <p>Not thread-safe. The caller ensures that the old segment receives no append between the two steps.
 */
final class SegmentRewrite {

    /** The temporary file of a rewrite that holds no lock while it copies. */
    static final String ERASING = "erasing";

    /**
     * The temporary file of a rewrite that holds the locks of the log. It may run during the other kind of rewrite, and
     * so needs another name. It never runs during a repair.
     */
    static final String COMPACTING = Repair.NAME;

    private static final int COPY_BYTES = 1024 * 1024;

    private final Disk disk;
    private final String temporary;
    private final Segment old;
    private final long first;
    private final SegmentIndex index;

    /**
     * Changes no file yet.
     *
     * @param temporary the name of the copy until it is installed
     * @param first the first offset of the copy; at most the start of the log
     */
    SegmentRewrite(Disk disk, String temporary, Segment old, long first) {
        this.disk = disk;
        this.temporary = temporary;
        this.old = old;
        this.first = first;
        this.index = new SegmentIndex(first);
    }

    /** Writes the records that remain to the temporary file, and forces it. The log is unchanged. */
    void copy() throws IOException, DamagedRecordException {
        try (Segment copy = new Segment(first, disk.open(temporary), index)) {
            copy.truncateFile();
            for (long next = first; next < old.end(); next = copy.end()) {
                copy.append(old.read(next, Integer.MAX_VALUE, COPY_BYTES));
            }
            copy.force();
        }
    }

    /** The size of the copied records. */
    int sizeInBytes() {
        return index.tip().size();
    }

    /**
     * Makes the copy a segment; durable on return. The old segment is then below the start, and {@link Segments#trim}
     * removes it.
     */
    void install(Segments segments) throws IOException {
        disk.rename(temporary, Segment.name(first));
        segments.add(new Segment(first, disk.open(Segment.name(first)), index), false);
    }

    /** Deletes the temporary file, if it exists. */
    void discard() throws IOException {
        disk.delete(temporary);
    }
}
