package io.replicatedlog.primary;

import io.replicatedlog.protocol.NodeTimes;

/**
 * Decides from measurements of the link to one secondary whether calls overlap, how far apart they start, and how many bytes may be in
 * flight. Without a measurement they do not overlap.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link ReplicationProgress}.
 */
final class LinkPace {

    /** The most calls in flight. */
    static final int MAX_CALLS = 16;

    /**
     * No further call starts while this many large calls, or the bytes of this many full batches, are in flight. Each call has its own
     * connection, and more of them would crowd out the pings if the link turns thin.
     */
    static final int MAX_BATCHES = 4;

    /** Calls that are closer together cost more CPU time than they save in latency. */
    static final long MIN_GAP_MS = 2;

    /** So many small calls fit into one full batch. */
    private static final int SMALL_PER_BATCH = 32;

    /** With a shorter round trip, waiting for the answer costs nothing, and makes the next batch larger. */
    private static final long MIN_TRIP_NS = 1_000_000;

    /** If an fsync takes more round trips than this, another call would only wait for the disk. */
    private static final int TRIPS_PER_FSYNC = 4;

    /** The time for which the bytes in flight may occupy the link, beyond a round trip. */
    private static final long QUEUE_MS = 100;

    /** The shortest round trip counts for this long. Longer ones may only show that a node is busy. */
    private static final long TRIP_LASTS_MS = 10_000;

    private final int maxBatchBytes;

    private boolean isMeasured;

    /** The shortest recent round trip. The first call is a probe, so it starts with a true one. */
    private long tripNs = Long.MAX_VALUE;

    private long tripMeasuredMs;
    private long fsyncMs;
    private long bytes;

    LinkPace(int maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
    }

    /**
     * Notes the time of an acknowledged call.
     *
     * @param load the bytes in flight with it. On a thin link, a large load takes far longer than a round trip
     */
    void timed(long nowMs, long callNs, NodeTimes reported, long load) {
        long ns = callNs - reported.storeMs() * 1_000_000L;
        if (ns <= tripNs || isSmall(load) && nowMs - tripMeasuredMs > TRIP_LASTS_MS) {
            tripNs = ns;
            tripMeasuredMs = nowMs;
        }
        fsyncMs = reported.fsyncMs();
        isMeasured = true;
    }

    /** Notes that the secondary has stored so many bytes within this time. The window shrinks on a thin link, so calls do not time out. */
    void delivered(long count, long tookMs) {
        if (isMeasured) {
            bytes = Math.min((long) MAX_BATCHES * maxBatchBytes, count * (tripMs() + QUEUE_MS) / Math.max(1, tookMs));
        }
    }

    /** Ends the overlapping until the next call was timed, and starts again with few bytes. */
    void forget() {
        isMeasured = false;
        bytes = 0;
    }

    /** Returns whether another call may join those in flight. */
    boolean hasRoom(int calls, int largeCalls, long bytesInFlight) {
        return isMeasured
                && tripNs >= MIN_TRIP_NS
                && fsyncMs * 1_000_000 <= TRIPS_PER_FSYNC * tripNs
                && calls < MAX_CALLS
                && largeCalls < MAX_BATCHES
                && (isSmall(bytesInFlight) || bytesInFlight < bytes);
    }

    /** The time from a call of this size to the next one, which spreads the window over the time of one call. */
    long gapMs(int lastBytes) {
        int calls = isSmall(lastBytes) ? MAX_CALLS : MAX_BATCHES;
        return Math.max(MIN_GAP_MS, (tripMs() + fsyncMs + calls - 1) / calls);
    }

    /** Returns whether the time that these bytes take does not depend on the bandwidth. */
    boolean isSmall(long count) {
        return count <= maxBatchBytes / SMALL_PER_BATCH;
    }

    private long tripMs() {
        return Math.max(0, tripNs / 1_000_000);
    }
}
