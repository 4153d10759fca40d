package io.replicatedlog.idempotency;

/**
 * The append that has used a key. Its entries contain the rest.
 *
 * @param hash of the key, as {@link io.replicatedlog.log.Entry#keyHash}
 * @param last the offset of its last entry
 * @param atMs the time of the append on a monotonic clock; if that is uncertain, a later time
 */
record KeyUse(long hash, long last, long atMs) {

    KeyUse shifted(long ms) {
        return new KeyUse(hash, last, atMs + ms);
    }

    /** Either may be {@code null}. */
    static KeyUse later(KeyUse one, KeyUse other) {
        return one == null || other != null && other.last > one.last ? other : one;
    }
}
