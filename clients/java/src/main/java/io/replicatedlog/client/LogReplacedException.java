package io.replicatedlog.client;

/**
 * The log no longer has the last entry that the application had read. Either the log was replaced, or, at
 * {@link Level#LOCAL}, a fail-over removed the end of the log. Read the log again from its start, and rebuild all data
 * that was derived from its entries.
 */
public final class LogReplacedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    private static final int CONFLICT = 409;

    private final long offset;
    private final long epoch;

    LogReplacedException(Position position) {
        super(new ProblemDocument(
                CONFLICT,
                "log-replaced",
                "The log no longer has the entry " + position + "; read the log again from its start",
                true,
                -1,
                -1));
        this.offset = position.offset();
        this.epoch = position.epoch();
    }

    /** Returns the position of the last entry that the application had read. */
    public Position position() {
        return new Position(offset, epoch);
    }
}
