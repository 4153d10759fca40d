package io.replicatedlog.retention;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.storage.Note;
import io.replicatedlog.time.Clock;
import java.time.Instant;
import java.util.logging.Logger;

/**
 * Finds the entries that have exceeded their retention time. An entry has expired once this node has known it to be
 * committed for that time, measured on a monotonic clock while the node ran. Before that, its timestamp decides, except
 * in two cases: the wall clock is far ahead of the newest entry from before the epoch, or the oldest entry should have
 * expired long ago. Then a clock is or was wrong, or a backup was restored: entries stay until they have expired by the
 * measured time and newer entries were appended. If the oldest entry was already too old when this node first saw it, as in a recent
 * backup, only the measured time counts.
 *
 * <p>Not thread-safe: used by one thread at a time.
 */
final class ExpiredEntries {

    private static final Logger LOG = Logger.getLogger(ExpiredEntries.class.getName());

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** The limit of one run, so that the first trim of a long log does not block other work for long. */
    private static final int MAX_PAGES = 1_000;

    /**
     * The smallest tolerated difference between clocks, in milliseconds; a tenth of the retention time if that is more.
     */
    static final long MIN_TOLERANCE_MS = 600_000;

    /** The time for which a running cluster may keep an expired entry, so that a new node can receive it, in milliseconds. */
    private static final long TRIM_LAG_MS = 10_000;

    private final Log log;
    private final PrimaryLog primary;
    private final long keptMs;
    private final long toleranceMs;

    private final MeasuredAge age;
    private final Clock clock;

    /** {@code null} until this node has been the primary. */
    private Reference reference;

    /** True if the warning about doubtful timestamps was logged. */
    private boolean isReported;

    /**
     * The reference for this node's wall clock.
     *
     * @param timestamp of the newest entry from before the epoch; of the wall clock if there is none
     * @param atMs when this node first saw that entry, on the monotonic clock
     */
    private record Reference(Epoch epoch, long timestamp, long atMs) {}

    /** @param keptMs the retention time, in milliseconds */
    ExpiredEntries(Log log, PrimaryLog primary, long keptMs, Note note, Clock clock) {
        this.log = log;
        this.primary = primary;
        this.keptMs = keptMs;
        this.toleranceMs = Math.max(MIN_TOLERANCE_MS, keptMs / 10);
        this.age = new MeasuredAge(log, primary, keptMs, note, clock);
        this.clock = clock;
    }

    /** Call it regularly, on primaries and secondaries. */
    void observe() {
        age.observe();
    }

    /** The offset below which every entry has expired. Call it on the primary, after {@link #observe}. */
    long end(Epoch epoch) {
        long start = log.start();
        long committed = primary.committed();
        if (start >= committed) {
            return start;
        }
        long measured = Math.min(committed, Math.max(start, age.expiredBefore()));
        long wallClockMs = clock.wallClockMs();
        long expiryMs = wallClockMs - keptMs;
        long oldest = timestamp(start);
        boolean isDoubtful =
                wallClockMs - countedMs(epoch, wallClockMs) > toleranceMs || oldest < expiryMs - toleranceMs;
        long knownMs = clock.nowMs() - age.firstSeenMs(start + 1);
        boolean cameExpired = oldest < expiryMs - knownMs - TRIM_LAG_MS;
        boolean isHeldBack = measured > start; // by a backup, and not by a timestamp
        if ((isDoubtful || cameExpired && !isHeldBack) && !isReported) {
            report(oldest, wallClockMs);
        }
        isReported = isDoubtful || cameExpired;
        if (isDoubtful) {
            return measured < committed ? measured : start;
        }
        return cameExpired ? measured : expiredByTimestamp(measured, committed, expiryMs);
    }

    /** The expected wall-clock time: the newest timestamp from before the epoch plus the time measured since. */
    private long countedMs(Epoch epoch, long wallClockMs) {
        if (reference == null || !reference.epoch().equals(epoch)) {
            long first = log.stepBack(log.end(), epoch.number() - 1);
            reference = first > log.start()
                    ? new Reference(epoch, timestamp(first - 1), age.firstSeenMs(first))
                    : new Reference(epoch, wallClockMs, clock.nowMs());
        }
        return reference.timestamp() + clock.nowMs() - reference.atMs();
    }

    private void report(long oldest, long wallClockMs) {
        LOG.log(
                WARNING,
                "Old entries are kept, because timestamps look wrong: the oldest entry is from "
                        + Instant.ofEpochMilli(oldest)
                        + ", this node's clock is at " + Instant.ofEpochMilli(wallClockMs)
                        + ", and replicatedlog.retention is "
                        + keptMs
                        + " ms. Check the clock. If it is right, a backup was restored, the log had a long pause,"
                        + " or the setting is new: trimming resumes after this node has run for that time and accepted"
                        + " appends. To trim now, use POST /api/v1/trim; to keep the entries, raise retention");
    }

    private long expiredByTimestamp(long from, long committed, long expiryMs) {
        long offset = from;
        for (int page = 0; page < MAX_PAGES && offset < committed; page++) {
            Records records = log.read(offset, (int) Math.min(PAGE_ENTRIES, committed - offset), PAGE_BYTES);
            for (; offset < records.end(); offset++) {
                if (!isExpired(records.headerAt(offset).timestamp(), expiryMs)) {
                    return offset == from ? afterWrongEpoch(offset, committed, expiryMs) : offset;
                }
            }
        }
        return offset;
    }

    /** An entry whose timestamp is too high has expired if the first entry of the next epoch has. */
    private long afterWrongEpoch(long offset, long committed, long expiryMs) {
        long next = log.stepBack(committed, log.epochAt(offset).orElseThrow());
        return next > offset && next < committed && isExpired(timestamp(next), expiryMs) ? next : offset;
    }

    /** A timestamp far below the expiry time comes from a clock that was behind, so it does not count. */
    private boolean isExpired(long timestamp, long expiryMs) {
        return timestamp < expiryMs && timestamp >= expiryMs - toleranceMs;
    }

    private long timestamp(long offset) {
        return log.read(offset, 1, 1).headerAt(offset).timestamp();
    }
}
