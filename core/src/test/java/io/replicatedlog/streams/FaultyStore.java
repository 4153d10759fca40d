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
    private boolean isUnreadable;
    private boolean staysDamaged;
    private int forcedWrites;
    private long failedCalls;

    public void loseLastWrites(int count) {
        writes.subList(Math.max(0, writes.size() - count), writes.size()).clear();
        values.clear();
        writes.forEach(values::write);
    }

    /** Loses all writes that were not forced, as a power cut may. */
    void loseUnforcedWrites() {
        loseLastWrites(writes.size() - forcedWrites);
    }

    /** Damages the store again after each {@link #clear}, as a bad disk does. */
    public void setAlwaysDamaged(boolean always) {
        staysDamaged = always;
        isDamaged |= always;
    }

    public void setUnreadable(boolean unreadable) {
        isUnreadable = unreadable;
    }

    public long failedCalls() {
        return failedCalls;
    }

    public void damage() {
        isDamaged = true;
    }

    public void setFull(boolean full) {
        isFull = full;
    }

    int writes() {
        return writes.size();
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
            failedCalls++;
            throw StorageException.failed("Cannot write", new IOException("no space"));
        }
        writes.add(Map.copyOf(changes));
        values.write(changes);
    }

    @Override
    public void force() {
        forcedWrites = writes.size();
    }

    @Override
    public void clear() {
        isDamaged = staysDamaged;
        forcedWrites = 0;
        writes.clear();
        values.clear();
    }

    private void requireIntact() {
        if (isUnreadable) {
            failedCalls++;
            throw StorageException.failed("Cannot read", new IOException("too many open files: " + failedCalls));
        }
        if (isDamaged) {
            failedCalls++;
            throw new DamagedStoreException("checksum mismatch");
        }
    }
}
