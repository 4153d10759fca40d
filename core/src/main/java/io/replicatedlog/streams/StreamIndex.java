package io.replicatedlog.streams;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Keeps the {@link StreamRuns} equal to the committed entries of the log. An index that is missing, damaged or of another
 * log is built again. Methods throw a {@link StorageException} if the log or the store cannot be used.
 *
 * <p>Thread-safe. Changes are made in short steps under {@link #changing}. Questions do not wait for them, except while
 * the store is cleared.
 */
final class StreamIndex {

    private static final Logger LOG = Logger.getLogger(StreamIndex.class.getName());

    /** An index without streams is saved after this many bytes of records, so that a restart reads no more again. */
    private static final long SAVE_BYTES = 256L << 20;

    /** The heap for the unsaved values of a long build. */
    static final long BUILD_HEAP_BYTES = 48L << 20;

    private static final int SWEEP_STEP_VALUES = 2_000;

    /** The longest pause before an index that is damaged again and again is built once more. */
    private static final long MAX_REBUILD_PAUSE_MS = 30 * 60_000;

    private static final UUID NO_LOG = new UUID(0, 0);

    private final Log log;
    private final LongSupplier committedEnd;
    private final Supplier<Optional<UUID>> logId;
    private final BufferedStore store;
    private final StreamRuns runs;
    private final IndexLimits limits;
    private final ObjLongConsumer<String> arrivals;
    private final RetryPause rebuilds;

    /** Fair, so that a request does not wait for all steps of another thread. */
    private final Lock changing = new ReentrantLock(true);

    private final ReadWriteLock clearing = new ReentrantReadWriteLock();

    /** Written after the runs that it counts; {@code null} until the store is read, and while it is cleared. */
    private volatile IndexState state;

    /** The entries below were passed to {@link #arrivals}. After a restart the store can be ahead of this offset. */
    private volatile long announced;

    private volatile boolean isDamaged;

    /** Guarded by {@link #changing}. */
    private long unsavedBytes;

    /**
     * True from a lag for which no request waits, until the index has caught up. Meanwhile it is saved as rarely as the heap allows, because
     * after a save each stream costs another read and another write of the store. Guarded by {@link #changing}.
     */
    private boolean isLongBuild;

    /** The failure of the last attempt to save; {@code null} after a success. Guarded by {@link #changing}. */
    private StorageException unwritable;

    /**
     * @param committedEnd the end of the committed entries of this node
     * @param logId the id of the log; empty while it is unknown
     * @param arrivals receives each new entry of a stream, in order
     */
    StreamIndex(
            Log log,
            LongSupplier committedEnd,
            Supplier<Optional<UUID>> logId,
            SortedStore store,
            IndexLimits limits,
            Clock clock,
            ObjLongConsumer<String> arrivals) {
        this.log = log;
        this.committedEnd = committedEnd;
        this.logId = logId;
        this.store = new BufferedStore(store, clock);
        this.rebuilds = new RetryPause(clock, 0, MAX_REBUILD_PAUSE_MS);
        this.runs = new StreamRuns(this.store, limits.runOffsets());
        this.limits = limits;
        this.arrivals = arrivals;
    }

    /** The state, unless the index must be read or started again first. Does not wait. */
    Optional<IndexState> state() {
        return Optional.ofNullable(state)
                .filter(now -> !isDamaged && logId.get().orElse(now.logId()).equals(now.logId()));
    }

    /** Returns whether the store is damaged, or cannot be read or written. Does not wait. */
    boolean isFailing() {
        return isDamaged || store.isFailing();
    }

    /** Readers that wait for an entry below this offset have been woken. */
    long announced() {
        return announced;
    }

    /**
     * Adds the entries that are committed now.
     *
     * @return the end of these entries
     * @throws IndexBehindException if they are too many for a request to wait
     */
    long catchUp() {
        return catchUp(() -> false);
    }

    /** As {@link #catchUp()}; also fails once the caller has no more time. */
    long catchUp(BooleanSupplier isLate) {
        long wanted = committedEnd.getAsLong();
        while (announced < wanted || state().filter(this::isOfLog).isEmpty()) {
            long lag = wanted - state().map(IndexState::end).orElse(wanted);
            if (lag > limits.maxLagEntries() || isLate.getAsBoolean()) {
                throw new IndexBehindException(lag);
            }
            if (!extend(wanted)) {
                break;
            }
        }
        return Math.min(wanted, announced);
    }

    /** Makes one step towards a committed offset; returns false if no further step is needed. */
    boolean extend(long asked) {
        changing.lock();
        try {
            follow();
            // The committed end is lower than before if the log was replaced.
            Records page = LogPages.next(log, announced, Math.min(asked, committedEnd.getAsLong()));
            if (page.end() > state.end()) {
                isLongBuild |= asked - page.first() > limits.maxLagEntries();
                makeRoom();
                state = runs.add(page.from(state.end()), state);
                unsavedBytes += page.sizeInBytes();
            }
            announced = page.end();
            announce(page);
            boolean hasMore = !page.isEmpty() && page.end() < asked;
            isLongBuild &= hasMore;
            return hasMore;
        } catch (TrimmedException e) {
            return true; // the next step follows the log
        } catch (DamagedStoreException e) {
            return damaged(e);
        } finally {
            changing.unlock();
        }
    }

    private void announce(Records page) {
        for (long offset = page.first(); offset < page.end(); offset++) {
            String name = page.streamAt(offset);
            if (name != null) {
                arrivals.accept(name, offset);
            }
        }
    }

    private void makeRoom() {
        int most = unwritable == null && !isLongBuild ? limits.bufferedValues() : limits.maxUnsavedValues();
        if (store.unsaved() >= most || store.unsavedHeapBytes() >= BUILD_HEAP_BYTES) {
            trySave();
        }
        if (store.unsaved() >= limits.maxUnsavedValues()) {
            throw unwritable;
        }
    }

    /** Reads the stored state, or starts again if the index does not fit the log. */
    private void follow() {
        if (state == null && !isDamaged) {
            Optional<IndexState> stored = IndexState.decode(store.get(StreamRuns.STATE));
            announced = Math.min(stored.map(IndexState::end).orElse(0L), committedEnd.getAsLong());
            state = stored.orElse(null);
        }
        if (state().filter(this::isOfLog).isEmpty()) {
            startOver();
        }
        announced = Math.min(state.end(), Math.max(Math.min(announced, committedEnd.getAsLong()), log.start()));
    }

    /** Asks for the epoch first, which fails if the log is damaged and its offsets mean nothing. */
    private boolean isOfLog(IndexState now) {
        return now.epoch() == log.epochBefore(now.end())
                && now.end() >= log.start()
                && now.end() <= log.end()
                && now.completeFrom() <= log.start();
    }

    private void startOver() {
        if (isDamaged && !rebuilds.isOver()) {
            throw StorageException.failed(
                    "The index of streams is built again after a pause", new IOException("it was damaged repeatedly"));
        }
        UUID id = logId.get().orElse(NO_LOG);
        long start = log.start();
        IndexState empty = new IndexState(id, start, log.epochBefore(start), start, start, 0, start);
        clearing.writeLock().lock();
        try {
            state = null;
            store.clear();
            announced = start;
            isDamaged = false;
            state = empty;
        } finally {
            clearing.writeLock().unlock();
        }
    }

    /** @return true: the next step starts again */
    private boolean damaged(DamagedStoreException damage) {
        if (!isDamaged) {
            LOG.warning("The index of streams is damaged, and is built again from the log: " + damage.getMessage());
            rebuilds.failed();
        }
        isDamaged = true;
        return true;
    }

    /**
     * Asks the runs about the entries below an offset. Builds the index again if the question finds damage.
     *
     * @param end from {@link #catchUp}, or of an earlier {@link #state}
     * @throws IndexBehindException as {@link #catchUp}
     */
    <T> T ask(long end, Function<StreamRuns, T> question) {
        for (int attempt = 0; attempt < 2; attempt++) {
            clearing.readLock().lock();
            try {
                if (state().filter(now -> now.end() >= Math.min(end, committedEnd.getAsLong()))
                        .isPresent()) {
                    return question.apply(runs);
                }
            } catch (DamagedStoreException e) {
                damaged(e);
            } finally {
                clearing.readLock().unlock();
            }
            catchUp();
        }
        throw StorageException.failed("The index of streams cannot be read", new IOException("it was built again"));
    }

    /** As {@link StreamRuns#lacks}, for the present start of the log. */
    boolean lacks(String name, long from) {
        long start = log.start();
        return from < start && ask(start, any -> runs.lacks(name, from, start, () -> state.knownFrom()));
    }

    /** Writes the changes to the store, if that is worth it. After a failure they stay on the heap. */
    void save() {
        changing.lock();
        try {
            if (!isLongBuild || store.unsaved() < limits.bufferedValues()) {
                saveChanges();
            }
        } catch (DamagedStoreException e) {
            damaged(e);
        } finally {
            changing.unlock();
        }
    }

    /** As {@link #save}, also during a long build, and makes the store durable. */
    void force() {
        changing.lock();
        try {
            saveChanges();
            if (unwritable == null && !isDamaged) {
                store.force();
            }
        } catch (DamagedStoreException e) {
            damaged(e);
        } finally {
            changing.unlock();
        }
    }

    private void saveChanges() {
        if (state().filter(now -> unsavedBytes >= (now.streams() > 0 ? 1 : SAVE_BYTES))
                .isPresent()) {
            trySave();
        }
    }

    private void trySave() {
        try {
            store.save(Map.of(StreamRuns.STATE, state.encode()));
            unsavedBytes = 0;
            unwritable = null;
        } catch (StorageException e) {
            if (unwritable == null) {
                LOG.warning(e.getMessage() + ". New entries are indexed on the heap meanwhile, for up to "
                        + limits.maxUnsavedValues() + " streams");
            }
            unwritable = e;
        }
    }

    /** Deletes the runs that end below an offset, which is at most the start of the log. Reads the whole index. */
    void sweep(long below) {
        for (String from = StreamRuns.HEADS; from != null; ) {
            changing.lock();
            try {
                follow();
                from = sweep(from, Math.min(below, log.start()));
            } catch (DamagedStoreException e) {
                damaged(e);
                return;
            } finally {
                changing.unlock();
            }
        }
    }

    /** @return the key of the next step; {@code null} after the last one */
    private String sweep(String from, long below) {
        NavigableMap<String, byte[]> values = store.scan(from, StreamRuns.STATE, SWEEP_STEP_VALUES);
        Map<String, byte[]> changes = new HashMap<>();
        IndexState before = state;
        IndexState after = values.isEmpty() ? before.swept(below) : before;
        for (Map.Entry<String, byte[]> value : values.entrySet()) {
            long last = OffsetRun.decode(value.getValue()).last();
            if (last < below) {
                changes.put(value.getKey(), new byte[0]);
                after = after.withoutRun(last);
                after = value.getKey().startsWith(StreamRuns.HEADS) ? after.forgetting(last) : after;
            }
        }
        state = after; // first, so that a reader that misses a head knows that it may have been deleted
        if (!changes.isEmpty()) {
            changes.put(StreamRuns.STATE, after.encode());
            try {
                store.save(changes);
            } catch (StorageException e) {
                state = before;
                throw e;
            }
        }
        return values.isEmpty() ? null : values.lastKey() + '\0';
    }
}
