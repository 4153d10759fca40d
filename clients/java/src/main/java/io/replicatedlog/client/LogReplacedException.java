package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.ProblemDocument;

/**
 * The application depends on a log that is no longer there: a {@link Bookmark} is of another log, or the log lacks its
 * {@linkplain Bookmark#lastEntry last entry}, because the log was restored or replaced. Read the log again from its start, and rebuild
 * all data that was derived from its entries.
 */
public final class LogReplacedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    static final String TYPE = "log-replaced";

    private static final int CONFLICT = 409;

    LogReplacedException(String detail) {
        super(new ProblemDocument(CONFLICT, TYPE, detail, true, -1, -1, ""));
    }
}
