package io.replicatedlog.streams;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A store on the heap. Thread-safe: guarded by its own monitor. */
public final class MemoryStore implements SortedStore {

    private final NavigableMap<String, byte[]> values = new TreeMap<>();

    @Override
    public synchronized byte[] get(String key) {
        return values.get(key);
    }

    @Override
    public synchronized NavigableMap<String, byte[]> scan(String from, String until, int most) {
        NavigableMap<String, byte[]> found = new TreeMap<>();
        for (Map.Entry<String, byte[]> pair : values.tailMap(from).entrySet()) {
            if (found.size() == most || pair.getKey().compareTo(until) >= 0) {
                break;
            }
            found.put(pair.getKey(), pair.getValue());
        }
        return found;
    }

    @Override
    public synchronized void write(Map<String, byte[]> changes) {
        changes.forEach((key, value) -> values.compute(key, (same, before) -> value.length == 0 ? null : value));
    }

    @Override
    public synchronized void clear() {
        values.clear();
    }

    synchronized NavigableMap<String, byte[]> copy() {
        return new TreeMap<>(values);
    }

    synchronized int size() {
        return values.size();
    }
}
