package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The messages of all committed entries, also of those that the nodes have trimmed, and the time of each append. */
final class Archive {

    private final List<String> messages = new ArrayList<>();

    /** The time at which each offset was first seen in a log. */
    private final List<Long> appendedMs = new ArrayList<>();

    /** The highest start of all logs when each entry was first seen to be committed. */
    private final List<Long> startAtCommit = new ArrayList<>();

    /** The committed erasures, by their offsets. */
    private final NavigableMap<Long, Erasure> erasures = new TreeMap<>();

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
                entry.asErasure().ifPresent(erasure -> erasures.put(entry.offset(), erasure));
                messages.add(Attempt.messageOf(entry));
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

    /** Returns whether a committed erasure below an offset selects this entry. */
    boolean isErased(Entry entry, long until) {
        return entry.kind() != Entry.Kind.ERASURE
                && erasures.headMap(until).values().stream()
                        .anyMatch(erasure -> erasure.selects(entry.offset(), entry.stream()));
    }

    /** The message that a client has appended. An erased entry must be one that a committed erasure selects. */
    String messageOf(Entry entry) {
        if (entry.kind() != Entry.Kind.ERASED) {
            return Attempt.messageOf(entry);
        }
        assertThat(isErased(entry, Long.MAX_VALUE))
                .as("a committed erasure selects %s", entry)
                .isTrue();
        return messages.get((int) entry.offset());
    }
}
