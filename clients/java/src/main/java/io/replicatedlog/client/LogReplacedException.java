package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.ProblemDocument;
import java.util.OptionalLong;

/**
 * The application depends on entries that are no longer there: a restore or a rollback has lost some of those below a {@link Bookmark},
 * or the bookmark is of an unrelated log. Discard what was derived from the entries from {@link #lostFrom} on, and read again from
 * there; without that offset, from the start.
 */
public final class LogReplacedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    static final String TYPE = "log-replaced";

    private static final int CONFLICT = 409;

    /** -1 if unknown. */
    private final long lostFrom;

    private final long lostBefore;

    LogReplacedException(String detail) {
        this(detail, -1, -1);
    }

    LogReplacedException(String detail, long lostFrom, long lostBefore) {
        super(new ProblemDocument(CONFLICT, TYPE, detail, true, -1, -1, ""));
        this.lostFrom = lostFrom;
        this.lostBefore = lostBefore;
    }

    /** Returns the offset of the first lost entry. The log has all earlier ones. Empty if any entry may differ. */
    public OptionalLong lostFrom() {
        return lostFrom < 0 ? OptionalLong.empty() : OptionalLong.of(lostFrom);
    }

    /** Returns the end of the lost entries on which the request depended; empty whenever {@link #lostFrom} is. */
    public OptionalLong lostBefore() {
        return lostBefore < 0 ? OptionalLong.empty() : OptionalLong.of(lostBefore);
    }
}
