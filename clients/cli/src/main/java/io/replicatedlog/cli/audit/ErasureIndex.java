package io.replicatedlog.cli.audit;

import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the first erasure that selects an entry, in logarithmic time. Not thread-safe. */
final class ErasureIndex {

    /** The place and the time of an erasure. */
    record Found(long offset, long timestamp) {}

    /** Only erasures that reach further than all earlier ones of their streams. */
    private final NavigableMap<Erasure, Found> first =
            new TreeMap<>(Comparator.comparing(Erasure::streams).thenComparingLong(Erasure::before));

    private final BitSet prefixLengths = new BitSet();

    /** Takes erasures in the order of the log. */
    void add(Leaf erasure) {
        erasure.selection().filter(selection -> ceiling(selection).isEmpty()).ifPresent(selection -> {
            first.put(selection, new Found(erasure.offset(), erasure.timestamp()));
            StreamPattern pattern = selection.pattern();
            if (pattern.isPrefix()) {
                prefixLengths.set(pattern.start().length());
            }
        });
    }

    /** The first erasure of the same streams that reaches at least as far, or that of the same entry. */
    private Optional<Found> ceiling(Erasure wanted) {
        return Optional.ofNullable(first.ceilingEntry(wanted))
                .filter(next -> wanted.isOfOneEntry()
                        ? next.getKey().equals(wanted)
                        : next.getKey().streams().equals(wanted.streams()))
                .map(Map.Entry::getValue);
    }

    boolean isEmpty() {
        return first.isEmpty();
    }

    Optional<Found> find(Leaf entry) {
        String stream = entry.stream();
        Stream<String> prefixes = prefixLengths.stream()
                .takeWhile(length -> length <= stream.length())
                .mapToObj(length ->
                        StreamPattern.ofPrefix(stream.substring(0, length)).toString());
        return Stream.concat(Stream.of("", stream), prefixes)
                .map(streams -> new Erasure(streams, entry.offset() + 1))
                .filter(least -> least.selects(entry.offset(), stream))
                .flatMap(least -> ceiling(least).stream())
                .min(Comparator.comparingLong(Found::offset));
    }
}
