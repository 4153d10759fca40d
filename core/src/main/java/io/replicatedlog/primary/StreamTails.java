package io.replicatedlog.primary;

import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.LastOffsets;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.syntax.StreamName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The last offset of each stream, with the entries that the index lacks. So a condition on a stream holds like a
 * compare-and-set, and a record can name the previous entry of its stream.
 *
 * <p>An append first {@linkplain #lookUp looks up} its streams in the index, which may wait for the disk. All other
 * methods are guarded by the monitor of the {@link PrimaryLog}, and add what was appended since.
 */
final class StreamTails {

    /** Offsets that are also in the index are removed when there are this many. */
    private static final int ENOUGH = 1_000;

    /** With more offsets that the index lacks, all are dropped, and conditions wait for the index. */
    private static final int MOST = 400_000;

    private static final Lookup NO_STREAMS = new Lookup(LastOffsets.UNKNOWN, Set.of(), 0, false);

    private final NamedStreams committed;
    private final int maxStreams;

    /** The last offset of each stream that has an entry at or after {@link #from}. */
    private final Map<String, Long> appended = new HashMap<>();

    /** The offsets from {@link #from} on whose entries have created a stream, in order. */
    private final Deque<Long> created = new ArrayDeque<>();

    /** The index must have all entries below this offset. */
    private volatile long from;

    /** The number of epochs that have started. */
    private volatile long epochs;

    /** The number of look-ups for which no offsets may be dropped. */
    private final AtomicInteger pins = new AtomicInteger();

    private int enough = ENOUGH;

    /**
     * The answer of the index about the streams of one append.
     *
     * @param wasEnough whether the answer reached {@link #from} when it was given
     */
    record Lookup(LastOffsets last, Set<String> names, long epochs, boolean wasEnough) {}

    StreamTails(NamedStreams committed, int maxStreams) {
        this.committed = committed;
        this.maxStreams = maxStreams;
    }

    /** Starts an epoch at this offset. */
    void start(long offset) {
        dropAll(offset);
        epochs = epochs + 1;
    }

    /** Asks the index about the streams of an append. Must be called without the monitor. */
    Lookup lookUp(AppendStreams streams) {
        if (streams.names().isEmpty() && streams.expected().isEmpty()) {
            return NO_STREAMS; // as most appends
        }
        long epoch = epochs;
        long needed = from;
        Set<String> names = streams.distinctNames();
        LastOffsets last = committed.lookUp(names, needed, !streams.expected().isEmpty());
        return new Lookup(last, names, epoch, last.end() >= needed);
    }

    /** Returns whether an append must look up its streams again, because this object has changed since. */
    boolean isOutdated(Lookup lookup) {
        return !lookup.names().isEmpty() && (lookup.epochs() != epochs || lookup.wasEnough() && !isKnown(lookup));
    }

    /** Runs a step whose look-up does not become outdated, however long it takes. Needs no monitor. */
    <T> T pinned(Supplier<T> step) {
        pins.incrementAndGet();
        try {
            return step.get();
        } finally {
            pins.decrementAndGet();
        }
    }

    /** Makes room below the limit of streams, if some are trimmed. Must be called without the monitor. */
    void forgetTrimmed() {
        committed.forgetTrimmed();
    }

    private boolean isKnown(Lookup lookup) {
        return lookup.last().end() >= from;
    }

    /** The last entry of a stream, which may be trimmed; -1 for none. */
    private long last(String name, Lookup lookup) {
        return Math.max(lookup.last().byName().getOrDefault(name, -1L), appended.getOrDefault(name, -1L));
    }

    /**
     * Checks what an append expects of its streams. A stream whose entries are all trimmed counts as empty, but
     * an entry that the client has missed counts as long as the index knows it.
     *
     * @param start of the log
     * @param end of the log; a client that expects more has read another log
     * @throws StreamMovedException if a stream has other entries than expected
     * @throws RequestRefusedException if the streams are not known yet, or there are too many
     */
    void check(AppendStreams streams, Lookup lookup, long start, long end) {
        if (!streams.expected().isEmpty() && !isKnown(lookup)) {
            throw new RequestRefusedException(
                    Reason.READ_ONLY,
                    "The primary is still reading the streams, and cannot check a condition; try again in a moment");
        }
        streams.expected().forEach((name, expected) -> {
            long last = last(name, lookup);
            if (expected > end || last >= (expected > 0 ? expected : start)) {
                throw new StreamMovedException(name, expected, last + 1);
            }
        });
        if (isKnown(lookup)
                && lookup.last().streams() + created.size() + lookup.names().size() > maxStreams) {
            checkNumber(streams, lookup);
        }
    }

    private void checkNumber(AppendStreams streams, Lookup lookup) {
        long more = streams.names().stream()
                .filter(name -> !name.isEmpty() && !StreamName.TRIMS.equals(name) && last(name, lookup) < 0)
                .distinct()
                .count();
        LastOffsets known = lookup.last();
        long unindexed = created.stream().filter(first -> first >= known.end()).count();
        if (more > 0 && known.streams() + unindexed + more > maxStreams) {
            throw new RequestRefusedException(
                    Reason.TOO_MANY_STREAMS,
                    "The log has " + maxStreams
                            + " streams, the limit (replicatedlog.max-streams); append to one of them, or raise"
                            + " the limit on every node");
        }
    }

    /**
     * The previous entry in the stream of each message, as in {@link RecordFormat#label}.
     *
     * @param start of the log
     * @param first the offset that the first message will have
     */
    List<Long> previous(AppendStreams streams, Lookup lookup, long start, long first) {
        List<Long> previous = new ArrayList<>(streams.names().size());
        Map<String, Long> own = new HashMap<>();
        for (String name : streams.names()) {
            Long before = own.put(name, first + previous.size());
            long last = before == null ? last(name, lookup) : before;
            if (before == null && !isKnown(lookup) && !appended.containsKey(name)) {
                previous.add(RecordFormat.UNKNOWN_PREVIOUS);
            } else {
                previous.add(last < start ? RecordFormat.NO_PREVIOUS : last);
            }
        }
        return previous;
    }

    /** Adds the entries of an append whose first one is at this offset. */
    void appended(AppendStreams streams, Lookup lookup, long first) {
        List<String> names = streams.names();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (!name.isEmpty()
                    && appended.put(name, first + i) == null
                    && !lookup.last().byName().containsKey(name)) {
                created.add(first + i);
            }
        }
        if (appended.size() > (pins.get() == 0 ? enough : MOST)) {
            dropIndexed();
            if (appended.size() > MOST) {
                dropAll(first + names.size());
            }
            enough = Math.min(MOST, ENOUGH + 2 * appended.size());
        }
    }

    private void dropIndexed() {
        long known = Math.max(from, committed.knownEnd());
        from = known;
        appended.values().removeIf(last -> last < known);
        created.removeIf(first -> first < known);
    }

    private void dropAll(long end) {
        from = end;
        appended.clear();
        created.clear();
    }

    /** Reads the streams of committed entries, the oldest of which are trimmed next. Needs no monitor. */
    void beforeTrim() {
        committed.beforeTrim();
    }
}
