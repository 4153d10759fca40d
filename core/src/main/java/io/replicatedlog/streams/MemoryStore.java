package io.replicatedlog.streams;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A store on the heap. Thread-safe: guarded by its own monitor. */
public final class MemoryStore implements SortedStore {

    /** The heap that a pair takes beside its content. */
    private static final int PAIR_BYTES = 150;

    private Map<String, byte[]> values = new HashMap<>();

    /** For scans. Reading or changing a value needs no search of this tree. */
    private final NavigableSet<String> keys = new TreeSet<>();

    private long heapBytes;

    @Override
    public synchronized byte[] get(String key) {
        return values.get(key);
    }

    @Override
    public synchronized NavigableMap<String, byte[]> scan(String from, String until, int most) {
        NavigableMap<String, byte[]> found = new TreeMap<>();
        for (String key : keys.tailSet(from)) {
            if (found.size() == most || key.compareTo(until) >= 0) {
                break;
            }
            found.put(key, values.get(key));
        }
        return found;
    }

    @Override
    public synchronized void write(Map<String, byte[]> changes) {
        changes.forEach((key, value) -> {
            byte[] before = value.length == 0 ? values.remove(key) : values.put(key, value);
            if (value.length == 0) {
                keys.remove(key);
            } else if (before == null) {
                keys.add(key);
            }
            heapBytes += heapOf(key, value) - heapOf(key, before);
        });
    }

    private static int heapOf(String key, byte[] value) {
        return value == null || value.length == 0 ? 0 : PAIR_BYTES + key.length() + value.length;
    }

    @Override
    public synchronized void clear() {
        values = new HashMap<>(); // the table of a map never shrinks
        keys.clear();
        heapBytes = 0;
    }

    /** In the order of the keys, in which RocksDB inserts them fastest. */
    synchronized Map<String, byte[]> copy() {
        Map<String, byte[]> all = LinkedHashMap.newLinkedHashMap(values.size());
        keys.forEach(key -> all.put(key, values.get(key)));
        return all;
    }

    synchronized int size() {
        return values.size();
    }

    /** An estimate. */
    synchronized long heapBytes() {
        return heapBytes;
    }
}
