package io.replicatedlog.client.consumer;

/**
 * Measures, for a standby, how long the owner has been silent although it has work. The lease is measured in parts, and a read of the
 * position ends each part. So time without a log does not count. Not thread-safe.
 */
final class OwnerSilence {

    private static final int LEASE_PARTS = 6;

    /** The time in which an idle owner can renew a lease that is long over. */
    private static final long HEAD_START_MS = 500;

    private int parts;

    /** The start of the next part; {@link Alarm#NEVER} while none runs. */
    private long partStartMs = Alarm.NEVER;

    /** Set if the instance has found the position at its start, long after the end of that lease. */
    private boolean isFoundStale;

    /** @param wasIdle true if the owner's lease was over before the first unread entry came */
    boolean isLongEnough(boolean wasIdle) {
        return parts >= (isLongOver(wasIdle) ? 1 : LEASE_PARTS);
    }

    /** Returns whether the read is due that ends a part. */
    boolean isPartOver(long leaseMs, boolean wasIdle, Alarm alarm) {
        partStartMs = Math.min(partStartMs, alarm.nowMs());
        return alarm.isDue(partStartMs + (isLongOver(wasIdle) ? HEAD_START_MS : leaseMs / LEASE_PARTS + 1));
    }

    private boolean isLongOver(boolean wasIdle) {
        return isFoundStale || wasIdle;
    }

    /** @param endsPart true if the answer shows that the log was there for a part */
    void noteRead(boolean endsPart) {
        parts += endsPart ? 1 : 0;
        partStartMs = Alarm.NEVER;
    }

    void noteStalePosition() {
        isFoundStale = true;
    }

    void noteNewPosition() {
        isFoundStale = false;
        forget();
    }

    void forget() {
        parts = 0;
        partStartMs = Alarm.NEVER;
    }
}
