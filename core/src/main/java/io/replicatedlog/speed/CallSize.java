package io.replicatedlog.speed;

/** The size of a replication call, which decides what its time says about the secondary. */
public enum CallSize {
    /** Has no entries, so a quick one says nothing about the disk. */
    EMPTY,
    SMALL,

    /** Its time depends on the bandwidth, so it cannot be compared with the pings between secondaries. */
    BULK;

    /** So many small calls fit into one full batch. */
    private static final int SMALL_PER_BATCH = 32;

    public static CallSize of(int recordBytes, int maxBatchBytes) {
        if (recordBytes == 0) {
            return EMPTY;
        }
        return recordBytes <= maxBatchBytes / SMALL_PER_BATCH ? SMALL : BULK;
    }
}
