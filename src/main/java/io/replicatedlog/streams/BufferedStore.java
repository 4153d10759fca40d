package io.replicatedlog.streams;

import java.util.Map;
import java.util.NavigableMap;

/**
 * Collects new values on the heap until they are {@linkplain #save saved}. So a busy stream costs one write for many
 * entries, and streams stay readable while the disk is full.
 *
 * <p>Thread-safe for one writer. Readers ask the buffer first, because values move from there to the store.
 */
final class BufferedStore {

    private final SortedStore store;
    private final MemoryStore buffer = new MemoryStore();

    BufferedStore(SortedStore store) {
        this.store = store;
    }

    /** As {@link SortedStore#get}. */
    byte[] get(String key) {
        byte[] value = buffer.get(key);
        return value == null ? store.get(key) : value;
    }

    /** As {@link SortedStore#scan}. */
    NavigableMap<String, byte[]> scan(String from, String until, int most) {
        NavigableMap<String, byte[]> newer = buffer.scan(from, until, most);
        NavigableMap<String, byte[]> all = store.scan(from, until, most);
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

    /** Writes the buffer and more changes to the store at once. After a failure the buffer is unchanged. */
    void save(Map<String, byte[]> changes) {
        NavigableMap<String, byte[]> all = buffer.copy();
        all.putAll(changes);
        store.write(all);
        buffer.clear();
    }

    void clear() {
        buffer.clear();
        store.clear();
    }
}
