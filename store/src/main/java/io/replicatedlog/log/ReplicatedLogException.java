package io.replicatedlog.log;

/**
 * The base class of this project's unchecked exceptions. These messages name the fault and the remedy, and may be shown
 * to clients and operators. Messages of other exceptions may not.
 */
public abstract class ReplicatedLogException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected ReplicatedLogException(String message) {
        super(message);
    }

    protected ReplicatedLogException(String message, Throwable cause) {
        super(message, cause);
    }
}
