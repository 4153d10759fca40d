package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.threads.Backoff;

/**
 * A time in which the handler is unavailable. One entry at a time then probes the handler.
 *
 * <p>The handler may be unavailable for only some streams. So <em>fresh</em> entries, which it has not refused yet, have a schedule
 * of their own: the entries that it keeps refusing never delay them. Not thread-safe.
 */
final class Outage {

    private static final Backoff PROBES = new Backoff(250, 5_000);

    /** Empty for no outage. */
    private String why = "";

    private long freshAtMs;
    private long repeatAtMs;
    private int freshProbes;
    private int probes;

    /** The entries that were acknowledged. */
    private long successes;

    static long waitMs(int refusals) {
        return PROBES.ms(refusals);
    }

    boolean isOn() {
        return !why.isEmpty();
    }

    String why() {
        return why;
    }

    /** Returns the earliest time of a probe by a fresh entry. */
    long freshAtMs() {
        return freshAtMs;
    }

    /** Returns the earliest time of a probe by any other entry. */
    long repeatAtMs() {
        return repeatAtMs;
    }

    long successes() {
        return successes;
    }

    void noteSuccess() {
        successes++;
        end();
    }

    void end() {
        why = "";
    }

    /**
     * Notes that the handler was unavailable for an attempt. That is no outage if the handler has accepted another entry since it
     * first refused this one. An attempt that began before the outage was known tells nothing new.
     *
     * @param askedMs the wait that the handler has asked for
     */
    void noteRefusal(Attempt attempt, String reason, long askedMs, long nowMs) {
        boolean isFresh = attempt.retry().outages() == 0;
        if (isOn() ? !attempt.isProbe : !isFresh && successes > attempt.retry().successes()) {
            return;
        }
        if (!isOn()) {
            probes = 0;
            freshProbes = 0;
            freshAtMs = nowMs;
        } else if (isFresh) {
            freshAtMs = nowMs + Math.max(askedMs, waitMs(freshProbes++));
        }
        why = reason;
        repeatAtMs = nowMs + Math.max(askedMs, waitMs(probes++));
    }
}
