package io.replicatedlog.threads;

import io.replicatedlog.time.ManualTime;
import java.util.concurrent.Executor;

/** Runs all tasks of a node when the test advances the time. */
public final class ManualThreads extends NodeThreads {

    private final ManualTime time;
    private final Executor executor;

    public ManualThreads(ManualTime time) {
        this(time, task -> time.after(0, task));
    }

    /** @param executor runs the tasks that have no delay */
    public ManualThreads(ManualTime time, Executor executor) {
        this.time = time;
        this.executor = executor;
    }

    @Override
    public RetryingExecutor answers() {
        return new RetryingExecutor(this, time);
    }

    @Override
    public Executor bodies() {
        return this;
    }

    @Override
    public Executor lookups() {
        return this;
    }

    @Override
    public void writeToReader(Runnable task) {
        execute(task);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        return time.after(delayMs, task);
    }
}
