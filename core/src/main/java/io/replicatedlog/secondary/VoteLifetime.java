package io.replicatedlog.secondary;

import io.replicatedlog.time.Clock;

/**
 * The time for which a vote can count: two election timeouts from its request. A node that has lost its disk may have forgotten a vote,
 * so it waits that long after its start before it counts towards a majority again.
 *
 * <p>Example: A leads five nodes. B votes for C, loses its disk, and is resynced by A, which D and E confirm. Then D votes for C. If B's
 * vote still counted, C would win without the entries that A, B and E go on to commit. With fewer than five members, every majority that
 * confirms the resync includes the candidate.
 *
 * <p>Immutable. Times are milliseconds of a monotonic clock.
 */
public final class VoteLifetime {

    /** For a node whose primary is fixed, so that no vote can depose it. */
    public static final VoteLifetime NONE = new VoteLifetime(Long.MAX_VALUE, Long.MIN_VALUE, Clock.SYSTEM);

    private final long lifetimeMs;
    private final long forgottenVotesEndMs;
    private final Clock clock;

    private VoteLifetime(long lifetimeMs, long forgottenVotesEndMs, Clock clock) {
        this.lifetimeMs = lifetimeMs;
        this.forgottenVotesEndMs = forgottenVotesEndMs;
        this.clock = clock;
    }

    /** For a process that starts now. */
    public static VoteLifetime of(long electionTimeoutMs, Clock clock) {
        long lifetimeMs = 2 * electionTimeoutMs;
        return new VoteLifetime(lifetimeMs, clock.nowMs() + lifetimeMs, clock);
    }

    /** After this time from its request, a candidate must request a vote again. */
    public long ms() {
        return lifetimeMs;
    }

    /** Returns whether a candidate may still count a vote of this node's previous process. */
    public boolean mayEarlierVoteCount() {
        return clock.nowMs() < forgottenVotesEndMs;
    }
}
