package io.replicatedlog.identity;

import java.util.UUID;

/**
 * A durable vote of a node: the node accepts nothing from a lower epoch, and in this epoch only requests of the
 * candidate. Paxos calls it a ballot.
 *
 * @param epoch at least 1
 * @param candidate the node id of the only node that may be the primary in this epoch
 */
public record Vote(long epoch, UUID candidate) {}
