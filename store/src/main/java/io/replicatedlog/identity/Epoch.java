package io.replicatedlog.identity;

import java.util.UUID;

/**
 * An epoch of a log: the time in which one node is its primary. Raft calls it a term.
 *
 * @param logId drawn at random when the log is created
 * @param number higher for each new primary of the same log; at least 1
 */
public record Epoch(UUID logId, long number) {

    /** The form in log lines and messages. */
    @Override
    public String toString() {
        return "log " + logId + ", epoch " + number;
    }
}
