package io.replicatedlog.protocol;

import io.replicatedlog.log.ReplicatedLogException;

/** A node gave an unexpected answer. The message says which. */
public final class NotAcknowledgedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final boolean tooLarge;

    /** @param tooLarge whether the call was larger than the node accepts */
    public NotAcknowledgedException(String message, boolean tooLarge) {
        super(message);
        this.tooLarge = tooLarge;
    }

    /** Returns whether the call was too large: the node may accept a smaller one. */
    public boolean isTooLarge() {
        return tooLarge;
    }
}
