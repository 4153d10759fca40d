package io.replicatedlog.erasure;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.summaries.Summarizer;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/**
 * Removes erased and trimmed messages from this node's storage. One pass applies all committed erasures at once, and the next
 * pass waits for a period. The erasures of that period share one rewrite of each file.
 *
 * <p>Not thread-safe: run regularly, by one thread at a time.
 */
public final class Eraser {

    private static final Logger LOG = Logger.getLogger(Eraser.class.getName());

    /** The shortest pause after a pass for trimmed entries, and after a pass that has failed. */
    private static final int MIN_PAUSE_MS = 10_000;

    private static final Backoff AFTER_FAILURES = new Backoff(MIN_PAUSE_MS, 256 * MIN_PAUSE_MS);

    /** The average rate of the copies for trimmed entries alone. Retention would otherwise cause a copy in each pause. */
    private static final long TRIMMED_BYTES_PER_MS = 64;

    /** A truncation can fail one pass, which is no reason for a warning. */
    private static final int FAILURES_TO_WARN = 3;

    private final Log log;
    private final WaitingReaders readers;
    private final Selections selections;
    private final Optional<Summarizer> summarizer;
    private final long periodMs;
    private final IntConsumer pace;
    private final Clock clock;

    private long erasuresDueMs;
    private long trimmedDueMs;

    /** The number of passes that have failed since the last success. */
    private int failures;

    /**
     * @param summarizer empty for a log in memory
     * @param pace as in {@link ErasePlan}
     */
    public Eraser(
            ShownRecords shown,
            NamedStreams streams,
            Optional<Summarizer> summarizer,
            long periodMs,
            IntConsumer pace,
            Clock clock) {
        this.log = shown.log();
        this.readers = shown.readers();
        this.selections = new Selections(log, streams);
        this.summarizer = summarizer;
        this.periodMs = periodMs;
        this.pace = pace;
        this.clock = clock;
        this.erasuresDueMs = clock.nowMs();
        this.trimmedDueMs = clock.nowMs() + Math.min(periodMs, MIN_PAUSE_MS);
    }

    /** Makes a pass if one is due; may take minutes. */
    public void run() {
        long nowMs = clock.nowMs();
        try {
            plan(nowMs >= erasuresDueMs).ifPresent(plan -> {
                if (plan.erasures().isEmpty()) {
                    erase(plan);
                } else {
                    applyErasures(plan, nowMs);
                }
            });
            if (nowMs >= trimmedDueMs) {
                long copied = erase(ErasePlan.ofTrimmed(log, pace)).copiedBytes();
                trimmedDueMs = nowMs + Math.min(periodMs, MIN_PAUSE_MS + copied / TRIMMED_BYTES_PER_MS);
            }
        } catch (StorageException e) {
            LOG.log(FINE, "Nothing is erased while the storage fails", e);
        }
    }

    /**
     * Empty if every committed erasure is applied. An uncommitted one must wait, because a new primary may lack it.
     *
     * @param isDue false to pass only the changes of rules, which the log lists among its erasures
     */
    private Optional<ErasePlan> plan(boolean isDue) {
        long incarnation = log.incarnation();
        long from = log.erasedUntil();
        long[] committed = LongStream.of(log.erasures(from, readers.end(ReadLevel.COMMITTED)))
                .takeWhile(
                        offset -> isDue || log.entryAt(offset, Entry.Kind.RULES).isPresent())
                .toArray();
        if (committed.length == 0) {
            return Optional.empty();
        }
        long until = committed[committed.length - 1] + 1;
        Erasures erasures = new Erasures().addFrom(log, from, until);
        List<Selections.Place> places = erasures.all()
                .flatMap(erasure -> selections.places(erasure, from).stream())
                .toList();
        return Optional.of(new ErasePlan(
                erasures,
                until,
                incarnation,
                (first, end) -> places.stream().anyMatch(place -> selections.overlaps(place, first, end)),
                pace));
    }

    /** The log comes last, because it notes that the erasures are applied. */
    private ErasePlan.Result erase(ErasePlan plan) {
        ErasePlan.Result summaries = summarizer.map(its -> its.erase(plan)).orElse(new ErasePlan.Result(0, true));
        if (!summaries.isComplete()) {
            return summaries;
        }
        ErasePlan.Result entries = log.erase(plan);
        return new ErasePlan.Result(summaries.copiedBytes() + entries.copiedBytes(), entries.isComplete());
    }

    private void applyErasures(ErasePlan plan, long startMs) {
        ErasePlan.Result result = erase(plan);
        if (result.isComplete()) {
            failures = 0;
            erasuresDueMs = startMs + periodMs;
            LOG.info("Applied the erasures below offset " + plan.until() + ": rewrote " + result.copiedBytes()
                    + " bytes in " + (clock.nowMs() - startMs) / 1_000 + " s");
            return;
        }
        erasuresDueMs = clock.nowMs() + Math.min(periodMs, AFTER_FAILURES.boundMs(failures + 1));
        if (++failures == FAILURES_TO_WARN) {
            LOG.warning(
                    "Erased messages are still in this node's files; retrying. A rewrite needs a working disk with"
                            + " free space for one file (replicatedlog.segment-bytes) and twice replicatedlog.disk-reserve-bytes");
        }
    }
}
