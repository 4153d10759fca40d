package io.replicatedlog.protocol;

/**
 * What a secondary has measured about itself, in milliseconds. It travels with each acknowledgement.
 *
 * @param storeMs from the arrival of the batch to its acknowledgement
 * @param fsyncMs of the last fsync of entries. A repeated batch needs none of its own
 * @param pauseMs how late this node's timer fired last, which shows a process that is short of CPU time
 * @param peersMs the round trip to a majority without the primary; {@link #UNKNOWN} while calls to the primary are quick
 */
public record NodeTimes(int storeMs, int fsyncMs, int pauseMs, int peersMs) {

    public static final int UNKNOWN = -1;

    /** Of a node that has measured nothing. */
    public static final NodeTimes NONE = new NodeTimes(0, 0, 0, UNKNOWN);
}
