package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Members;

/**
 * The result of an election that this node has won, and with which its epoch starts.
 *
 * @param currentEpoch higher than every earlier epoch of this log, and this node has the vote for it
 * @param members that count in this epoch, this node among them
 * @param followersNeeded how many other members must match the log up to where the epoch starts before appends are
 *     accepted
 * @param isTrusted whether a refilled member counts as complete without confirmation by a majority of complete members:
 *     no other primary is possible, or an operator has decided so
 */
public record ElectionResult(Epoch currentEpoch, Members members, int followersNeeded, boolean isTrusted) {}
