package io.replicatedlog.protocol;

import java.net.URI;
import java.util.Set;
import java.util.UUID;

/**
 * What a node says about itself in a {@link Ping}, and in the response to one.
 *
 * @param url as the node advertises it
 * @param fsyncMs of its last fsync, however long ago that was
 * @param disk its recent fsyncs
 * @param process how late its timer has fired recently
 * @param majorityMs its round trip to a majority that could work without the primary: nodes that are {@linkplain #isFit fit}, and that
 *     exchange full packets with this one in both directions. {@link Timing#UNKNOWN} if it reaches no such majority
 */
public record NodeReport(
        UUID node, URI url, Set<Flag> flags, long fsyncMs, Timing disk, Timing process, long majorityMs) {

    /** The states that a node reports. */
    public enum Flag {
        PRIMARY,
        /** Its disk has no room. */
        FULL,
        /** It is unhealthy, has diverged, or may lack entries that it has acknowledged. */
        UNSOUND,
        /** One of its indexes fails, or did lately. As the primary, it might reject appends with a key or a condition. */
        IMPAIRED,
        /** It has lately failed as the primary, and lets the others go first. */
        YIELDING,
        /** A batch is on its way into its log: the bytes of a large one are arriving, or it waits for the disk. */
        STORING,
        /** It has no primary that it can call, or is a primary without a quorum. */
        WITHOUT_PRIMARY,
        /** The nodes that it reaches and that are without a primary, itself included, are a majority. */
        OFFERS_TO_LEAD,
        /** The fit nodes that it reaches, with the primary and itself, are a majority. */
        REACHES_MAJORITY
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Returns whether the node can vote, and store entries. */
    public boolean isFit() {
        return !has(Flag.FULL) && !has(Flag.UNSOUND);
    }

    /** Returns whether the node could commit as the primary, without the present one. */
    public boolean canLead() {
        return isFit() && majorityMs != Timing.UNKNOWN;
    }
}
