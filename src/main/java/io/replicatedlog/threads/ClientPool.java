package io.replicatedlog.threads;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Adds virtual threads to a few platform threads that write to clients. Both kinds take their tasks from one queue, but the
 * virtual ones exist only while slow clients block the others, so normal load never depends on a free carrier.
 *
 * <p>A virtual thread runs many tasks, because Open Liberty keeps direct buffers for each thread.
 */
final class ClientPool {

    private final ThreadPoolExecutor platform;
    private final ThreadPoolExecutor virtual;
    private final ElasticPool sizing;

    /**
     * @param platform receives the tasks; has a fixed size, and a queue without a limit
     * @param most the largest number of virtual threads
     */
    ClientPool(String purpose, ThreadPoolExecutor platform, ThreadFactory virtualThreads, int most) {
        this.platform = platform;
        this.virtual = new ThreadPoolExecutor(0, 1, 0, SECONDS, platform.getQueue(), virtualThreads);
        this.sizing = new ElasticPool(purpose, () -> virtual, 0, most);
    }

    /** As {@link ElasticPool#look}. */
    long look() {
        return sizing.look();
    }

    /** Ends the threads after the waiting tasks. */
    void stop() {
        virtual.shutdown();
        platform.shutdown();
    }

    /** Interrupts the threads, and returns the waiting tasks. */
    List<Runnable> stopNow() {
        List<Runnable> waiting = platform.shutdownNow();
        virtual.shutdownNow();
        return waiting;
    }
}
