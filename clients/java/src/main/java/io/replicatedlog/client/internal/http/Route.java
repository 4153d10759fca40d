package io.replicatedlog.client.internal.http;

import io.replicatedlog.client.internal.threads.Backoff;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Selects the node for the next request, and the time of that request.
 *
 * <p>The node that answered last receives the next request, too. After a failure the client tries the other nodes at
 * once. The failed node has to wait for a random time below a bound that doubles up to a limit ("full jitter", M.
 * Brooker, "Exponential Backoff and Jitter", AWS Architecture Blog, 2015). The wait is at least as long as the node has
 * requested, and as long as the client had waited for the failed node.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class Route {

    private static final Backoff BOUNDS = new Backoff(50, 2_000);

    /**
     * Limits the wait that a node requests: a proxy may request an hour although other requests would reach the log.
     */
    private static final int MAX_RETRY_AFTER_MS = 10_000;

    /** The time during which nodes may forward appends, after no node has accepted one itself. */
    private static final long FORWARDING_MS = 60_000;

    /** The time for which a node may answer committed reads without news. */
    private static final long WITHOUT_NEWS_MS = 10_000;

    private final RandomGenerator random;

    /** The earliest time of the next request, for each node. */
    private final long[] notBeforeMs;

    /** The number of failures in a row, for each node. */
    private final int[] failures;

    private int node;

    /** The number of redirects since the last success, and since forwarding was last allowed. */
    private int redirects;

    /** The highest epoch whose primary a search has found. */
    private long epoch;

    private long forwardingUntilMs = Long.MIN_VALUE;

    /** The committed end in the last committed read, and since when the present node has shown it. */
    private long shownEnd = -1;

    private long shownSinceMs;

    /**
     * The target of the next request.
     *
     * @param waitMs the time to wait before the request
     * @param mayForward true if the node may forward an append to the primary, which costs the cluster twice the work
     */
    public record Next(int node, long waitMs, boolean mayForward) {}

    public Route(int nodes, RandomGenerator random) {
        this.random = random;
        this.notBeforeMs = new long[nodes];
        this.failures = new int[nodes];
        this.node = random.nextInt(nodes);
        Arrays.fill(notBeforeMs, Long.MIN_VALUE);
    }

    public synchronized Next next(long nowMs) {
        long waitMs = notBeforeMs[node] <= nowMs ? 0 : notBeforeMs[node] - nowMs;
        return new Next(node, waitMs, nowMs < forwardingUntilMs);
    }

    /** Records a success: the same node receives the next request. */
    public synchronized void succeeded(int by) {
        node = by;
        redirects = 0;
        Arrays.fill(notBeforeMs, Long.MIN_VALUE);
        Arrays.fill(failures, 0);
    }

    /**
     * Records the committed end that a node has shown alone. If it stands still, the next node gets its turn, because a node or a standby
     * site that is cut off answers for ever.
     */
    public synchronized void showed(long committed, long nowMs) {
        if (committed != shownEnd) {
            shownEnd = committed;
            shownSinceMs = nowMs;
        } else if (nowMs - shownSinceMs >= WITHOUT_NEWS_MS) {
            node = (node + 1) % failures.length;
            shownSinceMs = nowMs;
        }
    }

    /**
     * Turns to a node that says that it is the primary. Each epoch counts once, because two URLs may reach the same node.
     *
     * @return false if the epoch is not new
     */
    public synchronized boolean leads(int by, long inEpoch) {
        if (inEpoch <= epoch) {
            return false;
        }
        epoch = inEpoch;
        succeeded(by);
        return true;
    }

    /**
     * Records a failure.
     *
     * @param retryAfterMs the wait that the node has requested; 0 for none
     * @param tookMs the time that the client had waited for the node
     */
    public synchronized void failed(int by, long nowMs, long retryAfterMs, long tookMs) {
        forwardingUntilMs = Long.MIN_VALUE;
        backOff(by, nowMs, Math.max(Math.min(retryAfterMs, MAX_RETRY_AFTER_MS), failures.length == 1 ? 0 : tookMs));
    }

    /**
     * Records that a node is not the primary. After as many such answers as there are nodes, the client cannot reach
     * the primary directly: the client does not know the primary's URL, or the network blocks the connection. From then
     * on nodes may forward appends.
     */
    public synchronized void redirected(int by, long nowMs) {
        backOff(by, nowMs, 0);
        if (++redirects >= failures.length) {
            redirects = 0;
            forwardingUntilMs = nowMs + FORWARDING_MS;
            Arrays.fill(notBeforeMs, Long.MIN_VALUE);
        }
    }

    private void backOff(int from, long nowMs, long leastMs) {
        long boundMs = BOUNDS.ms(failures[from]);
        failures[from]++;
        notBeforeMs[from] = nowMs + Math.max(leastMs, random.nextLong(boundMs + 1));
        if (from == node) {
            for (int i = 1; i < failures.length; i++) {
                int other = (from + i) % failures.length;
                node = notBeforeMs[other] < notBeforeMs[node] ? other : node;
            }
        }
    }
}
