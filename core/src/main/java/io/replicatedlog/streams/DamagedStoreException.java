package io.replicatedlog.streams;

import io.replicatedlog.log.ReplicatedLogException;

/** A {@link SortedStore} has lost data, and must be cleared. */
public final class DamagedStoreException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    public DamagedStoreException(String cause) {
        super(cause);
    }
}
