package io.replicatedlog.log;

import static java.util.logging.Level.FINE;

import java.io.IOException;
import java.util.logging.Logger;

/**
 * Removes trimmed entries from the disk while their segment still has others. The remaining entries are copied to a new
 * segment without a lock, so appends continue. A crash leaves the old segment, or both, as after a {@link Compaction}.
 *
 * <p>One thread at a time runs it.
 */
final class Erasure {

    private static final Logger LOG = Logger.getLogger(Erasure.class.getName());

    /** The file of the copy, until it is complete. */
    static final String NAME = "erasing";

    private final Disk disk;
    private final long reserveBytes;
    private final LogLocks locks;
    private final FailureLatch failure;
    private final ReadView view;

    Erasure(Disk disk, long reserveBytes, LogLocks locks, FailureLatch failure, ReadView view) {
        this.disk = disk;
        this.reserveBytes = reserveBytes;
        this.locks = locks;
        this.failure = failure;
        this.view = view;
    }

    /** As {@link SegmentedLog#erase}. */
    long run() {
        try {
            disk.delete(NAME); // of a process that was killed
            long start;
            long changes;
            Segment old;
            synchronized (locks.appending) {
                start = view.start();
                if (failure.get() != null || view.segments().of(start).first() == start) {
                    return 0;
                }
                old = view.segments().of(start);
                if (disk.usableBytes() < 2 * reserveBytes + old.size()) {
                    return 0;
                }
                if (old.equals(view.segments().active())) {
                    view.segments().roll();
                }
                changes = view.changes();
            }
            return replace(old, start, changes);
        } catch (IOException | DamagedRecordException | IndexOutOfBoundsException | StorageException e) {
            // The segment was trimmed or truncated meanwhile, or other reads and writes report the failure.
            LOG.log(FINE, "Trimmed entries are not erased yet", e);
            return 0;
        }
    }

    private long replace(Segment old, long start, long changes) throws IOException, DamagedRecordException {
        SegmentIndex index = new SegmentIndex(start);
        try {
            Compaction.copy(old, new Segment(start, disk.open(NAME), index));
            locks.exclusively(() -> {
                if (failure.get() == null
                        && view.changes() == changes
                        && view.segments().contains(old)) {
                    failure.attempt("Cannot erase trimmed entries", () -> swap(start, index));
                }
            });
            return index.tip().size();
        } finally {
            disk.delete(NAME);
        }
    }

    private void swap(long start, SegmentIndex index) throws IOException {
        Segments segments = view.segments();
        if (index.tip().end() > start) { // otherwise the next segment has the same name
            disk.rename(NAME, Segment.name(start));
            segments.add(new Segment(start, disk.open(Segment.name(start)), index), false);
        }
        segments.delete(view.trim(segments.start()));
    }
}
