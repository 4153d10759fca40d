package io.replicatedlog.log;

import java.io.IOException;
import java.util.List;

/**
 * Changes the entries of a {@link SegmentedLog}: appends, forces, truncates, trims and resets.
 *
 * <p>After a {@link StorageException}, the log refuses appends until it is reopened. A failed force is never repeated
 * for the same bytes: a system may have dropped the data that it could not write, and report success for the next
 * force.
 */
final class LogWriter {

    private final Disk disk;
    private final LogLocks locks;
    private final FailureLatch failure;
    private final LogFiles files;
    private final ReadView view;
    private final DurableOffset durable;
    private final SegmentWriter segmentWriter;

    LogWriter(Disk disk, LogLocks locks, FailureLatch failure, LogFiles files, SegmentWriter segmentWriter) {
        this.disk = disk;
        this.locks = locks;
        this.failure = failure;
        this.files = files;
        this.view = files.view();
        this.durable = files.durable();
        this.segmentWriter = segmentWriter;
    }

    /** As {@link Log#append(long, long, byte[], List)}. */
    long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        synchronized (locks.appending) {
            Records records = Records.encode(view.end(), epoch, timestamp, labels, messages);
            append(records);
            return records.first();
        }
    }

    /** As {@link Log#append(Records)}. */
    void append(Records records) {
        synchronized (locks.appending) {
            failure.check();
            if (records.first() != view.end()) {
                throw new IllegalArgumentException("Records from " + records.first() + " at end " + view.end());
            }
            if (records.isEmpty()) {
                return;
            }
            long epoch = records.epochAt(records.first());
            long last = view.epochBefore(view.end());
            if (epoch < last) {
                throw new IllegalArgumentException("Epoch " + epoch + " after " + last);
            }
            segmentWriter.append(records);
        }
    }

    /** As {@link Log#force}. */
    long force() {
        synchronized (locks.forcing) {
            DurableOffset.Forced target;
            PendingForce pending;
            synchronized (locks.appending) {
                failure.check();
                files.diskSpace().queryAgain();
                target = files.written();
                if (target.end() == durable.end()) {
                    return durable.end();
                }
                pending = view.segments().pendingForce();
            }
            failure.attempt("Cannot force the log to disk", pending::force);
            synchronized (locks.appending) {
                failure.attempt("Cannot write the marker of the durable offset", () -> durable.raise(target));
            }
            if (pending.hasComplete()) {
                failure.attempt("Cannot force the marker of the durable offset to disk", durable::force);
            }
            return durable.end();
        }
    }

    /** As {@link Log#truncate}. */
    void truncate(long newEnd) {
        locks.exclusively(() -> {
            failure.check();
            if (newEnd < view.start()) {
                throw new IllegalArgumentException(
                        "A log that starts at offset " + view.start() + " cannot end at " + newEnd);
            }
            if (newEnd < view.end()) {
                segmentWriter.saveFrom(newEnd);
                failure.attempt("Cannot truncate the log", () -> files.truncate(newEnd));
            }
        });
    }

    /** As {@link Log#trim}. */
    void trim(long next) {
        synchronized (locks.forcing) {
            failure.check();
            if (next > durable.end()) {
                throw new IllegalArgumentException(
                        "A log that is durable up to offset " + durable.end() + " cannot start at " + next);
            }
            if (next > view.start()) {
                trim(new Start(next, view.epochBefore(next)));
            }
        }
    }

    /** Stores the new start first: if a crash leaves trimmed files, the next start deletes them. */
    private void trim(Start next) {
        failure.attempt("Cannot store the start offset of the log", () -> {
            try {
                next.store(disk);
            } catch (NoSpaceException e) {
                throw new LogFullException(
                        e.getMessage() + "; the log was not trimmed, because its new start offset cannot be stored");
            }
        });
        int bytesBefore = view.segments().bytesBefore(next.offset());
        List<Segment> trimmed;
        synchronized (locks.appending) {
            if (next.offset() == view.end()) {
                segmentWriter.replaceActive();
            }
            trimmed = files.trim(next, bytesBefore);
        }
        failure.attempt("Cannot delete trimmed segments", () -> view.segments().delete(trimmed));
        Compaction compaction = new Compaction(disk, files.diskSpace(), view.segments());
        boolean isCompacted = failure.query(DiskSpace.QUERY_FAILED, compaction::isWorthwhile);
        synchronized (locks.appending) {
            if (isCompacted) {
                failure.attempt("Cannot free the disk space of trimmed entries", () -> {
                    compaction.run();
                    view.segments().delete(view.trim(next));
                });
            }
            files.diskSpace().queryAgain();
        }
    }

    /** As {@link Log#resetTo}. */
    void resetTo(long first, long epoch, long committed) {
        locks.exclusively(() -> {
            failure.check();
            long uncommitted = Math.max(view.start(), committed);
            if (uncommitted < view.end()) {
                segmentWriter.saveFrom(uncommitted);
            }
            try {
                failure.attempt("Cannot reset the log to offset " + first, () -> files.reset(new Start(first, epoch)));
            } finally {
                files.startIncarnation();
            }
        });
    }

    /** Forces all entries if the storage works, and closes the files. */
    void close() throws IOException {
        try {
            if (failure.get() == null) {
                force();
                durable.force();
            }
        } finally {
            synchronized (locks.forcing) {
                synchronized (locks.appending) {
                    failure.failed("The log is closed", new IOException("the node is stopping"));
                    files.close();
                }
            }
        }
    }
}
