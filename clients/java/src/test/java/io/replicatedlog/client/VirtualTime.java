package io.replicatedlog.client;

import io.replicatedlog.client.internal.threads.Time;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** Time passes, and due tasks run, only in {@link #advance}. Thread-safe: guarded by its own monitor. */
final class VirtualTime implements Time {

    private record Task(long atMs, long sequence, Runnable action) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::sequence));
    private long nowMs = 1_000_000;
    private long sequence;

    @Override
    public synchronized long nowMs() {
        return nowMs;
    }

    @Override
    public synchronized Runnable after(long delayMs, Runnable action) {
        Task task = new Task(nowMs + delayMs, sequence++, action);
        tasks.add(task);
        return () -> cancel(task);
    }

    /** Runs each task that becomes due, in order and at its time, on the calling thread. */
    void advance(long ms) {
        long untilMs = nowMs() + ms;
        for (Task due = advanceToNext(untilMs); due != null; due = advanceToNext(untilMs)) {
            due.action().run();
        }
    }

    private synchronized Task advanceToNext(long untilMs) {
        Task due = !tasks.isEmpty() && tasks.peek().atMs() <= untilMs ? tasks.remove() : null;
        nowMs = Math.max(nowMs, due == null ? untilMs : due.atMs());
        return due;
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }
}
