package io.replicatedlog.client;

/**
 * The failure of a call to the log. The reaction depends on the subclass: after a {@link RefusedException} change the
 * request; after an {@link UnavailableException} try again later; after an {@link OutcomeUnknownException} find out
 * whether the log has the message.
 */
public abstract sealed class LogException extends RuntimeException
        permits RefusedException, UnavailableException, OutcomeUnknownException {
    private static final long serialVersionUID = 1L;

    LogException(String message, Throwable cause) {
        super(message, cause);
    }
}
