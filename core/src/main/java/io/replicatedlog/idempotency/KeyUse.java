package io.replicatedlog.idempotency;

/**
 * The append that has used a key. Its entries contain the rest.
 *
 * @param hash of the key, as {@link io.replicatedlog.log.Entry#keyHash}
 * @param last the offset of its last entry
 */
record KeyUse(long hash, long last) {

    /** Either may be {@code null}. */
    static KeyUse later(KeyUse one, KeyUse other) {
        return one == null || other != null && other.last > one.last ? other : one;
    }
}
