package io.replicatedlog.client;

import java.util.List;

/**
 * A range of the log, or of a {@linkplain LogStream stream}, as read from one node.
 *
 * @param entries the entries, with consecutive offsets, or with gaps for a stream; empty if there are none yet
 * @param next the offset at which the next page starts
 * @param start the first offset of the log
 * @param end the end of the log at the requested level
 * @param committed the committed end: a majority of the nodes stores all entries below this offset
 */
public record Page(List<LogEvent.Entry> entries, long next, long start, long end, long committed) {

    /** Returns whether erased entries are left out of this page. The result is no component, so {@code equals} ignores it. */
    public boolean erased() {
        return ReadDetails.of(this).erased();
    }
}
