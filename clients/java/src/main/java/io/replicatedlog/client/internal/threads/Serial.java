package io.replicatedlog.client.internal.threads;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs steps one after another, on the threads of the callers. If a step is running, its thread also runs the new step,
 * and the caller does not wait. Thread-safe.
 */
public final class Serial implements Executor {

    private static final long PAUSE_NANOS = 10_000_000;

    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();
    private final Consumer<Throwable> failed;

    /** @param failed runs as a step after one that has thrown; again and again while it lacks memory itself */
    public Serial(Consumer<Throwable> failed) {
        this.failed = failed;
    }

    @Override
    public void execute(Runnable step) {
        while (!add(step)) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        if (pending.getAndIncrement() == 0) {
            run();
        }
    }

    private void run() {
        do {
            try {
                steps.remove().run();
            } catch (Throwable e) {
                while (!report(e)) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        } while (pending.decrementAndGet() > 0);
    }

    private boolean add(Runnable step) {
        try {
            return steps.add(step);
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    private boolean report(Throwable failure) {
        try {
            failed.accept(failure);
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
