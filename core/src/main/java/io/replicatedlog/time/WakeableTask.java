package io.replicatedlog.time;

import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;

/**
 * A task that runs on an executor each time it is woken, never twice at the same time; a wake-up during a run causes
 * one more run. If the executor refuses, the next wake-up tries again.
 *
 * <p>Thread-safe: its state is one atomic value.
 */
public final class WakeableTask {

    private static final Logger LOG = Logger.getLogger(WakeableTask.class.getName());

    private final Executor executor;
    private final Runnable task;
    private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

    private enum State {
        IDLE,
        /** Submitted to the executor. */
        STARTED,
        RUNNING,
        /** Running, and woken again since the run started. */
        WOKEN
    }

    /** @param task an exception that it throws goes to the executor, and ends only this run */
    public WakeableTask(Executor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    /** Makes the task run after this call, unless the executor refuses. Never throws. */
    public void wake() {
        State before =
                state.getAndUpdate(now -> now == State.IDLE || now == State.STARTED ? State.STARTED : State.WOKEN);
        if (before == State.IDLE) {
            try {
                executor.execute(this::run);
            } catch (RuntimeException | Error e) { // an Error too: the system may have no free thread
                BrokenClasses.check(e);
                state.compareAndSet(State.STARTED, State.IDLE);
                LOG.log(FINE, "A task was refused; the next wake-up tries again", e);
            }
        }
    }

    private void run() {
        if (!state.compareAndSet(State.STARTED, State.RUNNING)) {
            return; // the executor refused the task, but had queued it
        }
        boolean isOver = false;
        try {
            while (!isOver) {
                state.set(State.RUNNING);
                task.run();
                isOver = state.compareAndSet(State.RUNNING, State.IDLE);
            }
        } finally {
            if (!isOver) {
                state.set(State.IDLE);
            }
        }
    }
}
