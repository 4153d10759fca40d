package io.replicatedlog.primary;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs tasks on the test's thread when the test asks for it. */
public final class ManualExecutor implements Executor {

    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    /** The number of waiting tasks. */
    public int size() {
        return tasks.size();
    }

    /** Runs all waiting tasks, and those that they add. */
    public void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
