package io.replicatedlog.time;

/** Runs tasks after a delay. Thread-safe. The scheduler of a node never refuses a task: see {@code NodeThreads}. */
public interface Scheduler {

    /**
     * Runs a task once, on a thread that the scheduler chooses. The task does not run if the node stops first.
     *
     * @param delayMs in milliseconds, from 0
     * @return cancels the task if it has not started; otherwise does nothing
     */
    Runnable after(long delayMs, Runnable task);

    /**
     * Repeats a task until the node stops, each time {@code periodMs} after the end of the last run, even if that run
     * failed.
     */
    default void every(long periodMs, Runnable task) {
        after(periodMs, () -> {
            try {
                task.run();
            } finally {
                every(periodMs, task);
            }
        });
    }
}
