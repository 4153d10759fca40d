package io.replicatedlog.client.consumer;

/**
 * Decides when an entry has waited so long that it may be erased by now. The instance then reads a page again before it delivers that
 * entry. One page serves the following entries, too. Belongs to one {@link Backlog}; not thread-safe.
 */
final class Freshness {

    /** The time for which a read entry counts as unerased. */
    static final long FRESH_MS = 500;

    private static final int MIN_PAGE = 16;
    private static final int MAX_PAGE = 1_000;

    /** The time since which the feed is blocked; {@link Alarm#NEVER} while it is not. */
    private long blockedMs = Alarm.NEVER;

    /** The entries below this offset may have waited in the buffers of the feed's connection. */
    private long lateEnd;

    /** The earliest time of the next check; {@link Alarm#NEVER} while one is under way. */
    private long checkAtMs = Alarm.LONG_AGO;

    private int deliveries;

    void noteFeed(boolean isBlocked, long nowMs) {
        if (blockedMs < nowMs - FRESH_MS) {
            lateEnd = Long.MAX_VALUE;
        }
        blockedMs = isBlocked ? Math.min(blockedMs, nowMs) : Alarm.NEVER;
    }

    /** Returns the time at which the log had an entry that the feed brings now. */
    long seenMs(long offset, long nowMs) {
        return offset < lateEnd ? Alarm.LONG_AGO : nowMs;
    }

    static boolean isFresh(Attempt attempt, long nowMs) {
        return nowMs <= attempt.seenMs + FRESH_MS;
    }

    void noteDelivery() {
        deliveries = Math.min(MAX_PAGE, deliveries + 1);
    }

    /** @return the number of entries to read; 0 if no check may begin now */
    int beginCheck(Alarm alarm) {
        if (!alarm.isDue(checkAtMs)) {
            return 0;
        }
        int page = Math.max(MIN_PAGE, Math.min(MAX_PAGE, 2 * deliveries));
        checkAtMs = Alarm.NEVER;
        deliveries = 0;
        return page;
    }

    /** @param committed the end of the log in the answer; the feed has sent later entries after that answer */
    void checked(long committed) {
        checkAtMs = Alarm.LONG_AGO;
        lateEnd = Math.min(lateEnd, committed);
    }

    void checkFailed(long nowMs) {
        checkAtMs = nowMs + FRESH_MS;
    }
}
