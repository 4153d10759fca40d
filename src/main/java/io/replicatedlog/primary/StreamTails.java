package io.replicatedlog.primary;

import io.replicatedlog.primary.AppendRefusedException.Reason;
import io.replicatedlog.streams.NamedStreams;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The last offset of each stream, with the entries that are not committed yet. So a condition on a stream holds like a compare-and-set.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link PrimaryLog}.
 */
final class StreamTails {

    /** Offsets that are also in the index are removed when there are this many. */
    private static final int ENOUGH = 1_000;

    private final NamedStreams committed;
    private final int maxStreams;

    /** Of the entries that this primary has appended in its epoch; without some that the index has. */
    private final Map<String, Long> appended = new HashMap<>();

    /** The streams in {@link #appended} that the index did not know. */
    private final Set<String> created = new HashSet<>();

    private int enough = ENOUGH;

    /** The index must have all entries below this offset, which earlier primaries have appended. */
    private long epochStart;

    StreamTails(NamedStreams committed, int maxStreams) {
        this.committed = committed;
        this.maxStreams = maxStreams;
    }

    /** Starts an epoch at this offset. */
    void start(long offset) {
        appended.clear();
        created.clear();
        epochStart = offset;
    }

    /**
     * Checks what an append expects of its streams.
     *
     * @param start of the log
     * @param end of the log; a client that expects more has read another log
     * @throws StreamMovedException if a stream has other entries than expected
     * @throws AppendRefusedException if the streams of earlier epochs are not known yet, or there are too many
     */
    void check(AppendStreams streams, long start, long end) {
        if (streams.names().isEmpty() && streams.expected().isEmpty()) {
            return; // as most appends
        }
        if (!streams.expected().isEmpty() && committed.knownEnd() < epochStart) {
            committed.wake();
            throw new AppendRefusedException(
                    Reason.READ_ONLY, "The new primary is still reading the streams; try again in a moment");
        }
        streams.expected().forEach((name, expected) -> {
            long last = Math.max(committed.lastKnown(name), appended.getOrDefault(name, -1L));
            if (expected > end || last >= (expected == AppendStreams.EMPTY ? start : expected)) {
                throw new StreamMovedException(name, expected, last + 1);
            }
        });
        if (streams.names().stream().anyMatch(this::isNew)) {
            checkNumber(new HashSet<>(streams.names()));
        }
    }

    private boolean isNew(String name) {
        return !name.isEmpty() && !committed.isKnown(name) && !created.contains(name);
    }

    private void checkNumber(Set<String> names) {
        names.removeIf(name -> !isNew(name));
        if (isBeyondLimit(names.size()) && isBeyondLimitNow(names.size())) {
            throw new AppendRefusedException(
                    Reason.TOO_MANY_STREAMS,
                    "The log has " + maxStreams
                            + " streams, the limit (replicatedlog.max-streams); append to one of them, or raise"
                            + " the limit on every node");
        }
    }

    /** Returns whether there may be too many streams; some can be counted twice. */
    private boolean isBeyondLimit(int more) {
        return committed.count() + created.size() + more > maxStreams;
    }

    /** Returns whether there are too many streams: counts while the index does not change. */
    private boolean isBeyondLimitNow(int more) {
        committed.forgetTrimmed();
        long known;
        boolean isBeyond;
        do {
            known = committed.knownEnd();
            removeCommitted();
            isBeyond = isBeyondLimit(more);
        } while (isBeyond && known != committed.knownEnd());
        return isBeyond;
    }

    /** Reads the streams of committed entries, the oldest of which are trimmed next. Needs no monitor. */
    void beforeTrim() {
        committed.beforeTrim();
    }

    /** Forgets the streams of a log that was replaced by an empty one. Needs no monitor. */
    void afterReset() {
        committed.catchUp();
    }

    /** Adds the entries of an append whose first one is at this offset. */
    void appended(AppendStreams streams, long first) {
        for (int i = 0; i < streams.names().size(); i++) {
            String name = streams.names().get(i);
            if (!name.isEmpty() && appended.put(name, first + i) == null && !committed.isKnown(name)) {
                created.add(name);
            }
        }
        if (appended.size() > enough) {
            removeCommitted();
            enough = ENOUGH + 2 * appended.size();
        }
    }

    private void removeCommitted() {
        long known = committed.knownEnd();
        appended.values().removeIf(last -> last < known);
        created.removeIf(name -> !appended.containsKey(name) || committed.isKnown(name));
    }
}
