package io.replicatedlog.log.segments;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.util.function.IntConsumer;

/**
 * Replaces a segment with a copy that lacks its trimmed entries and its erased messages. The file is not changed in
 * place, because a crash in the middle would damage the remaining entries.
 *
 * <p>{@link #copy} writes a temporary file and forces it; {@link #install} renames that file. So a crash leaves the old
 * segment or the new one. If the copy starts later, and so has another name, a crash can leave both. Then the old
 * segment is below the start, and {@link LogRecovery} deletes it.
 *
 * <p>Not thread-safe. The caller ensures that the old segment receives no append between the last copy and the install.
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
    private final Erasures erasures;
    private final SegmentIndex index;

    /**
     * Changes no file yet.
     *
     * @param temporary the name of the copy until it is installed
     * @param start of the log
     */
    SegmentRewrite(Disk disk, String temporary, Segment old, long start, Erasures erasures) {
        this.disk = disk;
        this.temporary = temporary;
        this.old = old;
        this.first = Math.max(start, old.first());
        this.erasures = erasures;
        this.index = new SegmentIndex(first);
    }

    /** Returns whether the copy would differ from the old segment. Searches that segment if the plan cannot tell. */
    boolean isNeeded(ErasePlan plan) throws IOException, DamagedRecordException {
        if (first > old.first()) {
            return true;
        }
        long end = Math.min(old.end(), plan.until());
        if (first >= end || !plan.places().maySelect(first, end)) {
            return false;
        }
        for (long next = first; next < end; ) {
            Records some = old.read(next, Integer.MAX_VALUE, COPY_BYTES);
            if (!some.equals(erasures.apply(some))) {
                return true;
            }
            next = some.end();
            plan.pace().accept(some.sizeInBytes());
        }
        return false;
    }

    /**
     * Writes the records that remain to the temporary file, and forces it. A further call adds what was appended since.
     * The log is unchanged.
     */
    void copy(IntConsumer pace) throws IOException, DamagedRecordException {
        long end = old.end();
        try (Segment copy = new Segment(first, disk.open(temporary), index)) {
            if (copy.size() == 0) {
                copy.truncateFile();
            }
            while (copy.end() < end) {
                Records some = old.read(copy.end(), Integer.MAX_VALUE, COPY_BYTES);
                copy.append(erasures.apply(some));
                copy.force(); // piece by piece: one large force would delay those of appends
                pace.accept(some.sizeInBytes());
            }
        }
    }

    /** The size of the records that the old segment has received since the last copy, roughly. */
    long missingBytes() {
        long end = index.tip().end();
        return end >= old.end() ? 0 : old.size() - old.index().floor(end).position();
    }

    /** The size of the copied records. */
    int sizeInBytes() {
        return index.tip().size();
    }

    /**
     * Gives the copy its name; durable on return. The old index file goes first, because it must never stand beside a
     * segment that it does not describe.
     *
     * @return the new segment, which the caller adds to the segments
     */
    Segment install() throws IOException {
        if (first == old.first()) {
            disk.delete(Segment.indexName(first));
            disk.force();
        }
        return new Segment(first, disk.openAs(temporary, Segment.name(first)), index);
    }

    /** Deletes the temporary file, if it exists. */
    void discard() throws IOException {
        disk.delete(temporary);
    }
}
