package io.replicatedlog.protocol;

/**
 * What a secondary has measured about a batch, in milliseconds. It travels with the acknowledgement.
 *
 * @param storeMs from the arrival of the batch to its acknowledgement
 * @param fsyncMs of the last fsync. A repeated batch needs none of its own
 */
public record NodeTimes(int storeMs, int fsyncMs) {

    /** Of a node that has measured nothing. */
    public static final NodeTimes NONE = new NodeTimes(0, 0);
}
