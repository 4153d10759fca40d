package io.replicatedlog.client.consumer;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** Virtual time: runs tasks in the order of their times, on the caller's thread. */
final class Timeline {

    private record Task(long atMs, long number, Runnable action) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::number));
    private long nowMs;
    private long count;

    long nowMs() {
        return nowMs;
    }

    void after(long delayMs, Runnable action) {
        tasks.add(new Task(nowMs + delayMs, count++, action));
    }

    void pass(long durationMs) {
        long endMs = nowMs + durationMs;
        after(durationMs, () -> {}); // the time also passes without other tasks
        while (!tasks.isEmpty() && tasks.element().atMs() <= endMs) {
            Task next = tasks.remove();
            nowMs = next.atMs();
            next.action().run();
        }
    }
}
