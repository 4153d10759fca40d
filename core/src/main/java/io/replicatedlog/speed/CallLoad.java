package io.replicatedlog.speed;

/** The load that a replication call puts on the link, which decides what its time says about the secondary. */
public enum CallLoad {
    /** Has no entries, so a quick one says nothing about the disk. */
    EMPTY,
    SMALL,

    /**
     * Is large, or follows large ones that are still in flight. Its time depends on the bandwidth, so it cannot be compared with the
     * pings between secondaries.
     */
    BULK
}
