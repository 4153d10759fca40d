package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.ProblemDocument;

/**
 * The application depends on a log that is no longer there: a {@link Bookmark} is of another log, or the log lacks the
 * entry at a {@link Position}. Either the log was restored or replaced, or, at {@link Level#LOCAL}, a fail-over removed
 * the end of the log. Read the log again from its start, and rebuild all data that was derived from its entries.
 */
public final class LogReplacedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    static final String TYPE = "log-replaced";

    private static final int CONFLICT = 409;

    private final long offset;
    private final long epoch;

    LogReplacedException(Position position) {
        this("The log no longer has the entry " + position + "; read the log again from its start", position);
    }

    LogReplacedException(String detail) {
        this(detail, Position.START);
    }

    private LogReplacedException(String detail, Position position) {
        super(new ProblemDocument(CONFLICT, TYPE, detail, true, -1, -1, ""));
        this.offset = position.offset();
        this.epoch = position.epoch();
    }

    /** Returns the position of the last entry that the application had read; {@link Position#START} if it used a bookmark. */
    public Position position() {
        return new Position(offset, epoch);
    }
}
