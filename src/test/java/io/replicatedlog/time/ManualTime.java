package io.replicatedlog.time;

import java.util.ArrayList;
import java.util.List;

/**
 * A clock and a scheduler that a test controls: time passes, and due tasks run, only in {@link #advance}, on the
 * calling thread. Thread-safe: guarded by its own monitor.
 */
public final class ManualTime implements Clock, Scheduler {

    private final List<Task> tasks = new ArrayList<>();
    private long nowMs = 1_000_000;
    private long wallAheadMs;
    private long sequence;

    private record Task(long atMs, long sequence, Runnable action) {}

    @Override
    public synchronized long nanoTime() {
        return nowMs * 1_000_000;
    }

    @Override
    public synchronized long wallClockMs() {
        return nowMs + wallAheadMs;
    }

    /** Sets the wall clock without changing the monotonic clock. */
    public synchronized void setWallClock(long ms) {
        wallAheadMs = ms - nowMs;
    }

    @Override
    public synchronized Runnable after(long delayMs, Runnable action) {
        Task task = new Task(nowMs + delayMs, sequence++, action);
        tasks.add(task);
        return () -> remove(task);
    }

    /** Advances the time, and runs each task that becomes due, in order and at its time. */
    public void advance(long ms) {
        long until = nowMs() + ms;
        for (Task due = next(until); due != null; due = next(until)) {
            due.action().run();
        }
        synchronized (this) {
            nowMs = until;
        }
    }

    /** The number of scheduled tasks. */
    public synchronized int scheduled() {
        return tasks.size();
    }

    private synchronized void remove(Task task) {
        tasks.remove(task);
    }

    private synchronized Task next(long until) {
        Task first = null;
        for (Task task : tasks) {
            boolean isEarlier = first == null
                    || task.atMs() < first.atMs()
                    || task.atMs() == first.atMs() && task.sequence() < first.sequence();
            first = isEarlier ? task : first;
        }
        if (first == null || first.atMs() > until) {
            return null;
        }
        tasks.remove(first);
        nowMs = Math.max(nowMs, first.atMs());
        return first;
    }
}
