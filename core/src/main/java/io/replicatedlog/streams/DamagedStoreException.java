package io.replicatedlog.streams;

import io.replicatedlog.log.ReplicatedLogException;

/** A {@link SortedStore} has lost data, and must be cleared. */
final class DamagedStoreException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    DamagedStoreException(String cause) {
        super(cause);
    }
}
