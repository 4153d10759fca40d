package io.replicatedlog.idempotency;

import io.replicatedlog.idempotency.SavedKeys.Mark;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.streams.DamagedStoreException;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The keys of the committed entries: the newest on the heap, the others in {@link KeyRuns}. An index that is missing, damaged or of another
 * log is built again. Methods throw a {@link StorageException} if the log or the store cannot be used.
 *
 * <p>Thread-safe. Changes are made in short steps under {@link #changing}, for which look-ups rarely wait.
 */
final class KeyIndex {

    private static final Logger LOG = Logger.getLogger(KeyIndex.class.getName());

    /** The index is saved after this many bytes of records, however few keys they have, so that a restart reads no more again. */
    private static final long SAVE_BYTES = 256L << 20;

    private static final long MAX_PAUSE_MS = 30_000;
    private static final long MAX_REBUILD_PAUSE_MS = 30 * 60_000;

    private final Source source;
    private final Log log;
    private final KeyRuns runs;
    private final KeyLimits limits;
    private final RetryPause rebuilds;
    private final RetryPause writes;
    private final RetryPause reads;

    /** Fair, so that a request does not wait for all steps of another thread. */
    private final Lock changing = new ReentrantLock(true);

    /** The keys that the runs lack. Replaced after they are added there, so a reader takes it first. */
    private volatile Map<Long, KeyUse> unsaved = new ConcurrentHashMap<>();

    /** The index has the keys up to here; {@code null} until the store is read, and while it is damaged. */
    private volatile Mark mark;

    /** Raised before the index loses its keys, so that a look-up notices it. */
    private volatile long lives;

    /** Guarded by {@link #changing}, as are the fields below. */
    private boolean isDamaged;

    private long unsavedBytes;

    /** The failure of the last write; {@code null} after a success. */
    private volatile StorageException unwritable;

    /**
     * The log whose keys these are.
     *
     * @param logId empty while it is unknown
     * @param expired the keys of the entries below this offset have reached their age
     */
    record Source(Log log, LongSupplier committed, Supplier<Optional<UUID>> logId, LongSupplier expired) {}

    /**
     * The result of a look-up.
     *
     * @param use {@code null} for none
     * @param end the result is exact for the entries in {@code [knownFrom, end)}, and may include later ones
     */
    record Found(KeyUse use, long knownFrom, long end) {}

    KeyIndex(Source source, SortedStore store, KeyLimits limits, Clock clock) {
        this.source = source;
        this.log = source.log();
        this.runs = new KeyRuns(store, limits.inMemory());
        this.limits = limits;
        this.rebuilds = new RetryPause(clock, 0, MAX_REBUILD_PAUSE_MS);
        this.writes = new RetryPause(clock, 0, MAX_PAUSE_MS);
        this.reads = new RetryPause(clock, 0, MAX_PAUSE_MS);
    }

    /** The index has the keys below this offset, if {@link #extend} has checked it against the log; -1 while it has none. */
    long end() {
        Mark now = mark;
        return now == null ? -1 : now.end();
    }

    /** The end of the entries that the index should have. One that is not durable could be lost, and the index with it. */
    long wanted() {
        return Math.min(source.committed().getAsLong(), log.durable());
    }

    /** Returns whether the store cannot be read or written, or waits to be built again. Does not wait. */
    boolean isFailing() {
        return unwritable != null || !reads.isOver() || !rebuilds.isOver();
    }

    /** Looks a key up; may wait for the disk. Empty if the index cannot tell now. */
    Optional<Found> find(long hash) {
        if (!reads.isOver()) {
            return Optional.empty();
        }
        try {
            return findWithoutLock(hash);
        } catch (DamagedStoreException moved) {
            return findUnderLock(hash);
        } catch (StorageException e) {
            reads.failed();
            throw e;
        }
    }

    private Optional<Found> findWithoutLock(long hash) {
        long lifeBefore = lives;
        Mark before = mark;
        if (before == null) {
            return Optional.empty();
        }
        KeyUse use = unsaved.get(hash);
        use = use == null ? runs.find(hash) : use;
        Found found = new Found(use, runs.knownFrom(), before.end());
        return lives == lifeBefore ? Optional.of(found) : Optional.empty();
    }

    /** No step moves a bucket now, so a missing one is damage. */
    private Optional<Found> findUnderLock(long hash) {
        changing.lock();
        try {
            return findWithoutLock(hash);
        } catch (DamagedStoreException e) {
            damaged(e);
            return Optional.empty();
        } finally {
            changing.unlock();
        }
    }

    /** Checks the index against the log, and reads some more entries below an offset; returns whether more are missing. */
    boolean extend(long asked) {
        return step(() -> {
            long end = Math.min(asked, wanted());
            List<Records> pages = AppendEnds.next(log, mark.end(), end);
            if (pages.isEmpty()) {
                return false;
            }
            if (unsaved.size() >= limits.mostUnsaved() && !tryToWrite(this::save)) {
                throw unwritable;
            }
            pages.forEach(this::learn);
            if (unsaved.size() >= limits.inMemory() || unsavedBytes >= SAVE_BYTES) {
                tryToWrite(this::save);
            }
            return pages.getLast().end() < end;
        });
    }

    /** Makes one step of a deletion or a merge, or tries a failing store again; returns whether more may be needed. */
    boolean tidy() {
        return step(() -> tryToWrite(() ->
                unwritable == null ? runs.tidy(mark.start(), source.expired().getAsLong()) : save()));
    }

    /** Returns whether {@link #compact} is worth its work. */
    boolean isWasteful() {
        return runs.isWasteful();
    }

    /** Frees the space of deleted keys. It may take minutes, so it delays no other step. */
    void compact() {
        try {
            runs.compact();
        } catch (DamagedStoreException e) {
            step(() -> {
                throw e;
            });
        }
    }

    private boolean step(BooleanSupplier change) {
        changing.lock();
        try {
            return follow() && change.getAsBoolean();
        } catch (TrimmedException e) {
            return true; // the next step follows the log
        } catch (DamagedStoreException e) {
            damaged(e);
            return true;
        } finally {
            changing.unlock();
        }
    }

    private void learn(Records page) {
        for (long offset = page.first(); offset < page.end(); offset++) {
            String key = page.isContinuedAt(offset) ? "" : page.headerAt(offset).key();
            if (!key.isEmpty()) {
                long hash = Entry.keyHash(key);
                unsaved.put(hash, new KeyUse(hash, offset));
            }
        }
        unsavedBytes +=
                page.sizeInBytes() * (page.end() - mark.end()) / page.count(); // with the entries that were skipped
        mark = new Mark(mark.logId(), page.end(), page.epochAt(page.end() - 1), mark.start());
    }

    /** While the store fails, the keys stay on the heap, up to their limit. */
    private boolean tryToWrite(BooleanSupplier write) {
        if (!writes.isOver()) {
            return false;
        }
        try {
            boolean hasWritten = write.getAsBoolean();
            unwritable = hasWritten ? null : unwritable;
            return hasWritten;
        } catch (StorageException e) {
            if (unwritable == null) {
                LOG.warning(e.getMessage() + ". Up to " + limits.mostUnsaved()
                        + " idempotency keys stay on the heap meanwhile");
            }
            unwritable = e;
            writes.failed();
            return false;
        }
    }

    private boolean save() {
        runs.add(unsaved.values(), mark);
        unsaved = new ConcurrentHashMap<>(unsaved.size());
        unsavedBytes = 0;
        return true;
    }

    /**
     * Reads the stored state, or starts again if the index does not fit the log.
     *
     * @return false while the node has no log
     */
    private boolean follow() {
        Optional<UUID> logId = source.logId().get();
        if (logId.isEmpty()) {
            return false;
        }
        if (mark == null && !isDamaged) {
            mark = runs.load().filter(stored -> fits(stored, logId.get())).orElse(null);
        }
        if (mark == null || !fits(mark, logId.get())) {
            startOver(logId.get());
        }
        mark = mark.withStart(log.start());
        return true;
    }

    /** Asks for the epoch first, which fails if the log is damaged and its offsets mean nothing. */
    private boolean fits(Mark place, UUID logId) {
        return place.epoch() == log.epochBefore(place.end())
                && place.end() >= firstNeeded()
                && place.end() <= log.end()
                && place.start() <= log.start()
                && place.logId().equals(logId);
    }

    /** Entries whose keys have expired are skipped, except the newest, which may answer an old {@code Idempotency-Since}. */
    private long firstNeeded() {
        return Math.max(log.start(), Math.min(source.expired().getAsLong(), wanted() - limits.inMemory()));
    }

    private void startOver(UUID logId) {
        if (isDamaged && !rebuilds.isOver()) {
            throw StorageException.failed(
                    "The index of idempotency keys is built again after a pause",
                    new IOException("it was damaged repeatedly"));
        }
        forget();
        long start = firstNeeded();
        Mark empty = new Mark(logId, start, log.epochBefore(start), log.start());
        runs.clear(empty);
        isDamaged = false;
        mark = empty;
    }

    private void damaged(DamagedStoreException damage) {
        if (!isDamaged) {
            LOG.warning("The index of idempotency keys is damaged, and is built again from the log: "
                    + damage.getMessage());
            rebuilds.failed();
        }
        isDamaged = true;
        forget();
    }

    private void forget() {
        mark = null;
        lives = lives + 1;
        unsaved = new ConcurrentHashMap<>();
        unsavedBytes = 0;
    }
}
