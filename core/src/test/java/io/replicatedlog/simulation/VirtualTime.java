package io.replicatedlog.simulation;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * Runs all tasks of a run in the order of their virtual time, one at a time.
 *
 * <p>Usually the caller's thread runs them. A task that {@linkplain #sleep sleeps} needs its stack, so after {@link #allowSleep}
 * the tasks run on other threads. Each of those hands over to the next one and then waits or ends, so a seed still repeats the run.
 */
final class VirtualTime implements AutoCloseable {

    /** The limit of tasks that are suspended at the same time. */
    private static final int MAX_DEPTH = 4;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::sequence));
    private long nowMs;
    private long sequence;
    private long steps;
    private int depth;
    private Runnable afterEach = () -> {};

    private boolean allowsSleep;
    private boolean isClosed;

    /** The span that other threads are running while the caller waits; {@code null} while the caller runs. */
    private Span span;

    private record Event(long atMs, long sequence, Runnable action) {}

    private record Span(long untilMs, BooleanSupplier isOver, CompletableFuture<Void> ended) {}

    /** The thread of a sleeping task. It waits on a monitor of the product, and so leaves that monitor to others. */
    private static final class Sleeper implements Runnable {
        private final Object monitor;
        private boolean isAwake;

        Sleeper(Object monitor) {
            this.monitor = monitor;
        }

        @Override
        public void run() {
            synchronized (monitor) {
                isAwake = true;
                monitor.notifyAll();
            }
        }

        void sleepAfter(Runnable handOver) {
            synchronized (monitor) {
                handOver.run();
                try {
                    while (!isAwake) {
                        monitor.wait();
                    }
                } catch (InterruptedException e) {
                    throw new IllegalStateException("Only the run knows this thread", e);
                }
            }
        }
    }

    /** Sets an action that runs after each task. The action must not throw: another task may be suspended. */
    void afterEachStep(Runnable action) {
        afterEach = action;
    }

    void after(long delayMs, Runnable action) {
        events.add(new Event(nowMs + delayMs, sequence++, action));
    }

    void runFor(long durationMs) {
        runUntil(() -> false, durationMs);
    }

    /**
     * Runs tasks until a condition holds, or the time is up.
     *
     * @return whether the condition holds
     */
    boolean runUntil(BooleanSupplier condition, long limitMs) {
        Span next = new Span(nowMs + limitMs, condition, new CompletableFuture<>());
        if (allowsSleep) {
            runOnOtherThreads(next, this::startThread);
        } else {
            while (isDue(next)) {
                step(take());
            }
        }
        boolean holds = condition.getAsBoolean();
        nowMs = holds ? nowMs : Math.max(nowMs, next.untilMs());
        return holds;
    }

    private boolean isDue(Span in) {
        return !isClosed
                && !events.isEmpty()
                && events.peek().atMs() <= in.untilMs()
                && !in.isOver().getAsBoolean();
    }

    private Runnable take() {
        Event event = events.poll();
        nowMs = Math.max(nowMs, event.atMs());
        return event.action();
    }

    /** Runs other tasks while the present task is suspended. Returns at once if too many tasks are suspended, or tasks may sleep. */
    void runMeanwhile(long durationMs) {
        if (depth < MAX_DEPTH && !allowsSleep) {
            depth++;
            try {
                runFor(durationMs);
            } finally {
                depth--;
            }
        }
    }

    /** Runs a task at once. */
    void step(Runnable action) {
        steps++;
        action.run();
        afterEach.run();
    }

    long nowMs() {
        return nowMs;
    }

    /** The number of tasks that have run. */
    long steps() {
        return steps;
    }

    // --- tasks that sleep

    /** Lets tasks sleep from now on. The caller must {@link #close} this object. */
    void allowSleep() {
        allowsSleep = true;
    }

    /** Returns whether the present thread runs a task that may sleep. The test's own thread never does. */
    boolean maySleep() {
        return span != null;
    }

    /**
     * Suspends the present task for exactly this time, while other tasks run.
     *
     * @param monitor the only monitor that the task may hold. Other tasks can enter it meanwhile
     * @throws ProcessEndedError if the run has ended meanwhile
     */
    void sleep(long durationMs, Object monitor) {
        if (!maySleep()) {
            throw new IllegalStateException("Only a task can wait; pass this call to VirtualTime.after");
        }
        if (!isClosed) {
            Sleeper sleeper = new Sleeper(monitor);
            after(durationMs, sleeper);
            sleeper.sleepAfter(this::startThread);
        }
        if (isClosed) {
            throw new ProcessEndedError();
        }
    }

    private void runOnOtherThreads(Span next, Runnable start) {
        span = next;
        try {
            start.run();
            next.ended().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) e.getCause();
        } finally {
            span = null;
        }
    }

    private void startThread() {
        Thread thread = new Thread(this::runSpan, Thread.currentThread().getName());
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, failure) -> span.ended().completeExceptionally(failure));
        thread.start();
    }

    /** Runs tasks until the span ends, or a sleeper wakes, whose thread then continues here. */
    private void runSpan() {
        while (isDue(span)) {
            Runnable action = take();
            if (action instanceof Sleeper) {
                action.run();
                return;
            }
            step(action);
        }
        span.ended().complete(null);
    }

    /** Ends the threads of sleeping tasks. */
    @Override
    public void close() {
        isClosed = true;
        afterEach = () -> {};
        for (Event event : List.copyOf(events)) {
            if (event.action() instanceof Sleeper sleeper) {
                runOnOtherThreads(new Span(nowMs, () -> true, new CompletableFuture<>()), sleeper);
            }
        }
    }
}
