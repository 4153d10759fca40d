package io.replicatedlog.client.internal.threads;

/** A clock and a timer. Tests pass in a virtual one. Thread-safe. */
public interface Time {

    /**
     * Returns the milliseconds on a clock that never goes back. Only differences between two readings have a meaning.
     */
    long nowMs();

    /**
     * Runs a task once, after a delay.
     *
     * @param delayMs the delay in milliseconds, at least 0
     * @return cancels the task; has no effect once the task has started
     */
    Runnable after(long delayMs, Runnable task);
}
