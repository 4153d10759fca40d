package io.replicatedlog.protocol;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.ReplicatedLogException;
import java.util.Locale;
import java.util.Optional;

/** A node refused a request of this caller; its log is unchanged. The message says why, and what an operator can do. */
public final class ReplicationRefusedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /** The reason of the refusal. */
    public enum Reason {
        /** The node holds entries of a different log. */
        FOREIGN_LOG,
        /**
         * The node has voted in or followed a higher epoch, or voted for another candidate in this one: the caller's
         * epoch has ended.
         */
        FENCED,
        /** The caller is not a member of the log that the node holds. */
        NOT_A_MEMBER,
        /** The node knows a newer list of members than the candidate. */
        MEMBERS_CHANGED,
        /** The node has a primary, or is the primary: no election is needed. */
        LED,
        /** The node's log is more up to date than the candidate's. */
        FURTHER,
        /** The node's entries differ from the caller's, and must not be truncated. */
        DIVERGED;

        /** The form in an answer. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Reason reason;
    private final transient Optional<Epoch> currentEpoch;
    private final long epoch;
    private final long end;
    private final transient Optional<Members> members;

    /**
     * @param currentEpoch the epoch that the node follows; empty if it has never followed one
     * @param epoch the highest epoch in which the node has voted or that it has followed
     * @param end the end of the node's log
     * @param members the members that the node knows; empty if unknown or irrelevant
     */
    public ReplicationRefusedException(
            Reason reason,
            String message,
            Optional<Epoch> currentEpoch,
            long epoch,
            long end,
            Optional<Members> members) {
        super(message);
        this.reason = reason;
        this.currentEpoch = currentEpoch;
        this.epoch = epoch;
        this.end = end;
        this.members = members;
    }

    /** @param end of the log of the node with this identity */
    public static ReplicationRefusedException of(Reason reason, String message, Identity node, long end) {
        return new ReplicationRefusedException(reason, message, node.currentEpoch(), node.epoch(), end, node.members());
    }

    public Reason reason() {
        return reason;
    }

    /** The epoch that the node follows; empty if it has never followed one. */
    public Optional<Epoch> currentEpoch() {
        return currentEpoch;
    }

    /** The highest epoch in which the node has voted or that it has followed; 0 for none. */
    public long epoch() {
        return epoch;
    }

    /** The end of the node's log. */
    public long end() {
        return end;
    }

    /** The members that the node knows; empty if it did not send them. */
    public Optional<Members> members() {
        return members;
    }
}
