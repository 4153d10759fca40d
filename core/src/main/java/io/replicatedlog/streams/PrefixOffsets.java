package io.replicatedlog.streams;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.summaries.Span;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Leads one page to the entries of a prefix, by merging the offsets that the index has for its streams. The index only saves time here:
 * once it fails, every entry is a candidate again. A trimmed entry may be no candidate, so check the start of the log after each call.
 *
 * <p>Not thread-safe.
 */
final class PrefixOffsets {

    /** The number of a stream's offsets that are fetched at once, unless all streams together would then exceed the other limit. */
    private static final int AT_ONCE = 100;

    private static final int MAX_OFFSETS = 20_000;

    private final StreamIndex index;

    /** The index has the entries below this offset. */
    private final long end;

    /** The streams that may have more entries, by their next offsets. */
    private final Queue<Position> positions = new PriorityQueue<>(Comparator.comparingLong(Position::offset));

    /** The result of the last call. */
    private Span found = new Span(0, 0);

    /** @param offsets the next ones of a stream, from {@code at} on */
    private record Position(String name, long[] offsets, int at) {

        long offset() {
            return offsets[at];
        }
    }

    private PrefixOffsets(StreamIndex index, long end, List<String> names) {
        this.index = index;
        this.end = end;
        names.forEach(name -> positions.add(new Position(name, new long[] {-1}, 0)));
    }

    /** Empty if the prefix has more streams, or the index cannot be used now. */
    static Optional<PrefixOffsets> of(StreamIndex index, String prefix, int mostStreams) {
        try {
            long end = index.catchUp();
            List<String> names = index.ask(end, runs -> runs.names(prefix, mostStreams + 1));
            return names.size() > mostStreams ? Optional.empty() : Optional.of(new PrefixOffsets(index, end, names));
        } catch (IndexBehindException | StorageException e) {
            return Optional.empty();
        }
    }

    /** The first candidates at or after an offset, which must not decrease between calls. Entries that are near each other share a span. */
    Span first(long from) {
        if (from >= found.until()) {
            found = find(from);
        }
        return new Span(Math.max(from, found.from()), found.until());
    }

    private Span find(long from) {
        try {
            long first = next(from);
            if (first >= end) {
                return new Span(first, Long.MAX_VALUE);
            }
            long last = first;
            for (long next = next(last + 1);
                    next < end && next - first < LogPages.PAGE_ENTRIES && NamedStream.isNear(last, next); ) {
                last = next;
                next = next(last + 1);
            }
            return new Span(first, last + 1);
        } catch (IndexBehindException | StorageException e) {
            return new Span(from, Long.MAX_VALUE);
        }
    }

    private long next(long from) {
        while (!positions.isEmpty() && positions.element().offset() < from) {
            advance(positions.remove(), from);
        }
        return positions.isEmpty() ? Math.max(from, end) : positions.element().offset();
    }

    private void advance(Position position, long from) {
        for (int at = position.at(); at < position.offsets().length; at++) {
            if (position.offsets()[at] >= from) {
                positions.add(new Position(position.name(), position.offsets(), at));
                return;
            }
        }
        int most = Math.min(AT_ONCE, MAX_OFFSETS / (positions.size() + 1));
        long[] more = index.ask(end, runs -> runs.between(position.name(), from, end, most));
        if (more.length > 0) {
            positions.add(new Position(position.name(), more, 0));
        }
    }
}
