package io.replicatedlog.idempotency;

/**
 * The limits of idempotency keys.
 *
 * @param inMemory the number of keys that gather on the heap before they are written to the store
 * @param ageMs the time after its append for which a key counts
 */
public record KeyLimits(int inMemory, long ageMs) {

    /** The most keys on the heap while the store cannot take them. Beyond that, appends with a key are rejected. */
    int mostUnsaved() {
        return inMemory + 300_000;
    }
}
