package io.replicatedlog.log;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets slow readers delay the trimming of one node's log. All holds are ignored while less than a tenth of the log's space, used and
 * free, is free: appends matter more than a reader.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during a trim or a call to the disk.
 */
public final class Holds {

    /** The largest ratio of used to free space at which holds count. */
    private static final int MAX_USED_PER_FREE = 9;

    private final Log log;
    private final LongSupplier freeBytes;
    private final Set<Hold> holds = new HashSet<>();

    /** The start offset that a running trim will set; 0 if no trim runs. */
    private long trimming;

    /** @param freeBytes the space that the log can still grow into */
    public Holds(Log log, LongSupplier freeBytes) {
        this.log = log;
        this.freeBytes = freeBytes;
    }

    /** Keeps the entries from an offset on, until it is closed or has expired. */
    public final class Hold implements AutoCloseable {

        private final long first;
        private final BooleanSupplier isExpired;
        private volatile long next;

        private Hold(long first, BooleanSupplier isExpired) {
            this.first = first;
            this.next = first;
            this.isExpired = isExpired;
        }

        /** The start of the log when this hold was taken. */
        public long first() {
            return first;
        }

        /** Releases the entries below this offset. */
        public void advance(long offset) {
            next = offset;
        }

        @Override
        public void close() {
            synchronized (Holds.this) {
                holds.remove(this);
            }
        }
    }

    /** Returns whether a backup is running. */
    public synchronized boolean isInUse() {
        return holds.stream().anyMatch(hold -> !hold.isExpired.getAsBoolean());
    }

    /** Holds all entries that are not being trimmed already. */
    public synchronized Hold take(BooleanSupplier isExpired) {
        Hold hold = new Hold(Math.max(log.start(), trimming), isExpired);
        holds.add(hold);
        return hold;
    }

    /**
     * Trims as far as the holds allow. The caller tries again later for the rest.
     *
     * @param wanted the new start without holds
     * @param trim trims the log to an offset; not called if that is not above the start
     */
    public void trim(long wanted, LongConsumer trim) {
        boolean isShort = isHeld() && freeBytes.getAsLong() < log.sizeInBytes() / MAX_USED_PER_FREE;
        long allowed = begin(wanted, isShort);
        try {
            if (allowed > log.start()) {
                trim.accept(allowed);
            }
        } finally {
            end();
        }
    }

    private synchronized boolean isHeld() {
        return !holds.isEmpty();
    }

    private synchronized long begin(long wanted, boolean isShort) {
        holds.removeIf(hold -> hold.isExpired.getAsBoolean());
        trimming =
                isShort ? wanted : holds.stream().mapToLong(hold -> hold.next).reduce(wanted, Math::min);
        return trimming;
    }

    private synchronized void end() {
        trimming = 0;
    }
}
