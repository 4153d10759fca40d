package io.replicatedlog.client;

/**
 * The request had no effect: the log does not have the message, or the client could not read. Try again later;
 * {@link #reason} shows what has to change first.
 */
public final class UnavailableException extends LogException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The cause of the failure. */
    public enum Reason {
        /** No node could serve the request in time. */
        NODES,
        /** The client had reached its limit of pending appends: await {@link LogClient#ready} first. */
        FULL,
        /** The client was closed. */
        CLOSED,
        /**
         * An earlier append failed. The client did not send this message, so that the log keeps the order of the
         * appends.
         */
        EARLIER_APPEND
    }

    UnavailableException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
