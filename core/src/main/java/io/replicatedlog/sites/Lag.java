package io.replicatedlog.sites;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * How far a standby node is behind: the time since it asked for the newest committed offset that it has reached. That needs no wall clock,
 * stays small on an idle log, and grows while the link is cut.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
final class Lag {

    /** Far behind, each further goal replaces the last one. */
    private static final int MAX_GOALS = 300;

    private final Deque<Goal> goals = new ArrayDeque<>();
    private Optional<Goal> reached = Optional.empty();
    private long skippedMs = Long.MIN_VALUE;

    /** What the primary of a log had committed and trimmed when it was asked. */
    record Goal(UUID logId, long askedMs, long start, long committed) {}

    /** Forgets the goals up to now, because a node reaches them by skipping entries. */
    synchronized void startOver(long nowMs) {
        skippedMs = nowMs;
        goals.clear();
        reached = Optional.empty();
    }

    synchronized void add(Goal goal) {
        if (goal.askedMs() <= skippedMs) {
            return;
        }
        goals.removeIf(earlier -> !earlier.logId().equals(goal.logId()));
        if (goals.size() >= MAX_GOALS) {
            goals.removeLast();
        }
        goals.add(goal);
    }

    /** Returns the newest goal that this node has reached since the last call. */
    synchronized Optional<Goal> advance(UUID logId, long committed) {
        Predicate<Goal> isReached = goal -> goal.logId().equals(logId) && goal.committed() <= committed;
        Optional<Goal> newest = goals.stream().filter(isReached).max(Comparator.comparingLong(Goal::askedMs));
        newest.ifPresent(goal -> {
            goals.removeIf(earlier -> earlier.askedMs() <= goal.askedMs());
            reached = newest;
        });
        return newest;
    }

    /** Empty until this process has caught up with a primary of the log. */
    synchronized OptionalLong ms(UUID logId, long nowMs) {
        return reached.filter(goal -> goal.logId().equals(logId)).stream()
                .mapToLong(goal -> nowMs - goal.askedMs())
                .findFirst();
    }
}
