package io.replicatedlog.protocol;

import io.replicatedlog.identity.Epoch;

/**
 * The read index of Raft: the offset up to which a linearizable read must return the log.
 *
 * @param currentEpoch the epoch of the primary that answered
 * @param offset everything below it was committed when the primary was asked
 */
public record ReadIndex(Epoch currentEpoch, long offset) {}
