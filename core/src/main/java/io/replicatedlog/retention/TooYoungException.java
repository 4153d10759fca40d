package io.replicatedlog.retention;

import io.replicatedlog.log.ReplicatedLogException;

/** A trim would delete entries that have not reached the minimum age; nothing was deleted. */
public final class TooYoungException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final long allowed;

    TooYoungException(String setting, long before, long allowed, long ageMs) {
        super("The log cannot be trimmed up to offset " + before + ": " + setting + " keeps the entries from offset "
                + allowed + " on, which is the highest offset that a trim may name. The nodes have measured an age of "
                + ageMs / 1_000 + " s for that entry. Nothing was deleted");
        this.allowed = allowed;
    }

    /** The highest offset up to which the log may be trimmed now. */
    public long allowed() {
        return allowed;
    }
}
