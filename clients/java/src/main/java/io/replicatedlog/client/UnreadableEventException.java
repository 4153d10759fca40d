package io.replicatedlog.client;

/** A message is no event of the given classes: its type is unknown, or the mapper refuses it. */
public final class UnreadableEventException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableEventException(String message, Throwable cause) {
        super(message, cause);
    }
}
