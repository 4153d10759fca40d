package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;

/** The primary refused an append; this request has stored nothing. The message gives the reason and the remedy. */
public final class AppendRefusedException extends ReplicatedLogException {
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
        SKIPPED;

        /** Returns whether a client gives the append up, and does not repeat it. */
        boolean isFinal() {
            return this == KEY_REUSED || this == KEY_FORGOTTEN || this == TOO_MANY_STREAMS;
        }
    }

    private final Reason reason;

    public AppendRefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
