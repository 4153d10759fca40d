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
 */
public record Acknowledgement(UUID node, long end, long refill, Optional<Members.Version> members, NodeTimes times) {

    /** An answer without times. */
    public Acknowledgement(UUID node, long end, long refill, Optional<Members.Version> members) {
        this(node, end, refill, members, NodeTimes.NONE);
    }

    /** The answer to a batch that carried no members. */
    public Acknowledgement(UUID node, long end, long refill) {
        this(node, end, refill, Optional.empty());
    }

    /** Returns whether the node is sure to hold every entry that it has ever acknowledged. */
    public boolean isComplete() {
        return refill == 0;
    }

    /** The same answer, with the times of its batch. */
    public Acknowledgement with(NodeTimes measured) {
        return new Acknowledgement(node, end, refill, members, measured);
    }
}
