package io.replicatedlog.protocol;

/**
 * The size limit for the records in one call: halved after a time-out, and doubled after a success. A slow link can
 * therefore still complete calls within the time-out.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class CallSize {

    /** The smallest size after repeated time-outs, in bytes, unless the limit is lower. */
    public static final int MIN_BYTES = 4096;

    private final int limit;
    private int bytes;

    /** @param limit the first and largest size, in bytes; at least 1 */
    public CallSize(int limit) {
        this.limit = limit;
        this.bytes = limit;
    }

    public synchronized int bytes() {
        return bytes;
    }

    /** A call with records timed out, or was refused as too large. */
    public synchronized void tooMuch() {
        bytes = Math.max(Math.min(MIN_BYTES, limit), bytes / 2);
    }

    /** A call with records succeeded. */
    public synchronized void succeeded() {
        bytes = (int) Math.min(limit, bytes * 2L);
    }

    /**
     * A call with records succeeded. The size grows only as far as the next call is expected to meet a target: on a thin link, doubling
     * would let every other call time out. It does not shrink, because the time may be that of a slow disk.
     */
    public synchronized void succeeded(long tookMs, long targetMs) {
        long fitting = bytes * targetMs / Math.max(1, tookMs);
        bytes = (int) Math.max(bytes, Math.min(Math.min(limit, bytes * 2L), fitting));
    }
}
