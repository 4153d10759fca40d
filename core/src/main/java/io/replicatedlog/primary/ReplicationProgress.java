package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.time.Backoff;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The state of replication to one secondary: decides what to send next, and when. It stores no entries, only the next
 * offset, so a secondary that is a million entries behind costs no memory.
 *
 * <p>{@link #reserveCall} reserves a call, {@link #sent} notes its content, and {@link #acknowledged}, {@link #ignores},
 * {@link #failed}, {@link #steppedBack} or {@link #abandoned} ends it. While a distant secondary keeps up, several calls are in flight:
 * see {@link CallWindow}. Call {@link #reserveCall} whenever something may have changed: after an append, the start or end of a call
 * or a heartbeat, and at {@link #notBeforeMs} and {@link #nextCallMs}.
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
     * The secondary's end if {@link #positionKnown}, else the offset to probe. It starts at the end of the
     * primary's log: usually the secondary has the same log, and no entry is sent twice.
     */
    private long next = Long.MAX_VALUE;

    /** True if the secondary has reported its end, and no failure or reset came since. */
    private boolean positionKnown;

    private Health health = Health.SUSPECTED;

    /** True from an acknowledgement until the next heartbeat. */
    private boolean isHeard;

    /** A call is due in this round or a later one, even without entries. */
    private long wantedRound;

    /** The {@link #wantedRound} at the time of the last call. */
    private long calledRound;

    private final CallWindow window;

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
        this.window = new CallWindow(new LinkPace(limits.maxBytes()));
    }

    /**
     * Reserves the next call, if one is due now.
     *
     * @param end the end of the primary's log
     */
    public synchronized Optional<Call> reserveCall(long nowMs, long end) {
        if (health == Health.UNHEALTHY || nowMs < notBeforeMs) {
            return Optional.empty();
        }
        if (!window.isEmpty()) {
            return nowMs >= nextCallMs(end).orElse(Long.MAX_VALUE)
                    ? claim(nowMs, new Call(window.nextOffset(), limits.maxEntries(), size.bytes()))
                    : Optional.empty();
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

    /** The time at which a call with the unsent entries may join those in flight; empty if there are none, or they must wait.
     * After a failure, calls overlap only once a single one has stored entries. */
    synchronized OptionalLong nextCallMs(long end) {
        boolean isWanted = positionKnown && failures == 0 && health != Health.UNHEALTHY && window.nextOffset() < end;
        return isWanted ? window.nextCallMs() : OptionalLong.empty();
    }

    /** Notes the records of the call that was reserved last. No other call is reserved before. */
    synchronized void sent(long nowMs, Records records) {
        window.sent(nowMs, records.end(), records.sizeInBytes());
    }

    /** The age of the oldest call, if so many bytes are in flight that their time depends on the bandwidth; otherwise 0. */
    synchronized long bulkMs(long nowMs) {
        return window.isBulk() ? nowMs - window.sinceMs().orElseThrow() : 0;
    }

    /** Returns whether a call has joined others that are still in flight. */
    synchronized boolean overlaps(Call call) {
        return window.overlaps(call);
    }

    /** A call without entries, which reserves nothing; empty unless the secondary has the whole log, and no call runs. */
    synchronized Optional<Call> idleAt(long end) {
        boolean isIdle = window.isEmpty() && positionKnown && next == end && health != Health.UNHEALTHY;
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

    /** Ends a call if there was a doubt since its start, and returns whether it did. Its result must then be ignored. */
    synchronized boolean ignores(Call call) {
        boolean isOutdated = window.isOutdated(call);
        if (isOutdated) {
            abandoned(call);
        }
        return isOutdated;
    }

    /** As {@link #ignores(Call)}, and also if a newer answer has overtaken this one. Another call then repeats its round. */
    synchronized boolean ignores(long nowMs, Call call, Acknowledgement answer) {
        if (ignores(call)) {
            return true;
        }
        boolean isOvertaken = window.isOvertaken(call, answer);
        if (isOvertaken) {
            window.answered(nowMs, call);
            calledRound = Math.min(calledRound, Math.max(0, wantedRound - 1));
        }
        return isOvertaken;
    }

    /**
     * Ends a call whose answer is not ignored. The failure count is reset once entries were accepted or none are left to send: a
     * successful probe does not prove that a call with entries works.
     *
     * @param call from {@link #reserveCall}
     * @param callNs the time from sending to the answer
     * @param end the end of the primary's log
     */
    synchronized Answer acknowledged(long nowMs, Call call, Acknowledgement answer, long callNs, long end) {
        long heldEnd = answer.end();
        if (!isPossible(heldEnd, end)) {
            failed(nowMs, call, "the secondary claims to hold " + heldEnd + " entries, but the log has " + end, false);
            return Answer.NOT_COUNTED;
        }
        boolean hasAdvanced = heldEnd > next;
        overdueCalls = hasAdvanced ? 0 : overdueCalls;
        next = heldEnd;
        if (window.isRejected(call, answer)) {
            failed(nowMs, call, "the secondary accepted none of the entries from offset " + heldEnd + " on", false);
            return Answer.NOT_COUNTED;
        }
        boolean hasEntries = call.maxEntries() > 0;
        if (hasEntries) {
            size.succeeded(nowMs - window.sinceMs().orElse(nowMs), limits.overdueMs() / TARGETS_PER_LIMIT);
        }
        window.acknowledged(nowMs, call, answer, callNs);
        lastAnswerMs = nowMs;
        acknowledgedMs = OptionalLong.of(nowMs);
        positionKnown = true;
        isHeard = true;
        notBeforeMs = Long.MIN_VALUE;
        if (hasEntries && hasAdvanced || next == end) {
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
    synchronized void failed(long nowMs, Call call, String error, boolean tooMuch) {
        boolean wasOverdue = isOverdue(nowMs);
        overdueCalls = Math.min(MAX_DOUBLINGS, overdueCalls + (wasOverdue ? 1 : 0));
        abandoned(call);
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
    synchronized void steppedBack(long nowMs, Call call, long from) {
        if (from >= call.from()) {
            failed(
                    nowMs,
                    call,
                    "the secondary's log does not match before offset " + call.from() + ", and it names no lower one",
                    false);
            return;
        }
        abandoned(call);
        next = from;
        lastAnswerMs = nowMs;
        notBeforeMs = Long.MIN_VALUE;
    }

    /** An answer has ended a series of this many failures, but could not be handled. So the series goes on. */
    synchronized void resumeFailures(int count) {
        failures = Math.max(failures, count);
    }

    /** Ends a call that was not sent, or whose answer is outdated. */
    synchronized void abandoned(Call call) {
        window.lost(call);
        positionKnown = false;
    }

    /** Starts again after a change of the log or the epoch. Running calls continue. */
    public synchronized void reset() {
        window.restart();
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
     * may have restarted. Its position stays known if it has just acknowledged a call, which counts as a heartbeat.
     */
    public synchronized void health(Health now) {
        if (now == Health.HEALTHY && health != Health.HEALTHY) {
            notBeforeMs = Long.MIN_VALUE;
            positionKnown = positionKnown && isHeard;
        }
        isHeard = false;
        health = now;
    }

    /** The earliest time of the next call after a failure. A recovered heartbeat allows a call before. */
    public synchronized long notBeforeMs() {
        return notBeforeMs;
    }

    /**
     * Returns whether the oldest call has exceeded its time limit. A single large message cannot be split, and may need longer on a
     * thin link, so each overdue call doubles the limit.
     */
    public synchronized boolean isOverdue(long nowMs) {
        return nowMs - window.sinceMs().orElse(nowMs) > limits.overdueMs() << overdueCalls;
    }

    /**
     * Returns whether not even an idle probe has been acknowledged.
     *
     * @param graceMs the time that a quick call may take
     */
    synchronized boolean isSilent(long nowMs, long graceMs) {
        return acknowledgedMs.isEmpty() || nowMs - acknowledgedMs.getAsLong() >= limits.idleProbeMs() + graceMs;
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
        window.add(nowMs, call);
        calledRound = wantedRound;
        return Optional.of(call);
    }
}
