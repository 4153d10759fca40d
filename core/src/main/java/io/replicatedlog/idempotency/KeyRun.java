package io.replicatedlog.idempotency;

/**
 * The keys of a range of entries, divided into buckets by the first bits of their hashes. A bucket never changes. While a run is merged or
 * deleted, it has only some of its buckets.
 *
 * @param id never used twice in one store
 * @param bits the run has 2 to the power of this many buckets
 * @param from the first bucket in the store
 * @param until the bucket after the last one in the store
 * @param end all its entries are below this offset, and those of later runs are not
 */
record KeyRun(long id, int bits, int from, int until, long end) {

    int buckets() {
        return 1 << bits;
    }

    int bucketOf(long hash) {
        return bits == 0 ? 0 : (int) (hash >>> Long.SIZE - bits);
    }

    boolean has(int bucket) {
        return from <= bucket && bucket < until;
    }

    boolean isWhole() {
        return from == 0 && !isGrowing();
    }

    /** Returns whether other runs are being merged into this one. */
    boolean isGrowing() {
        return until < buckets();
    }

    KeyRun withBuckets(int newFrom, int newUntil) {
        return new KeyRun(id, bits, newFrom, newUntil, end);
    }
}
