package io.replicatedlog.idempotency;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.idempotency.IdempotencyWindow.Gap;
import io.replicatedlog.idempotency.IdempotencyWindow.Known;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.WakeableTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.logging.Logger;

/**
 * Reads the used idempotency keys from the log, page by page and without a lock, until the {@link IdempotencyWindow}
 * has all keys that it requires. A failure is logged once; the next wake-up tries again.
 *
 * <p>Thread-safe: a single task reads the pages.
 */
public final class KeyReader {

    private static final Logger LOG = Logger.getLogger(KeyReader.class.getName());

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_BYTES = 1024 * 1024;

    private final Log log;
    private final IdempotencyWindow window;
    private final Clock clock;
    private final WakeableTask reading;

    /** Used only by the task. */
    private boolean hasFailed;

    private long newestOffset = -1;
    private long newestMs;

    public KeyReader(Log log, IdempotencyWindow window, Clock clock, Executor executor) {
        this.log = log;
        this.window = window;
        this.clock = clock;
        this.reading = new WakeableTask(executor, this::read);
    }

    /** Starts reading if keys are missing. Call it when more keys are required, and regularly. */
    public void wake() {
        if (!window.isComplete()) {
            reading.wake();
        }
    }

    private void read() {
        try {
            while (readPage()) {
                hasFailed = false;
            }
        } catch (ReplicatedLogException e) {
            if (!hasFailed) {
                LOG.log(
                        WARNING,
                        "Cannot read idempotency keys from the log; retrying. Until then, a"
                                + " primary refuses appends with a key: " + e.getMessage());
            }
            hasFailed = true;
        }
    }

    /** @return whether there may be more pages */
    private boolean readPage() {
        long incarnation = log.incarnation();
        Optional<Gap> next = window.gap(log.start(), incarnation);
        if (next.isEmpty()) {
            return false;
        }
        Gap gap = next.get();
        try {
            Records page = log.read(gap.from(), (int) Math.min(PAGE_ENTRIES, gap.end() - gap.from()), PAGE_BYTES);
            if (log.incarnation() == incarnation) {
                window.learn(gap, page, clock.nowMs(), Math.min(clock.wallClockMs(), newest(page, gap.end() - 1)));
            }
            return !page.isEmpty(); // empty if the log was truncated
        } catch (TrimmedException e) {
            return true; // continues at the new start
        }
    }

    /** The timestamp of the last entry of a gap, which may span several pages; 0 if the log was truncated. */
    private long newest(Records page, long offset) {
        if (offset != newestOffset) {
            Records last = page.end() > offset ? page : log.read(offset, 1, 1);
            newestMs = last.isEmpty() ? 0 : last.headerAt(offset).timestamp();
            newestOffset = last.isEmpty() ? -1 : offset;
        }
        return newestMs;
    }

    /** Reads the messages of an earlier append under this key, if needed. Call it before looking for the key. */
    public void prepare(String key) {
        wake();
        window.unread(key).ifPresent(one -> window.read(key, one, entries(one)));
    }

    /** @return empty if some of them were trimmed */
    private List<Entry> entries(Known one) {
        List<Entry> entries = new ArrayList<>();
        try {
            while (entries.size() < one.count()) {
                int left = one.count() - entries.size();
                Records page = log.read(one.first() + entries.size(), left, PAGE_BYTES);
                if (page.isEmpty()) {
                    return List.of();
                }
                page.forEach(entries::add);
            }
            return entries;
        } catch (TrimmedException e) {
            return List.of();
        }
    }
}
