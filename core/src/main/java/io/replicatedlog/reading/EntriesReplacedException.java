package io.replicatedlog.reading;

import io.replicatedlog.log.ReplicatedLogException;

/** A read cannot reach its end, because the log was truncated or replaced meanwhile. */
public final class EntriesReplacedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    /** @param offset the first one that was not read */
    public EntriesReplacedException(long offset) {
        super("The log was truncated or replaced during a read, at offset " + offset + "; read again");
    }
}
