package io.replicatedlog.primary;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Delays a step for a moment so that it covers more requests: a replicate call or a force costs nearly the same for one
 * entry as for fifty. The step waits for as many requests as the previous one covered, within bounds. So a single client
 * never waits, whatever the size of its requests, and with many clients the batches grow.
 *
 * <p>Thread-safe. One thread at a time runs the steps; any number of threads append.
 */
final class BatchDelay {

    /** A step with this many entries need not wait: its own cost no longer matters. */
    private static final int ENOUGH = 500;

    /** After a pause of this many longest waits, the clients of the previous step are not expected again. */
    private static final int PAUSE_WAITS = 20;

    /** While requests queue for a thread, a step may wait this many times as long. */
    private static final int BACKLOG_WAITS = 5;

    private final long mostNs;
    private final BooleanSupplier hasBacklog;
    private final AtomicLong requests = new AtomicLong();

    /** The number of requests when the previous step started, and how many of them were new. */
    private long covered;

    private long served;
    private long servedNs;

    private volatile long wanted;

    /** The thread that waits for {@link #wanted} requests; {@code null} if none waits. */
    private volatile Thread waiting;

    /** @param mostNs the longest wait, in nanoseconds */
    BatchDelay(long mostNs) {
        this(mostNs, () -> false);
    }

    /** @param hasBacklog whether requests queue for a thread. An early step would only take the processor from them */
    BatchDelay(long mostNs, BooleanSupplier hasBacklog) {
        this.mostNs = mostNs;
        this.hasBacklog = hasBacklog;
    }

    /**
     * Waits until the step covers enough requests, or the longest wait is over.
     *
     * @param entries the number that the step would cover now
     */
    void await(long entries) {
        long startNs = System.nanoTime();
        wanted = covered + served;
        if (served > 1 && entries < ENOUGH && startNs - servedNs < PAUSE_WAITS * mostNs) {
            waiting = Thread.currentThread();
            awaitRequests(startNs + mostNs);
            for (int waits = 2; waits <= BACKLOG_WAITS && hasBacklog.getAsBoolean(); waits++) {
                awaitRequests(startNs + waits * mostNs);
            }
            waiting = null;
        }
        long now = requests.get();
        served = now - covered;
        covered = now;
        servedNs = startNs;
    }

    private void awaitRequests(long untilNs) {
        for (long left = untilNs - System.nanoTime();
                left > 0 && requests.get() < wanted;
                left = untilNs - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }

    /** Counts a request whose entries are in the log. */
    void appended() {
        long count = requests.incrementAndGet();
        Thread who = waiting;
        if (who != null && count >= wanted) {
            LockSupport.unpark(who);
        }
    }
}
