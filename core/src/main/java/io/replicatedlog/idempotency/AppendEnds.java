package io.replicatedlog.idempotency;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.LogPages;
import java.util.ArrayList;
import java.util.List;

/** Reads the last entry of each append, which is the one that the {@link KeyIndex} needs. */
final class AppendEnds {

    /** Reading one entry by itself costs about as much as reading this many small ones in a row. */
    private static final int MANY_ENTRIES = 100;

    private AppendEnds() {}

    /**
     * Returns entries from the beginning of {@code [from, until)}, in order. Those that it leaves out before the last one end no append.
     *
     * @return none if the range is empty, or the log was truncated meanwhile
     */
    static List<Records> next(Log log, long from, long until) {
        List<Records> ends = until - from < MANY_ENTRIES
                ? List.of()
                : ofLargeAppends(log, from, Math.min(until, from + LogPages.PAGE_ENTRIES));
        if (!ends.isEmpty()) {
            return ends;
        }
        Records page = LogPages.next(log, from, until);
        return page.isEmpty() ? List.of() : List.of(page);
    }

    /** Jumps backwards, because an entry says only where its append begins. Returns none if the range has a small append. */
    private static List<Records> ofLargeAppends(Log log, long from, long until) {
        List<Records> ends = new ArrayList<>();
        for (long last = until - 1; last >= from; ) {
            Records one = log.read(last, 1, 1);
            if (one.isEmpty() || !one.isContinuedAt(last) && one.indexAt(last) + 1 < MANY_ENTRIES) {
                return List.of();
            }
            ends.add(one);
            last -= one.indexAt(last) + 1;
        }
        return ends.reversed();
    }
}
