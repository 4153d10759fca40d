package io.replicatedlog.threads;

import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Sizes a thread pool whose tasks are usually short, but may block for long on a client or on another node. A few threads
 * run the short tasks, because a thread for each would cost more than the tasks. If the pool starts no waiting task from
 * one {@link #look} to the next, all its threads are blocked, and the pool doubles. So 1,000 blocked tasks delay another
 * task by about a dozen looks. After 10 s without such a stall, the pool shrinks at the first look at which most of its
 * threads are idle. One look must be enough: a pause of the machine also doubles the pool, and a steady load would keep it large and slow.
 *
 * <p>Not thread-safe: one thread calls {@link #look}, as often as that method asks for.
 */
final class ElasticPool {

    static final long LOOK_MS = 20;

    /** The time between two looks at a pool of the normal size in which no task waits. */
    static final long IDLE_LOOK_MS = 100;

    static final int CALM_LOOKS = (int) (10_000 / LOOK_MS);

    private static final Logger LOG = Logger.getLogger(ElasticPool.class.getName());

    private final String purpose;
    private final Supplier<ThreadPoolExecutor> pool;
    private final int few;
    private final int most;

    /** The first waiting task at the last look; {@code null} if no task waited. */
    private Runnable waited;

    /** The number of looks in a row without a stall, up to {@link #CALM_LOOKS}. */
    private int calmLooks;

    /** True if the limit has been logged since the pool last shrank. */
    private boolean hasWarned;

    /**
     * @param purpose completes "threads for", in a log line
     * @param pool has a queue without a limit
     * @param few the normal number of threads; 0 if another pool serves the same queue
     * @param most the largest number of threads: if that many tasks block, other tasks wait
     */
    ElasticPool(String purpose, Supplier<ThreadPoolExecutor> pool, int few, int most) {
        this.purpose = purpose;
        this.pool = pool;
        this.few = few;
        this.most = most;
    }

    /**
     * Never throws.
     *
     * @return the time until the next look, in milliseconds
     */
    long look() {
        try {
            ThreadPoolExecutor threads = pool.get();
            resize(threads, Math.max(few, Math.min(most, wanted(threads))));
            return waited == null && threads.getCorePoolSize() == few ? IDLE_LOOK_MS : LOOK_MS;
        } catch (RuntimeException | Error e) { // an Error too: the system may have no free thread
            BrokenClasses.check(e);
            LOG.log(FINE, e, () -> "Cannot resize the threads for " + purpose + "; the next look tries again");
            return LOOK_MS;
        }
    }

    private int wanted(ThreadPoolExecutor threads) {
        int size = threads.getCorePoolSize();
        Runnable waits = threads.getQueue().peek();
        boolean isBlocked = waits != null && waits == waited;
        waited = waits;
        if (isBlocked) {
            calmLooks = 0;
            threads.prestartAllCoreThreads(); // the system may have refused a thread before
            int busy = threads.getActiveCount();
            if (busy >= most && !hasWarned) {
                hasWarned = true;
                LOG.warning("All " + most + " threads for " + purpose + " are blocked, probably by slow clients");
            }
            // Idle threads beside a waiting task lack a processor. More threads would not help.
            return busy >= size ? Math.max(2, 2 * busy) : size;
        }
        calmLooks = Math.min(calmLooks + 1, CALM_LOOKS);
        if (size == few || calmLooks < CALM_LOOKS) {
            return size;
        }
        int busy = threads.getActiveCount();
        if (4 * busy > size) {
            return size;
        }
        calmLooks = 0;
        hasWarned = false;
        return 2 * busy;
    }

    /** Sets both limits in an order that keeps the maximum at or above the core size. Lowering the maximum ends idle threads at once. */
    private static void resize(ThreadPoolExecutor threads, int wanted) {
        if (wanted > threads.getCorePoolSize()) {
            threads.setMaximumPoolSize(wanted);
            threads.setCorePoolSize(wanted);
        } else if (wanted < threads.getCorePoolSize()) {
            threads.setCorePoolSize(wanted);
            threads.setMaximumPoolSize(Math.max(1, wanted));
        }
    }
}
