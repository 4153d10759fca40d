package io.replicatedlog.client;

/**
 * Derives two limits from the speed at which the log answers: the size of a request that arrives before the client gives up on the
 * node, and the backlog that the log can answer before it expires.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}.
 */
final class Pace {

    /** The size limit of requests at the start, and on a slow network. */
    private static final int SMALL_REQUEST_BYTES = 256 * 1024;

    /** The part of a time-out that the client plans to use; the rest is for a log that becomes slower. */
    private static final double SHARE = 0.25;

    /** The duration of requests after which the weight of older ones is halved. */
    private static final long MEMORY_MS = 2_000;

    private final long timeoutMs;
    private final long answerTimeoutMs;

    /** Below the configured limit after the log, or a proxy in front of the log, has refused a request for its size. */
    private int maxRequestBytes;

    private long requestBytes = SMALL_REQUEST_BYTES;

    // The recent answers. Before the first one, the client assumes one small request in a second.
    private double recentBatches = 1;
    private double recentBytes = SMALL_REQUEST_BYTES;
    private double recentMs = 1_000;

    /** @param timeoutMs the time after which an append expires */
    Pace(int maxRequestBytes, long timeoutMs, long answerTimeoutMs) {
        this.maxRequestBytes = maxRequestBytes;
        this.timeoutMs = timeoutMs;
        this.answerTimeoutMs = answerTimeoutMs;
    }

    /** Returns the size that the log accepts, as far as the client knows. */
    int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Returns the size of a request that the network transfers in time. Twice this size still arrives in time. */
    int requestBytes() {
        return (int) Math.min(requestBytes, maxRequestBytes);
    }

    /** Lowers the size limit for good, because a larger request was refused. */
    void limitTo(int bytes) {
        maxRequestBytes = Math.min(maxRequestBytes, bytes);
    }

    /** Records an answer for a number of batches, whose messages have this size. */
    void answered(int batches, long bytes, long tookMs) {
        long ms = Math.max(1, tookMs);
        long inTime = Math.max(SMALL_REQUEST_BYTES, (long) (SHARE * answerTimeoutMs * bytes / ms));
        requestBytes = ms > 2 * SHARE * answerTimeoutMs ? inTime : Math.max(requestBytes, inTime);
        double weight = recentMs > MEMORY_MS ? 0.5 : 1;
        recentBatches = weight * recentBatches + batches;
        recentBytes = weight * recentBytes + bytes;
        recentMs = weight * recentMs + ms;
    }

    /** Returns whether an append behind this backlog can expect its answer in time. One request may always wait. */
    boolean hasTimeFor(int batches, long bytes) {
        double times = SHARE * timeoutMs / recentMs;
        return batches <= Math.max(1, times * recentBatches) && bytes <= Math.max(requestBytes(), times * recentBytes);
    }
}
