package io.replicatedlog.reading;

import io.replicatedlog.time.WakeableTask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;

/**
 * All readers that wait, by their topic: a level of the log, or the name of a stream. Call {@link #moved} whenever the
 * readable end may have changed; this costs nearly nothing while no reader waits. One check then serves many readers.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while a reader is completed.
 */
public final class WaitingReaders {

    private static final Comparator<Waiter> LOWEST_FIRST =
            Comparator.comparingLong(Waiter::offset).thenComparingLong(Waiter::sequence);

    private static final Runnable NO_CHECK = () -> {};

    private record Waiter(long offset, long sequence, CompletableFuture<Void> future) {}

    private final int most;
    private final ToLongFunction<ReadLevel> end;
    private final Runnable checkLevels;
    private final Map<Object, TreeSet<Waiter>> waiting = new LinkedHashMap<>();

    /** The number of waiting readers that need each check. */
    private final Map<Runnable, Integer> checks = new LinkedHashMap<>();

    /** The keys of {@link #checks}, and the number of waiting readers. Both change under the monitor. */
    private volatile List<Runnable> needed = List.of();

    private volatile int size;
    private volatile boolean closed;
    private long sequence;

    /**
     * @param most the maximum number of waiting readers
     * @param end the present readable end at a level
     * @param executor checks the levels, and completes the futures of their readers
     */
    public WaitingReaders(int most, ToLongFunction<ReadLevel> end, Executor executor) {
        this.most = most;
        this.end = end;
        this.checkLevels = new WakeableTask(executor, this::checkLevels)::wake;
    }

    /** Waits until a level shows an entry at {@code offset}, as {@link #await(Object, long, Runnable)}. */
    public CompletableFuture<Void> await(ReadLevel level, long offset) {
        CompletableFuture<Void> future = await(level, offset, checkLevels);
        if (end(level) > offset) { // checked after registering, so that no change of the end is missed
            future.complete(null);
        }
        return future;
    }

    /** Counts a reader that waits for something else than an entry, as {@link #await(Object, long, Runnable)}. */
    public CompletableFuture<Void> reserve() {
        return await(this, 0, NO_CHECK);
    }

    /**
     * Waits until {@link #reached} reports an entry of a topic at or after {@code offset}. Completing the future, after
     * a time-out or when the reader has gone, ends the wait. After {@link #close} the future is complete at once.
     *
     * @param check run by {@link #moved} while this reader waits, once for all readers that share it; must not wait
     * @throws TooManyReadersException if the limit of waiting readers is reached
     */
    public synchronized CompletableFuture<Void> await(Object topic, long offset, Runnable check) {
        if (closed) {
            return CompletableFuture.completedFuture(null);
        }
        if (size >= most) {
            throw new TooManyReadersException(most, "wait for entries", "replicatedlog.max-readers");
        }
        Waiter waiter = new Waiter(offset, sequence++, new CompletableFuture<>());
        waiting.computeIfAbsent(topic, any -> new TreeSet<>(LOWEST_FIRST)).add(waiter);
        count(check, 1);
        waiter.future().whenComplete((done, failure) -> remove(topic, waiter, check));
        return waiter.future();
    }

    /** The readable end at a level, which {@link ReadableEnd} decides. */
    public long end(ReadLevel level) {
        return end.applyAsLong(level);
    }

    /** Starts the checks that waiting readers need, because the readable end may have changed. */
    public void moved() {
        needed.forEach(Runnable::run);
    }

    /** Wakes the readers of a topic that wait below an offset. */
    public void reached(Object topic, long offset) {
        if (size > 0) {
            below(topic, offset).forEach(waiter -> waiter.future().complete(null));
        }
    }

    /** Ends every wait, now and from now on, because the node is stopping. */
    public void close() {
        List<Waiter> all = new ArrayList<>();
        synchronized (this) {
            closed = true;
            waiting.values().forEach(all::addAll);
        }
        all.forEach(waiter -> waiter.future().complete(null));
    }

    public boolean isClosed() {
        return closed;
    }

    /** The number of waiting readers. */
    public int size() {
        return size;
    }

    private void checkLevels() {
        for (ReadLevel level : ReadLevel.values()) {
            reached(level, end(level));
        }
    }

    private synchronized List<Waiter> below(Object topic, long offset) {
        TreeSet<Waiter> all = waiting.get(topic);
        return all == null ? List.of() : List.copyOf(all.headSet(new Waiter(offset, -1, null)));
    }

    private synchronized void remove(Object topic, Waiter waiter, Runnable check) {
        waiting.get(topic).remove(waiter);
        waiting.computeIfPresent(topic, (same, others) -> others.isEmpty() ? null : others);
        count(check, -1);
    }

    private void count(Runnable check, int change) {
        size += change;
        checks.merge(check, change, (before, more) -> before + more == 0 ? null : before + more);
        if (checks.size() != needed.size()) {
            needed = List.copyOf(checks.keySet());
        }
    }
}
