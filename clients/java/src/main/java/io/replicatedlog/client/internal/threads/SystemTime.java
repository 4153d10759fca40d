package io.replicatedlog.client.internal.threads;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The system clock, with a timer thread that ends while no task is scheduled. Thread-safe. */
public final class SystemTime implements Time {

    private static final int IDLE_S = 10;

    private final Executor executor;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, ClientThreads::daemon);

    /** An empty task that is due before the time-outs of requests. A new task wakes the timer only if it is due first. */
    private volatile Future<?> tick = CompletableFuture.completedFuture(null);

    /** @param executor runs the tasks */
    public SystemTime(Executor executor) {
        this.executor = executor;
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_S, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Discards all scheduled tasks, and stops the timer. */
    public void close() {
        timer.shutdownNow();
    }

    @Override
    public long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        try {
            if (tick.isDone()) {
                tick = timer.schedule(() -> {}, 1, TimeUnit.SECONDS);
            }
            Future<?> due = timer.schedule(() -> executor.execute(task), delayMs, MILLISECONDS);
            return () -> due.cancel(false);
        } catch (RejectedExecutionException
                | OutOfMemoryError e) { // closed; or no thread is available, and the next timer thread runs the task
            return () -> {};
        }
    }
}
