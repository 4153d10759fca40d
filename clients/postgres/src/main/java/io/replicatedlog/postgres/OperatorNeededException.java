package io.replicatedlog.postgres;

/** Waiting does not help, and going on would be a guess. The message names the cause and the remedy. */
public final class OperatorNeededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OperatorNeededException(String message) {
        super(message);
    }

    public OperatorNeededException(String message, Throwable cause) {
        super(message, cause);
    }
}
