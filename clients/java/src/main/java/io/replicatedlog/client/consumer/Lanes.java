package io.replicatedlog.client.consumer;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The unhandled entries in the window of a parallel consumer, in a <em>lane</em> for each stream. Only the first entry of a lane can
 * begin, and only when the lane's previous attempt has ended. Of several such entries, the oldest one begins first.
 *
 * <p>Not thread-safe: a part of {@link ParallelWindow}.
 */
final class Lanes {

    /** No lane is empty. A running entry has left its lane. */
    private final Map<String, Deque<Attempt>> queued = new HashMap<>();

    private final Map<String, Attempt> running = new HashMap<>();

    /** The first entry of each lane without a running one is in exactly one of these two sets. */
    private final NavigableSet<Attempt> due = new TreeSet<>(Comparator.comparingLong(Attempt::place));

    private final NavigableSet<Attempt> delayed = new TreeSet<>(
            Comparator.<Attempt>comparingLong(attempt -> attempt.retry().atMs()).thenComparingLong(Attempt::place));

    int running() {
        return running.size();
    }

    boolean isRunning(Attempt attempt) {
        return attempt.equals(running.get(attempt.stream()));
    }

    /**
     * @param attempt behind all others of its stream
     * @return true if it is the only entry that waits in its lane
     */
    boolean add(Attempt attempt) {
        change(attempt.stream(), lane -> lane.add(attempt));
        return queued.get(attempt.stream()).size() == 1;
    }

    /** Puts an entry in front of its lane again. */
    void repeat(Attempt attempt) {
        change(attempt.stream(), lane -> lane.addFirst(attempt));
    }

    /** Replaces the entries of a lane. A running attempt still holds the lane up. */
    void replace(String stream, List<Attempt> attempts) {
        change(stream, lane -> {
            lane.clear();
            lane.addAll(attempts);
        });
    }

    void remove(Attempt attempt) {
        change(attempt.stream(), lane -> lane.remove(attempt));
    }

    /** Returns the oldest wanted entry that may begin; {@code null} for none. */
    Attempt next(long nowMs, Predicate<Attempt> isWanted) {
        endWaits(nowMs);
        for (Attempt attempt : due) {
            if (isWanted.test(attempt)) {
                return attempt;
            }
        }
        return null;
    }

    /** Returns the next later time at which a wait ends; long ago for none. */
    long nextDueMs(long nowMs) {
        endWaits(nowMs);
        return delayed.isEmpty() ? Long.MIN_VALUE : delayed.first().retry().atMs();
    }

    private void endWaits(long nowMs) {
        while (!delayed.isEmpty() && delayed.first().retry().atMs() <= nowMs) {
            due.add(delayed.pollFirst());
        }
    }

    /** @param attempt the {@link #next} one */
    void begin(Attempt attempt) {
        change(attempt.stream(), lane -> running.put(attempt.stream(), lane.remove()));
    }

    /** Frees a lane, unless that has another attempt by now. */
    void end(Attempt attempt) {
        change(attempt.stream(), lane -> running.remove(attempt.stream(), attempt));
    }

    private void change(String stream, Consumer<Deque<Attempt>> change) {
        Deque<Attempt> lane = queued.computeIfAbsent(stream, any -> new ArrayDeque<>(1));
        if (!lane.isEmpty()) {
            due.remove(lane.getFirst());
            delayed.remove(lane.getFirst());
        }
        change.accept(lane);
        if (lane.isEmpty()) {
            queued.remove(stream);
        } else if (!running.containsKey(stream)) {
            delayed.add(lane.getFirst());
        }
    }
}
