package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The entries of a {@link Backlog} from its first unacknowledged one on. In the order of the log they are {@link #open}, then
 * {@link #waiting}. The two kinds decide which entry begins next, and what a failure repeats.
 *
 * <p>Not thread-safe.
 */
abstract sealed class Window permits OrderedWindow, ParallelWindow {

    /** Delivery pauses at either limit. */
    static final long MAX_DELIVERED_CHARACTERS = 8 << 20;

    private static final int MAX_UNSAVED_ENTRIES = 10_000;

    /** By their place, the entries from the first unacknowledged one to the last delivered one. */
    final NavigableMap<Long, Attempt> open = new TreeMap<>();

    final Deque<Attempt> waiting = new ArrayDeque<>();
    final Outage outage = new Outage();

    long waitingCharacters;

    /** The size of the open entries, and of those that have left the window with output that the log has not stored. */
    long deliveredCharacters;

    private final int maxOpen;

    /**
     * The limits that the backlog sets at present.
     *
     * @param isAlone true if only one entry may be open
     * @param unsaved the entries that have left the window, and wait for an append
     */
    record Room(boolean isAlone, int unsaved) {}

    Window(int maxOpen) {
        this.maxOpen = maxOpen;
    }

    static Window of(ConsumerOptions options) {
        return options.isParallel()
                ? new ParallelWindow(options.maxUnacknowledged(), options.parallel())
                : new OrderedWindow(options.maxUnacknowledged());
    }

    /** Returns the entry that may begin; {@code null} for none. */
    abstract Attempt next(long nowMs, Room room);

    /** @param next the result of {@link #next} */
    abstract void begin(Attempt next);

    /** Notes that the handler is done with an attempt, whether that still counts or not. */
    abstract void end(Attempt attempt);

    /** Returns whether an attempt has begun, and not ended. */
    abstract boolean isRunning(Attempt attempt);

    /** Returns whether the result of any attempt is pending. */
    abstract boolean hasRunning();

    /** Delivers an open entry again: one that has failed, or an acknowledged one whose output the log has refused. */
    abstract void repeat(Attempt attempt, Retry retry);

    /** Returns the time at which an entry is repeated that the handler was unavailable for. */
    abstract long repeatAtMs(Attempt refused, long nowMs);

    /** Delays the entry that follows one which was set aside. */
    abstract void pauseUntil(long atMs);

    /** Takes an open entry out of its queue, if it waits in one. */
    abstract void withdraw(Attempt attempt);

    /** Asks for a step at the end of each wait. */
    abstract void setAlarm(Alarm alarm);

    /** Returns the first unacknowledged entry; {@code null} for none. */
    final Attempt first() {
        return open.isEmpty() ? waiting.peekFirst() : open.firstEntry().getValue();
    }

    /** Returns the entries from a place on, in order. */
    final Stream<Attempt> from(long place) {
        return Stream.concat(
                open.tailMap(place).values().stream(), waiting.stream().dropWhile(one -> one.place() < place));
    }

    final void add(Attempt attempt) {
        waiting.add(attempt);
        waitingCharacters += attempt.characters;
    }

    /** @return false if the entry is not a waiting one */
    final boolean removeWaiting(Attempt attempt) {
        boolean isWaiting = !open.containsKey(attempt.place()) && waiting.remove(attempt);
        waitingCharacters -= isWaiting ? attempt.characters : 0;
        return isWaiting;
    }

    final boolean canOpen(Room room) {
        return !waiting.isEmpty()
                && open.size() < maxOpen
                && (open.isEmpty() || !room.isAlone())
                && room.unsaved() < MAX_UNSAVED_ENTRIES
                && deliveredCharacters < MAX_DELIVERED_CHARACTERS;
    }

    final Attempt openNext() {
        Attempt next = waiting.remove();
        waitingCharacters -= next.characters;
        deliveredCharacters += next.characters;
        open.put(next.place(), next);
        return next;
    }

    /** Changes the output of a delivered entry. */
    final void resize(Attempt attempt, Runnable change) {
        deliveredCharacters -= attempt.characters;
        change.run();
        deliveredCharacters += attempt.characters;
    }

    /** Ignores the results of all attempts that are under way. */
    final void abandon() {
        open.values().forEach(attempt -> attempt.state = State.VOID);
    }
}
