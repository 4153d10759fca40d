package io.replicatedlog.protocol;

import io.replicatedlog.log.ReplicatedLogException;

/** A linearizable read failed for now. The message says why, as a sentence without its full stop. */
public final class NotConfirmedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    public NotConfirmedException(String message) {
        super(message);
    }
}
