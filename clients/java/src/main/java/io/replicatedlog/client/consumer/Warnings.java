package io.replicatedlog.client.consumer;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.internal.http.History;
import java.util.logging.Level;

/** The log lines of one instance. Spaces out the warnings about a lasting state. Not thread-safe. */
final class Warnings {

    /** The start of the lasting state of an outage. */
    static final String WAITS = "waits for its handler, and counts no attempt: ";

    /** The least time between two warnings about a lasting state. */
    private static final long PERIOD_MS = 30_000;

    /** The least time before the warning about another cause of an outage. */
    private static final long OTHER_CAUSE_MS = 5_000;

    /** The time after which an entry without an acknowledgement is reported. */
    private static final long STALLED_MS = 60_000;

    private final Assignment assignment;
    private final Surroundings world;

    private long warnedMs = Alarm.LONG_AGO;
    private String warning = "";
    private boolean hasWarnedOfOutage;
    private boolean hasWarnedOfLoop;

    /** The owner's first unacknowledged entry, and the time since which it is that; -1 for none. */
    private long place = -1;

    private long placeMs;

    Warnings(Assignment assignment, Surroundings world) {
        this.assignment = assignment;
        this.world = world;
    }

    void report(Level level, String text) {
        report(level, text, null);
    }

    void report(Level level, String text, Throwable cause) {
        world.report(level, withName(text), cause);
    }

    String withName(String text) {
        return "Consumer " + assignment.name() + " " + text;
    }

    void ofEntry(String text, Throwable cause) {
        world.report(WARNING, "Consumer " + assignment.name() + ": " + text, cause);
    }

    /** @param former the end of what the instance had read before the log was restored, rolled back or replaced */
    void ofNewLog(Bookmark former, String logId) {
        long shared = former.logId().equals(logId)
                ? -1
                : History.of(logId).sharedWith(History.of(former.logId())).orElse(-1);
        if (shared < 0) {
            report(WARNING, "starts over at the position in the log: the log was rolled back or replaced");
        } else if (shared < former.offset()) {
            report(
                    WARNING,
                    "continues at its position in the restored log, which has lost the entries from offset " + shared
                            + " to before " + former.offset() + " of log " + former.logId());
        } else {
            report(Level.INFO, "continues at its position in the restored log");
        }
    }

    /** Warns once if an acknowledged attempt has output that the consumer will read. */
    void ofLoop(Attempt attempt) {
        for (int i = 0; !hasWarnedOfLoop && i < attempt.output().size(); i++) {
            String stream = attempt.output().get(i).stream();
            hasWarnedOfLoop = assignment.reads(stream);
            if (hasWarnedOfLoop) {
                report(
                        WARNING,
                        "appends to " + stream
                                + ", which it reads; its handler must ignore those entries, or it loops");
            }
        }
    }

    /** @param first the place of the owner's first unacknowledged entry; -1 for none */
    void noteProgress(long first, long nowMs) {
        placeMs = first == place ? placeMs : nowMs;
        place = first;
    }

    /** Returns why the handler has made no progress for a long time; {@code null} if it has. */
    String stall(Backlog backlog, Alarm alarm) {
        return place >= 0 && alarm.isDue(Math.max(placeMs, backlog.retry().atMs()) + STALLED_MS)
                ? "has waited more than " + STALLED_MS / 1_000 + " s for its handler to "
                        + (backlog.hasOpen() ? "acknowledge" : "accept") + " offset " + place
                : null;
    }

    /** Forgets an outage whose end the instance cannot see any more. */
    void forgetOutage() {
        hasWarnedOfOutage = false;
    }

    /** @param why the consumer makes no progress; {@code null} if it does */
    void ofLastingState(String why, boolean isOutage, Alarm alarm) {
        if (hasWarnedOfOutage && !isOutage) {
            hasWarnedOfOutage = false;
            report(WARNING, "continues after the wait for its handler");
        }
        boolean hasOtherCause = why != null && why.startsWith(WAITS) && !why.equals(warning);
        if (why != null && alarm.isDue(warnedMs + (hasOtherCause ? OTHER_CAUSE_MS : PERIOD_MS))) {
            warning = why;
            hasWarnedOfOutage |= why.startsWith(WAITS);
            warnedMs = alarm.nowMs();
            alarm.isDue(warnedMs + PERIOD_MS);
            report(WARNING, why);
        }
    }
}
