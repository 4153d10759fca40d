package io.replicatedlog.streams;

import io.replicatedlog.log.ReplicatedLogException;

/** The index of streams lacks so many entries that a request must not wait for it. */
public final class IndexBehindException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    IndexBehindException(long entriesLeft) {
        super("This node is building its index of streams, " + entriesLeft
                + " entries are left; try again later, or ask another node");
    }
}
