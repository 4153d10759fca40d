package io.replicatedlog.threads;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * An executor that runs tasks on the test's thread when the test asks for it, and refuses selected tasks. Not
 * thread-safe.
 */
public final class RefusingExecutor implements Executor {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Throwable> refusals = new ArrayDeque<>();

    /** The exceptions of an executor when the system has no thread, or the executor's limit is reached. */
    public enum Refusal {
        NO_THREAD,
        REJECTED;

        private Throwable failure() {
            return this == NO_THREAD
                    ? new OutOfMemoryError("unable to create native thread")
                    : new RejectedExecutionException("the queue is full");
        }
    }

    /** Refuses the next task. */
    public void refuseNext(Refusal refusal) {
        refusals.add(refusal.failure());
    }

    @Override
    public void execute(Runnable task) {
        Throwable refusal = refusals.poll();
        if (refusal instanceof Error error) {
            throw error;
        }
        if (refusal instanceof RuntimeException exception) {
            throw exception;
        }
        tasks.add(task);
    }

    /** The number of waiting tasks. */
    public int size() {
        return tasks.size();
    }

    /** Runs all waiting tasks, and those that they submit. */
    public void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
