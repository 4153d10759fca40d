package io.replicatedlog.client.internal.threads;

import static java.util.logging.Level.SEVERE;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;

/**
 * Runs steps one after another, on the threads of the callers. If a step is running, its thread also runs the new step,
 * and the caller does not wait. Steps must not throw; after an exception the next step runs normally. Thread-safe.
 */
public final class Serial implements Executor {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.Serial");

    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();

    @Override
    public void execute(Runnable step) {
        steps.add(step);
        if (pending.getAndIncrement() == 0) {
            run();
        }
    }

    private void run() {
        do {
            try {
                steps.remove().run();
            } catch (Throwable e) {
                LOG.log(SEVERE, "An internal step of the client failed", e);
            }
        } while (pending.decrementAndGet() > 0);
    }
}
