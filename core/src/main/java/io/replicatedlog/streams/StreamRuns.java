package io.replicatedlog.streams;

import static io.replicatedlog.log.RecordFormat.NO_PREVIOUS;
import static io.replicatedlog.log.RecordFormat.UNKNOWN_PREVIOUS;

import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The offsets of each stream as keys and values of a store. A short stream has one value, which one look-up finds:
 *
 * <pre>
 * "e" selection          the offset before which erasures select this name or prefix
 * "h" name               the head: the newest {@link OffsetRun} of the stream
 * "r" name " " last      an older run, by its last offset in 16 hexadecimal digits
 * "s"                    the {@link IndexState}
 * </pre>
 *
 * <p>Thread-safe for one writer. Readers take the head first: the runs before it never change.
 */
record StreamRuns(BufferedStore store, int runOffsets) {

    static final String HEADS = "h";
    static final String STATE = "s";

    private static final String ERASED = "e";
    private static final String OLDER = "r";

    /** Sorts after every character of a name. */
    private static final char HIGHEST = 0x7F;

    private static final int LIST_PAGE = 1_000;

    private static String olderKey(String name, long last) {
        return OLDER + name + ' ' + HexFormat.of().toHexDigits(last);
    }

    /** Adds the entries that follow the end of the index, and returns its new state. */
    IndexState add(Records page, IndexState state) {
        Map<String, byte[]> values = new HashMap<>();
        Map<String, Long> erased = new HashMap<>();
        int created = 0;
        for (long offset = page.first(); offset < page.end(); offset++) {
            String name = page.streamAt(offset);
            if (name == null) {
                continue;
            }
            if (Erasure.STREAM.equals(name)) {
                page.entryAt(offset)
                        .asErasure()
                        .filter(erasure -> !erasure.isOfOneEntry())
                        .ifPresent(erasure -> erased.merge(erasure.streams(), erasure.before(), Math::max));
            }
            long previous = page.previousAt(offset);
            String key = HEADS + name;
            byte[] value = values.computeIfAbsent(key, store::get);
            OffsetRun head = value == null ? null : OffsetRun.decode(value);
            if (head == null) {
                created++;
                boolean isFirst = previous == NO_PREVIOUS || previous == UNKNOWN_PREVIOUS && state.knownFrom() == 0;
                head = OffsetRun.of(Math.max(-1, previous), isFirst, offset);
            } else if (previous == NO_PREVIOUS || head.size() == runOffsets) {
                values.put(olderKey(name, head.last()), head.encode());
                head = OffsetRun.of(head.last(), previous == NO_PREVIOUS, offset);
            } else {
                head = head.with(offset);
            }
            values.put(key, head.encode());
        }
        erased.forEach((streams, before) -> values.put(
                ERASED + streams,
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(Math.max(before, erasedBy(streams)))
                        .array()));
        store.put(values);
        return state.extended(page.end(), page.epochAt(page.end() - 1), created);
    }

    /** All entries of a stream below this offset are erased. */
    long erasedBefore(String name) {
        if (Erasure.STREAM.equals(name) || StreamName.RULES.equals(name)) {
            return 0; // erasures and rules cannot be erased
        }
        return IntStream.rangeClosed(1, name.length())
                .mapToObj(length -> StreamPattern.ofPrefix(name.substring(0, length)))
                .filter(prefix -> prefix.covers(name))
                .mapToLong(prefix -> erasedBy(prefix.toString()))
                .reduce(erasedBy(name), Math::max);
    }

    private long erasedBy(String selection) {
        byte[] value = store.get(ERASED + selection);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    /** The last entry of a stream; -1 if the stream is unknown. */
    long last(String name) {
        OffsetRun head = head(name);
        return head == null ? -1 : head.last();
    }

    /** The offsets of a stream in {@code [from, until)}, at most {@code most}. */
    long[] between(String name, long from, long until, int most) {
        OffsetRun head = head(name);
        LongStream.Builder found = LongStream.builder();
        int count = 0;
        for (long next = from; head != null && next <= head.last() && next < until && count < most; ) {
            for (OffsetRun run : runs(name, head, next, 1 + (most - count) / runOffsets)) {
                long[] offsets = run.between(next, until);
                LongStream.of(offsets).forEach(found);
                count += offsets.length;
                next = run.last() + 1;
            }
        }
        return found.build().limit(most).toArray();
    }

    /** The last offsets of a stream in {@code [from, until)}, in ascending order: those of one run, and at least one if there is one. */
    long[] newestBetween(String name, long from, long until) {
        OffsetRun head = head(name);
        long last = head == null || until <= from
                ? -1
                : runs(name, head, until - 1, 1).get(0).lastBelow(until);
        return last < from ? new long[0] : runs(name, head, last, 1).get(0).between(from, until);
    }

    /**
     * Returns whether a reader that starts at {@code from} has lost entries to a trim, or may have. For a reader from 0, a
     * stream that lost all its entries has never had them.
     *
     * @param start of the log
     * @param knownFrom supplies {@link IndexState#knownFrom}, which is raised before a head is deleted
     */
    boolean lacks(String name, long from, long start, LongSupplier knownFrom) {
        OffsetRun head = head(name);
        OffsetRun kept = head == null || head.last() < start
                ? null
                : runs(name, head, start, 1).get(0);
        if (from == 0) {
            return kept != null && !kept.beginsFrom(start);
        }
        long lastTrimmed = head == null ? -1 : (kept == null ? head : kept).lastBelow(start);
        return lastTrimmed >= 0 ? lastTrimmed >= from : from < knownFrom.getAsLong();
    }

    /** The streams with entries in {@code [start, end)}, in the order of their names, after the name {@code after}. */
    List<StreamSummary> list(String prefix, String after, int most, long start, long end) {
        List<StreamSummary> found = new ArrayList<>();
        String from = HEADS + (after.compareTo(prefix) >= 0 ? after + '\0' : prefix);
        while (found.size() < most) {
            NavigableMap<String, byte[]> heads = store.scan(from, HEADS + prefix + HIGHEST, LIST_PAGE);
            if (heads.isEmpty()) {
                break;
            }
            heads.forEach((key, value) -> {
                String name = key.substring(HEADS.length());
                OffsetRun head = OffsetRun.decode(value);
                if (head.last() >= start && found.size() < most) {
                    LongStream.of(runs(name, head, start, 1).get(0).between(start, end))
                            .findFirst()
                            .ifPresent(first -> found.add(new StreamSummary(name, first, head.last())));
                }
            });
            from = heads.lastKey() + '\0';
        }
        return found;
    }

    /** The first names with a prefix. Until a sweep, they include streams whose entries are all trimmed. */
    List<String> names(String prefix, int most) {
        return store.scan(HEADS + prefix, HEADS + prefix + HIGHEST, most).keySet().stream()
                .map(key -> key.substring(HEADS.length()))
                .toList();
    }

    private OffsetRun head(String name) {
        byte[] value = store.get(HEADS + name);
        return value == null ? null : OffsetRun.decode(value);
    }

    /** The next runs with offsets from {@code from} on: at most {@code most} older ones, or else the head. */
    private List<OffsetRun> runs(String name, OffsetRun head, long from, int most) {
        List<OffsetRun> older = head.before() < from
                ? List.of()
                : store.scan(olderKey(name, from), olderKey(name, head.first()), most).values().stream()
                        .map(OffsetRun::decode)
                        .toList();
        return older.isEmpty() ? List.of(head) : older;
    }
}
