package io.replicatedlog.runtime;

import io.replicatedlog.log.ReplicatedLogException;

/**
 * This node refused a request, which has changed nothing. The reason selects the type of the problem that the client
 * receives; the message gives the cause and the remedy.
 */
public final class RequestRefusedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /** The reason of the refusal. */
    public enum Reason {
        /** The primary is read-only. */
        READ_ONLY,
        /** The limit of waiting appends is reached. */
        TOO_MANY_WAITING,
        /** The node is stopping. */
        STOPPING,
        /** The idempotency key was used for other messages. */
        KEY_REUSED,
        /** The idempotency key may have been forgotten, so an earlier request may have stored the append. */
        KEY_FORGOTTEN,
        /** The limit of streams is reached. */
        TOO_MANY_STREAMS,
        /** An earlier append of the same request must be repeated first. */
        SKIPPED,
        /** The operation is allowed only for committed entries. */
        NOT_COMMITTED,
        /** The members cannot be changed now. */
        MEMBERS_UNCHANGED,
        /** The named node cannot become the primary now. */
        CANNOT_LEAD,
        /** The trim would delete held entries, or protected or unread ones without force. */
        CANNOT_TRIM,
        /** The members or the entry do not allow an erasure. */
        CANNOT_ERASE,
        /** The selection of an erasure has no message. */
        NOTHING_TO_ERASE,
        /** The other rules, the settings or the members do not allow a change of the rules. */
        CANNOT_CHANGE_RULES,
        /** The state of the sites does not allow a switch, a takeover, a fence or a rejoin. */
        CANNOT_CHANGE_SITE,
        /** The consumer has no position, or is deleted. */
        NO_SUCH_CONSUMER,
        /** The consumer's position or its owner does not allow the change. */
        CANNOT_CHANGE_CONSUMER
    }

    private final Reason reason;

    public RequestRefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** @param what the refused operation, such as "be trimmed up to offset 9" */
    public static RequestRefusedException notCommitted(long committed, String what) {
        return new RequestRefusedException(
                Reason.NOT_COMMITTED,
                "The log cannot " + what + ": it is committed only up to offset " + committed
                        + "; nothing was changed");
    }

    public static RequestRefusedException membersUnchanged(String message) {
        return new RequestRefusedException(Reason.MEMBERS_UNCHANGED, message);
    }

    public Reason reason() {
        return reason;
    }
}
