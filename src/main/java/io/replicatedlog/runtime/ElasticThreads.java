package io.replicatedlog.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.logging.Level.FINE;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * An executor for tasks that are usually short but may block for long. A few threads run the short tasks one after the
 * other, because a thread for each would cost more than the tasks. For each task that has run for {@value #PATIENCE_MS}
 * to twice {@value #PATIENCE_MS} ms, the executor adds two threads until the task ends. Thread-safe.
 */
final class ElasticThreads implements Executor {

    private static final Logger LOG = Logger.getLogger(ElasticThreads.class.getName());

    private static final long PATIENCE_MS = 100;
    private static final int IDLE_S = 10;

    private final int few;
    private final int most;
    private final Scheduler scheduler;
    private final ThreadPoolExecutor threads;
    private final Executor patient;

    private final Set<Runnable> running = ConcurrentHashMap.newKeySet();

    /** True if a call of {@link #look} is scheduled. */
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** The tasks that were running at the last look. Used only by {@link #look}, which never overlaps itself. */
    private Set<Runnable> ranBefore = Set.of();

    /**
     * @param few the normal number of threads, at least 1
     * @param most the largest number of threads: if that many tasks block, other tasks wait
     */
    ElasticThreads(int few, int most, ThreadFactory factory, Scheduler scheduler) {
        this.few = few;
        this.most = most;
        this.scheduler = scheduler;
        threads = new ThreadPoolExecutor(few, few, IDLE_S, SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
        patient = new RetryingExecutor(threads, scheduler);
    }

    /**
     * Runs a task as soon as a thread is free.
     *
     * @throws RejectedExecutionException after {@link #stop}
     */
    @Override
    public void execute(Runnable task) {
        if (threads.isShutdown()) {
            throw new RejectedExecutionException("the executor has stopped");
        }
        patient.execute(() -> run(task));
        watch();
    }

    private void run(Runnable task) {
        running.add(task);
        try {
            task.run();
        } finally {
            running.remove(task);
        }
    }

    /**
     * Interrupts the running tasks.
     *
     * @return the tasks that have not started
     */
    public List<Runnable> stop() {
        return threads.shutdownNow();
    }

    private void watch() {
        if (isWatched.compareAndSet(false, true)) {
            try {
                scheduler.after(PATIENCE_MS, this::look);
            } catch (RuntimeException | Error e) { // an Error too: the system may have no free thread
                isWatched.set(false);
                LOG.log(FINE, "Cannot check for blocked tasks now; the next task schedules the check again", e);
            }
        }
    }

    private void look() {
        try {
            Set<Runnable> runs = Set.copyOf(running);
            long blocked = runs.stream().filter(ranBefore::contains).count();
            ranBefore = runs;
            resize((int) Math.min(most, few + 2 * blocked));
        } finally { // also if the system refuses more threads
            isWatched.set(false);
            if (!running.isEmpty()
                    || threads.getPoolSize() > few
                    || !threads.getQueue().isEmpty()) {
                watch();
            }
        }
    }

    /**
     * Sets both limits in an order that keeps the maximum at or above the core size. Lowering the maximum ends idle
     * threads at once.
     */
    private void resize(int wanted) {
        if (wanted > threads.getCorePoolSize()) {
            threads.setMaximumPoolSize(wanted);
            threads.setCorePoolSize(wanted);
        } else if (wanted < threads.getCorePoolSize()) {
            threads.setCorePoolSize(wanted);
            threads.setMaximumPoolSize(wanted);
        }
    }
}
