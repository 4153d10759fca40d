package io.replicatedlog.protocol;

import io.replicatedlog.log.ReplicatedLogException;

/**
 * The log of the called node lacks the entry before the requested offset. The logs may be identical below {@link #end},
 * where the preceding entry has the epoch {@link #epoch}; the caller continues there, or further back. An end above the
 * requested offset is the start of that log: earlier entries were trimmed.
 */
public final class MismatchException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final long end;
    private final long epoch;

    /** @param epoch of the entry before {@code end}; 0 for none */
    public MismatchException(long end, long epoch) {
        super("The logs differ before this offset; continue at offset " + end + ", after epoch " + epoch);
        this.end = end;
        this.epoch = epoch;
    }

    public long end() {
        return end;
    }

    public long epoch() {
        return epoch;
    }
}
