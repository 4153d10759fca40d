package io.replicatedlog.streams;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Supplier;

/**
 * Collects new values on the heap until they are {@linkplain #save saved}. So a busy stream costs one write for many
 * entries, and streams stay readable while the disk is full.
 *
 * <p>A store that keeps failing is not called during a pause, because each call would open its files again. Reads and writes
 * pause separately.
 *
 * <p>Thread-safe for one writer. Readers ask the buffer first, because values move from there to the store.
 */
final class BufferedStore {

    private static final long MAX_PAUSE_MS = 30_000;

    private final SortedStore store;
    private final MemoryStore buffer = new MemoryStore();
    private final Calls reads;
    private final Calls writes;

    /** One kind of calls to the store. */
    private static final class Calls {
        private final RetryPause pause;

        /** The failure of the last call; {@code null} after a success. */
        private volatile StorageException failure;

        Calls(Clock clock) {
            pause = new RetryPause(clock, 0, MAX_PAUSE_MS);
        }

        <T> T get(Supplier<T> call) {
            StorageException last = failure;
            if (last != null && !pause.isOver()) {
                throw last;
            }
            try {
                T result = call.get();
                if (last != null) {
                    failure = null;
                }
                return result;
            } catch (StorageException e) {
                pause.failed();
                failure = e;
                throw e;
            }
        }

        void run(Runnable call) {
            get(() -> {
                call.run();
                return null;
            });
        }

        boolean areFailing() {
            return failure != null && pause.isInSeries();
        }
    }

    BufferedStore(SortedStore store, Clock clock) {
        this.store = store;
        this.reads = new Calls(clock);
        this.writes = new Calls(clock);
    }

    /** As {@link SortedStore#get}. */
    byte[] get(String key) {
        byte[] value = buffer.get(key);
        return value == null ? reads.get(() -> store.get(key)) : value;
    }

    /** As {@link SortedStore#scan}. */
    NavigableMap<String, byte[]> scan(String from, String until, int most) {
        NavigableMap<String, byte[]> newer = buffer.scan(from, until, most);
        NavigableMap<String, byte[]> all = reads.get(() -> store.scan(from, until, most));
        all.putAll(newer);
        while (all.size() > most) {
            all.pollLastEntry();
        }
        return all;
    }

    /** Adds values to the buffer; readers see all of them or none. */
    void put(Map<String, byte[]> values) {
        buffer.write(values);
    }

    /** The number of values that are not saved. */
    int unsaved() {
        return buffer.size();
    }

    /** The heap that these values take. */
    long unsavedHeapBytes() {
        return buffer.heapBytes();
    }

    /** Writes the buffer and more changes to the store at once. After a failure the buffer is unchanged. */
    void save(Map<String, byte[]> changes) {
        writes.run(() -> {
            Map<String, byte[]> all = buffer.copy();
            all.putAll(changes);
            store.write(all);
        });
        buffer.clear();
    }

    /** As {@link SortedStore#force}; the buffer is not saved. */
    void force() {
        writes.run(store::force);
    }

    /** Returns whether the last read or the last write has failed, and was not long ago. Does not wait. */
    boolean isFailing() {
        return reads.areFailing() || writes.areFailing();
    }

    void clear() {
        buffer.clear();
        reads.run(store::clear); // needs no space, and so is allowed while writes pause
    }
}
