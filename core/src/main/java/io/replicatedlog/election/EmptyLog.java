package io.replicatedlog.election;

import io.replicatedlog.identity.LogPosition;

/**
 * The terms and the messages of {@code replicatedlog.create-log=false}. Without that setting, members that have all lost
 * their directories found a new log, and services decide on empty streams.
 */
final class EmptyLog {

    /** For the node with the setting. */
    static final String FORBIDDEN = "this node has no log, and replicatedlog.create-log=false forbids a new one";

    /** For a candidate that would found the log. */
    static final String REFUSAL = "No log here, and replicatedlog.create-log=false forbids a new one";

    static final String REMEDY =
            "Check replicatedlog.data-directory, start the members that have the log, or restore a backup on the first node";

    private EmptyLog() {}

    /** Returns whether a node has neither followed a log, nor restored entries. */
    static boolean isAt(LogPosition position) {
        return position.isEmpty() && position.currentEpoch().isEmpty();
    }

    /**
     * Returns whether a node knows at most the id of a log: it has no entry, and has never matched a primary. The log may
     * have begun with restored entries, which only its first primary has.
     */
    static boolean isUnfilled(LogPosition position) {
        return position.isEmpty() && position.matched() == 0;
    }
}
