package io.replicatedlog.streams;

import java.util.Map;
import java.util.NavigableMap;

/**
 * A sorted key-value store for derived data. After a crash it may lack the writes since the last {@link #force}, but has no part of a write. Keys
 * are ASCII.
 *
 * <p>Thread-safe for one writer and any number of readers. Every method may throw a {@link DamagedStoreException}, or a
 * {@link io.replicatedlog.log.StorageException} for a failure that may pass.
 */
public interface SortedStore {

    /** The value of a key; {@code null} if it has none. */
    byte[] get(String key);

    /** The first {@code most} pairs whose keys are in {@code [from, until)}. The caller may change the result. */
    NavigableMap<String, byte[]> scan(String from, String until, int most);

    /** Applies all changes or none. An empty value deletes its key. */
    void write(Map<String, byte[]> changes);

    /** Makes all earlier writes durable. Costs nothing if they are. */
    default void force() {}

    /** Deletes everything, also in a damaged store. */
    void clear();

    /** Frees the space of deleted keys; may take minutes. */
    default void compact() {}

    default void close() {}
}
