package io.replicatedlog.protocol;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * What the nodes of two sites tell each other about themselves.
 *
 * @param sender the node's own URL
 * @param copy empty until the node knows a log and its members
 * @param lagMs of a standby node; empty if it is unknown
 * @param problem why the node is unfit, or does not copy the log
 * @param saved the paths of its files with entries that a fork has left out
 */
public record SiteReport(
        Member sender,
        UUID node,
        Optional<Copy> copy,
        OptionalLong lagMs,
        Optional<String> problem,
        List<String> saved) {

    /**
     * A node's copy of the log.
     *
     * @param committed was read after the start, so the entries below it have the rules that a trim has repeated
     * @param end includes uncommitted entries
     * @param lastMs the timestamp of the last committed entry at a standby node; 0 if it is unknown
     */
    public record Copy(
            UUID logId,
            Lineage lineage,
            Members members,
            long start,
            long committed,
            long end,
            long lastMs,
            Grade grade) {

        /** The offset below which two logs have the same entries; empty for unrelated ones. */
        public OptionalLong sharedWith(Copy other) {
            return lineage.sharedWith(logId, other.lineage, other.logId);
        }

        public boolean isAtLeast(Grade least) {
            return grade.compareTo(least) >= 0;
        }
    }

    /** Each grade includes those before it. */
    public enum Grade {
        /** The node has not caught up yet. */
        PARTIAL,
        /** The node has caught up once. */
        CAUGHT_UP,
        /** The node has every entry of the earlier turns, and so can win an election. */
        WHOLE,
        /** The node is an established primary with a quorum. */
        PRIMARY
    }

    public boolean isMember() {
        return copy.filter(its -> its.members().contains(sender)).isPresent();
    }

    public boolean isOf(UUID logId) {
        return copy.filter(its -> its.logId().equals(logId)).isPresent();
    }

    public boolean isAtLeast(Grade least) {
        return copy.filter(its -> its.isAtLeast(least)).isPresent();
    }

    public long committed() {
        return copy.map(Copy::committed).orElse(0L);
    }
}
