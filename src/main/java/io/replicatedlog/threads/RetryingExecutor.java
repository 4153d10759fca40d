package io.replicatedlog.threads;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.INFO;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * An executor that never refuses a task: if no thread is free, it tries again every {@value #RETRY_MS} ms. Callers need
 * no handling for refusals, and a repeated task never stops repeating. Thread-safe.
 */
public final class RetryingExecutor implements Executor, Scheduler {

    static final int RETRY_MS = 100;

    private static final Logger LOG = Logger.getLogger(RetryingExecutor.class.getName());

    private final Executor threads;
    private final Scheduler timer;

    /** True if the lack of threads has been logged. */
    private final AtomicBoolean isExhausted = new AtomicBoolean();

    /** A task that runs only once: an executor may refuse a task and still have queued it. */
    private static final class Start extends AtomicBoolean implements Runnable {
        private static final long serialVersionUID = 1L;

        private final transient Runnable task;

        private Start(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (compareAndSet(false, true)) {
                BrokenClasses.run(task);
            }
        }

        private void cancel() {
            set(true);
        }
    }

    /**
     * @param threads run the tasks; may refuse them
     * @param timer must never refuse a task; ignores tasks once the node stops; runs only short tasks
     */
    RetryingExecutor(Executor threads, Scheduler timer) {
        this.threads = threads;
        this.timer = timer;
    }

    @Override
    public void execute(Runnable task) {
        start(new Start(task));
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        Start start = new Start(task);
        Runnable cancel = timer.after(delayMs, () -> start(start));
        return () -> {
            start.cancel();
            cancel.run();
        };
    }

    private void start(Start task) {
        try {
            threads.execute(task);
            if (isExhausted.get() && isExhausted.compareAndSet(true, false)) {
                LOG.log(INFO, "Threads are available again");
            }
        } catch (RejectedExecutionException e) {
            LOG.log(FINE, "A task was refused, usually because the node is stopping", e);
            timer.after(RETRY_MS, () -> start(task));
        } catch (OutOfMemoryError e) {
            if (isExhausted.compareAndSet(false, true)) {
                LOG.log(
                        WARNING,
                        "The system has no free thread for a task; retrying every " + RETRY_MS
                                + " ms. If this lasts, raise the thread limit of this machine or container",
                        e);
            }
            timer.after(RETRY_MS, () -> start(task));
        }
    }
}
