package io.replicatedlog.protocol;

import io.replicatedlog.identity.Members;
import java.util.Optional;
import java.util.UUID;

/**
 * The answer to a batch.
 *
 * @param node the id of the answering node
 * @param end everything below it is durable on that node, and identical to the primary's log
 * @param refill 0 for a complete node. Else, the node may lack entries that it has acknowledged, and this is the number
 *     of its current refill; the answer does not count until a batch confirms that number
 * @param members the version of the stored list of members; empty if the batch carried none
 * @param offersToLead whether the node cannot call the primary, but can call a majority
 */
public record Acknowledgement(
        UUID node, long end, long refill, Optional<Members.Version> members, boolean offersToLead, NodeTimes times) {

    /** The answer of a node that has no trouble to call the primary. */
    public Acknowledgement(UUID node, long end, long refill, Optional<Members.Version> members) {
        this(node, end, refill, members, false, NodeTimes.NONE);
    }

    /** The answer to a batch that carried no members. */
    public Acknowledgement(UUID node, long end, long refill) {
        this(node, end, refill, Optional.empty());
    }

    /** Returns whether the node is sure to hold every entry that it has ever acknowledged. */
    public boolean isComplete() {
        return refill == 0;
    }

    /** The same answer, with what the node says about itself. */
    public Acknowledgement with(boolean offers, NodeTimes measured) {
        return new Acknowledgement(node, end, refill, members, offers, measured);
    }
}
