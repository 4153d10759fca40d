package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.protocol.CallSize;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The state of replication to one secondary: decides what to send next, and when. It stores no entries, only the next
 * offset, so a secondary that is a million entries behind costs no memory.
 *
 * <p>One call runs at a time: {@link #reserveCall} reserves it, and {@link #acknowledged}, {@link #failed},
 * {@link #steppedBack} or {@link #abandoned} ends it. Call {@link #reserveCall} whenever something may have changed: after an
 * append, the end of a call or a heartbeat, and at {@link #notBeforeMs}.
 *
 * <p>Thread-safe: guarded by its own monitor. Times are milliseconds on one monotonic clock.
 */
public final class ReplicationProgress {

    /** The limit of a call doubles at most this often. */
    private static final int MAX_DOUBLINGS = 4;

    /** Batches grow until a call takes this part of its limit, which is well within the timeout of a request. */
    private static final int TARGETS_PER_LIMIT = 5;

    /** The present activity. */
    public enum State {
        /** The secondary holds all entries. */
        CAUGHT_UP,
        /** A call is running or about to start. */
        SENDING,
        /** The last call failed; the next one waits for its backoff. */
        BACKING_OFF,
        /** The secondary is unhealthy: replication resumes with the next answered heartbeat. */
        STOPPED
    }

    /**
     * One replicate call to send.
     *
     * @param from the first offset to send
     * @param maxEntries 0 for a probe, which only asks for the secondary's end
     * @param maxBytes of encoded records
     */
    public record Call(long from, int maxEntries, int maxBytes) {}

    /**
     * Limits for the calls to one secondary.
     *
     * @param maxEntries of one call, at least 1
     * @param maxBytes of one call; smaller after a time-out, see {@link CallSize}
     * @param idleProbeMs how long to wait without calls before a probe
     * @param overdueMs how long a call may run, unless earlier ones have shown that this is too short
     */
    public record Limits(int maxEntries, int maxBytes, long idleProbeMs, long overdueMs) {}

    /** The meaning of an answer. */
    public enum Answer {
        /** The answer counts. */
        COUNTED,
        /** The answer counts, and the secondary has caught up for the first time since the start or a failure. */
        CAUGHT_UP,
        /** The answer does not count; the next call waits as after a failure. */
        NOT_COUNTED
    }

    /** The status that is shown to operators. */
    public record Status(State state, int failures, String lastError) {}

    private final Limits limits;
    private final Backoff backoff;
    private final RandomGenerator random;

    /**
     * The next offset to send if {@link #positionKnown}, else the offset to probe. It starts at the end of the
     * primary's log: usually the secondary has the same log, and no entry is sent twice.
     */
    private long next = Long.MAX_VALUE;

    /** True if the secondary has reported its end, and no failure or reset came since. */
    private boolean positionKnown;

    private Health health = Health.SUSPECTED;

    /** A call is due in this round or a later one, even without entries. */
    private long wantedRound;

    /** The {@link #wantedRound} at the time of the last call. */
    private long calledRound;

    /** The start of the running call; empty if none runs. */
    private OptionalLong callSinceMs = OptionalLong.empty();

    /** The earliest time of the next call. */
    private long notBeforeMs = Long.MIN_VALUE;

    private long lastAnswerMs = Long.MIN_VALUE;

    /** The time of the last acknowledgement in this epoch. */
    private OptionalLong acknowledgedMs = OptionalLong.empty();

    /** The number of calls that were overdue since the secondary last stored an entry. */
    private int overdueCalls;

    /** True from the start, a failure or a reset until the secondary has next caught up. */
    private boolean catchingUp = true;

    /** The number of consecutive failed calls. */
    private int failures;

    /** The reason why the last call failed; {@code null} after a success. */
    private String lastError;

    /** The size of the next call with entries. */
    private final CallSize size;

    public ReplicationProgress(Limits limits, Backoff backoff, RandomGenerator random) {
        this.limits = limits;
        this.backoff = backoff;
        this.random = random;
        this.size = new CallSize(limits.maxBytes());
    }

    int maxBatchBytes() {
        return limits.maxBytes();
    }

    /**
     * Reserves the next call, if one is due now.
     *
     * @param end the end of the primary's log
     */
    public synchronized Optional<Call> reserveCall(long nowMs, long end) {
        if (callSinceMs.isPresent() || health == Health.UNHEALTHY || nowMs < notBeforeMs) {
            return Optional.empty();
        }
        if (!positionKnown) {
            return claim(nowMs, new Call(Math.min(next, end), 0, 0));
        }
        if (next < end) {
            return claim(nowMs, new Call(next, limits.maxEntries(), size.bytes()));
        }
        boolean isHeartbeatDue = wantedRound > calledRound || nowMs - lastAnswerMs >= limits.idleProbeMs();
        return isHeartbeatDue ? claim(nowMs, new Call(end, 0, 0)) : Optional.empty();
    }

    /** A call without entries, which reserves nothing; empty unless the secondary has the whole log, and no call runs. */
    synchronized Optional<Call> idleAt(long end) {
        boolean isIdle = callSinceMs.isEmpty() && positionKnown && next == end && health != Health.UNHEALTHY;
        return isIdle ? Optional.of(new Call(end, 0, 0)) : Optional.empty();
    }

    /** Requests a call in this round, even without entries, unless one was already sent in it. */
    public synchronized void want(long round) {
        wantedRound = Math.max(wantedRound, round);
    }

    /** Returns whether a secondary can hold everything below {@code heldEnd} of a log that ends at {@code end}. */
    static boolean isPossible(long heldEnd, long end) {
        return heldEnd >= 0 && heldEnd <= end;
    }

    /**
     * Ends a call that was answered: the secondary holds everything below {@code heldEnd}. The failure count is reset
     * once entries were accepted or none are left to send: a successful probe does not prove that a call with entries
     * works.
     *
     * <p>After this the next call may start. Handle everything else in the answer before; otherwise the next answer
     * could overtake it.
     *
     * @param call from {@link #reserveCall}
     * @param sent how many entries the call carried
     * @param end the end of the primary's log
     */
    public synchronized Answer acknowledged(long nowMs, Call call, int sent, long heldEnd, long end) {
        if (!isPossible(heldEnd, end)) {
            failed(nowMs, "the secondary claims to hold " + heldEnd + " entries, but the log has " + end, false);
            return Answer.NOT_COUNTED;
        }
        overdueCalls = heldEnd > next ? 0 : overdueCalls;
        next = heldEnd;
        if (sent > 0 && heldEnd == call.from()) {
            failed(nowMs, "the secondary accepted none of " + sent + " entries from offset " + heldEnd + " on", false);
            return Answer.NOT_COUNTED;
        }
        if (sent > 0) {
            size.succeeded(nowMs - callSinceMs.orElse(nowMs), limits.overdueMs() / TARGETS_PER_LIMIT);
        }
        callSinceMs = OptionalLong.empty();
        lastAnswerMs = nowMs;
        acknowledgedMs = OptionalLong.of(nowMs);
        positionKnown = true;
        notBeforeMs = Long.MIN_VALUE;
        if (sent > 0 || next == end) {
            failures = 0;
            lastError = null;
        }
        boolean caughtUpNow = catchingUp && next == end;
        catchingUp = catchingUp && !caughtUpNow;
        return caughtUpNow ? Answer.CAUGHT_UP : Answer.COUNTED;
    }

    /**
     * Ends a call that failed. Its effect is unknown, so the next call is a probe.
     *
     * @param tooMuch whether the call timed out or was refused as too large; then the next one is smaller
     */
    public synchronized void failed(long nowMs, String error, boolean tooMuch) {
        boolean wasOverdue = isOverdue(nowMs);
        overdueCalls = Math.min(MAX_DOUBLINGS, overdueCalls + (wasOverdue ? 1 : 0));
        callSinceMs = OptionalLong.empty();
        positionKnown = false;
        catchingUp = true;
        failures = Math.min(failures + 1, Integer.MAX_VALUE - 1);
        lastError = error;
        notBeforeMs = nowMs + backoff.delayMs(failures, random);
        if (tooMuch || wasOverdue) {
            size.tooMuch();
        }
    }

    /**
     * Ends a call whose start did not match the secondary's log. The next call probes an earlier offset at once.
     *
     * @param call from {@link #reserveCall}
     * @param from the offset to probe next
     */
    public synchronized void steppedBack(long nowMs, Call call, long from) {
        if (from >= call.from()) {
            failed(
                    nowMs,
                    "the secondary's log does not match before offset " + call.from() + ", and it names no lower one",
                    false);
            return;
        }
        next = from;
        callSinceMs = OptionalLong.empty();
        lastAnswerMs = nowMs;
        positionKnown = false;
        notBeforeMs = Long.MIN_VALUE;
    }

    /** Ends a call that was not sent, or whose answer is outdated. */
    public synchronized void abandoned() {
        callSinceMs = OptionalLong.empty();
        positionKnown = false;
    }

    /** Starts again after a change of the log or the epoch. A running call continues. */
    public synchronized void reset() {
        health = Health.SUSPECTED;
        next = Long.MAX_VALUE;
        acknowledgedMs = OptionalLong.empty();
        overdueCalls = 0;
        positionKnown = false;
        catchingUp = true;
        notBeforeMs = Long.MIN_VALUE;
    }

    /**
     * Updates the health from heartbeats. The first good heartbeat after others ends the backoff, because the secondary
     * may have restarted.
     */
    public synchronized void health(Health now) {
        if (now == Health.HEALTHY && health != Health.HEALTHY) {
            notBeforeMs = Long.MIN_VALUE;
            positionKnown = false;
        }
        health = now;
    }

    /** The earliest time of the next call after a failure. A recovered heartbeat allows a call before. */
    public synchronized long notBeforeMs() {
        return notBeforeMs;
    }

    /**
     * Returns whether the running call has exceeded its time limit. A single large message cannot be split, and may need longer on a
     * thin link, so each overdue call doubles the limit.
     */
    public synchronized boolean isOverdue(long nowMs) {
        return callSinceMs.isPresent() && nowMs - callSinceMs.getAsLong() > limits.overdueMs() << overdueCalls;
    }

    /**
     * Returns whether not even an idle probe has been acknowledged, while waiting can still help. It cannot once a message has
     * outlasted all but the longest limit: a primary whose link is too thin for its log must let the others elect a successor.
     *
     * @param graceMs the time that a quick call may take
     */
    synchronized boolean isSilent(long nowMs, long graceMs) {
        return overdueCalls < MAX_DOUBLINGS
                && (acknowledgedMs.isEmpty() || nowMs - acknowledgedMs.getAsLong() >= limits.idleProbeMs() + graceMs);
    }

    /** @param end the end of the primary's log */
    public synchronized Status status(long end) {
        State state;
        if (health == Health.UNHEALTHY) {
            state = State.STOPPED;
        } else if (failures > 0) {
            state = State.BACKING_OFF;
        } else if (positionKnown && next >= end) {
            state = State.CAUGHT_UP;
        } else {
            state = State.SENDING;
        }
        return new Status(state, failures, lastError);
    }

    private Optional<Call> claim(long nowMs, Call call) {
        callSinceMs = OptionalLong.of(nowMs);
        calledRound = wantedRound;
        return Optional.of(call);
    }
}
