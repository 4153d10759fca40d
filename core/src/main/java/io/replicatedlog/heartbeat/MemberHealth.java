package io.replicatedlog.heartbeat;

import java.util.Optional;

/**
 * The health of one secondary: SUSPECTED until its first answer, HEALTHY after each answer, SUSPECTED after the first
 * missed heartbeat, and UNHEALTHY after the third in a row, or after the second {@linkplain Miss definite} one in a row.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class MemberHealth {

    static final int MISSES_UNTIL_UNHEALTHY = 3;

    /** Missed heartbeats in a row, counted up to the limit. */
    private int misses;

    /** Empty unless the last heartbeat was missed. */
    private Optional<Miss> lastMiss = Optional.empty();

    private Health health = Health.SUSPECTED;

    public record Change(Health before, Health after, int misses) {
        public boolean changed() {
            return before != after;
        }
    }

    public synchronized Health health() {
        return health;
    }

    /** Records an answered heartbeat, or another sign of life. */
    public synchronized Change answered() {
        misses = 0;
        lastMiss = Optional.empty();
        return change(Health.HEALTHY);
    }

    /** Records a missed heartbeat: no answer in time, or an answer other than "up". */
    public synchronized Change missed(Miss miss) {
        boolean isConfirmed = wasDefinite() && miss.isDefinite();
        lastMiss = Optional.of(miss);
        misses = Math.min(misses + 1, MISSES_UNTIL_UNHEALTHY);
        boolean isOut = health == Health.UNHEALTHY || isConfirmed || misses == MISSES_UNTIL_UNHEALTHY;
        return change(isOut ? Health.UNHEALTHY : Health.SUSPECTED);
    }

    /** Returns whether another definite miss would make the secondary unhealthy. */
    synchronized boolean awaitsConfirmation() {
        return wasDefinite() && health == Health.SUSPECTED;
    }

    synchronized Optional<Miss> lastMiss() {
        return lastMiss;
    }

    private boolean wasDefinite() {
        return lastMiss.filter(Miss::isDefinite).isPresent();
    }

    private Change change(Health next) {
        Change change = new Change(health, next, misses);
        health = next;
        return change;
    }
}
