package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The last {@value #MAX_CHANGES} changes of the primary that this node has seen since its process started. Thread-safe:
 * guarded by its own monitor.
 */
public final class LeadershipHistory {

    private static final int MAX_CHANGES = 20;

    /** The newest first. */
    private final Deque<Change> changes = new ArrayDeque<>();

    private OptionalLong lastGapMs = OptionalLong.empty();

    /**
     * A change of the primary.
     *
     * @param atMs in milliseconds since 1970-01-01T00:00Z, by this node's clock
     * @param epoch the epoch of the new primary; without one, the highest epoch that this node knew
     * @param primary the new primary; empty if there was none from then on
     */
    public record Change(long atMs, long epoch, Optional<Member> primary) {}

    /**
     * Adds the present primary if it is a change. The primary is read under the monitor: otherwise a slow thread could
     * add an older state after a newer one.
     *
     * @param now must not wait
     * @return whether the primary has changed
     */
    synchronized boolean observe(Supplier<Change> now) {
        return add(now.get());
    }

    /** @return whether the primary has changed */
    synchronized boolean add(Change change) {
        Change last = changes.peekFirst();
        boolean isSame = last == null
                ? change.primary().isEmpty()
                : last.primary().equals(change.primary())
                        && (change.primary().isEmpty() || last.epoch() == change.epoch());
        if (!isSame) {
            changes.addFirst(change);
            if (changes.size() > MAX_CHANGES) {
                changes.removeLast();
            }
        }
        return !isSame;
    }

    /** Records the time without a primary before this node became it; empty if no earlier primary is known. */
    synchronized void establishedAfter(OptionalLong gapMs) {
        lastGapMs = gapMs.isPresent() ? gapMs : lastGapMs;
    }

    /** The newest first. */
    public synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    /** The change that made the current primary; empty if there is none. */
    public synchronized Optional<Change> current() {
        return Optional.ofNullable(changes.peekFirst())
                .filter(change -> change.primary().isPresent());
    }

    /**
     * The time without a primary, in milliseconds, before this node last replaced another one; empty if it never did.
     */
    public synchronized OptionalLong lastGapMs() {
        return lastGapMs;
    }
}
