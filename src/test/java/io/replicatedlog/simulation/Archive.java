package io.replicatedlog.simulation;

import io.replicatedlog.log.Log;
import java.util.ArrayList;
import java.util.List;

/** The messages of all committed entries, also of those that the nodes have trimmed, and the time of each append. */
final class Archive {

    private final List<String> messages = new ArrayList<>();

    /** The time at which each offset was first seen in a log. */
    private final List<Long> appendedMs = new ArrayList<>();

    /** The highest start of all logs when each entry was first seen to be committed. */
    private final List<Long> startAtCommit = new ArrayList<>();

    private long highestStart;

    /** Copies new entries of a log. Called after each step, before the next step can trim them. */
    void update(Log log, long committed, long nowMs) {
        while (appendedMs.size() < log.end()) {
            appendedMs.add(nowMs);
        }
        highestStart = Math.max(highestStart, log.start());
        int count = (int) Math.min(committed, log.end()) - messages.size();
        if (count > 0) {
            log.read(messages.size(), count, Integer.MAX_VALUE).forEach(entry -> {
                messages.add(entry.message());
                startAtCommit.add(highestStart);
            });
        }
    }

    /** The highest start of all logs so far. */
    long highestStart() {
        return highestStart;
    }

    /** No log had a higher start when an entry was appended. */
    long highestStartAtAppend(long offset) {
        return offset < startAtCommit.size() ? startAtCommit.get((int) offset) : Long.MAX_VALUE;
    }

    /** The time since the append of an entry. */
    long ageMs(long offset, long nowMs) {
        return nowMs - appendedMs.get((int) offset);
    }

    /** The messages below the start of a log. */
    List<String> below(long start) {
        return messages.subList(0, (int) start);
    }

    /** The committed messages from an offset on. */
    List<String> from(long start) {
        return messages.subList((int) start, messages.size());
    }
}
