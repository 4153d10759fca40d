package io.replicatedlog.streams;

import io.replicatedlog.log.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/** A store in memory that can lose its last writes, be damaged, and refuse writes. */
public final class FaultyStore implements SortedStore {

    private final MemoryStore values = new MemoryStore();
    private final List<Map<String, byte[]>> writes = new ArrayList<>();
    private boolean isDamaged;
    private boolean isFull;

    public void loseLastWrites(int count) {
        writes.subList(Math.max(0, writes.size() - count), writes.size()).clear();
        values.clear();
        writes.forEach(values::write);
    }

    public void damage() {
        isDamaged = true;
    }

    public void setFull(boolean full) {
        isFull = full;
    }

    int size() {
        return values.size();
    }

    @Override
    public byte[] get(String key) {
        requireIntact();
        return values.get(key);
    }

    @Override
    public NavigableMap<String, byte[]> scan(String from, String until, int most) {
        requireIntact();
        return values.scan(from, until, most);
    }

    @Override
    public void write(Map<String, byte[]> changes) {
        requireIntact();
        if (isFull) {
            throw StorageException.failed("Cannot write", new IOException("no space"));
        }
        writes.add(Map.copyOf(changes));
        values.write(changes);
    }

    @Override
    public void clear() {
        isDamaged = false;
        writes.clear();
        values.clear();
    }

    private void requireIntact() {
        if (isDamaged) {
            throw new DamagedStoreException("checksum mismatch");
        }
    }
}
