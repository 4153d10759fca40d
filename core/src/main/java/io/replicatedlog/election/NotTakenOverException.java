package io.replicatedlog.election;

import io.replicatedlog.log.ReplicatedLogException;

/** Copying the log of another node failed, for the reason in the message. */
final class NotTakenOverException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    NotTakenOverException(String why, Throwable cause) {
        super(why, cause);
    }
}
