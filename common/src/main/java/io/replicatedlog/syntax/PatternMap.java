package io.replicatedlog.syntax;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Values by {@link StreamPattern}. The time of a search depends on the length of a name, and hardly on the number of patterns. Not
 * thread-safe while it changes.
 */
public final class PatternMap<V> {

    private final Map<StreamPattern, V> values = new HashMap<>();

    /** The patterns by their text. Those that a prefix includes are adjacent. */
    private final NavigableMap<String, StreamPattern> sorted = new TreeMap<>();

    private final NavigableSet<Integer> prefixLengths = new TreeSet<>();

    public void put(StreamPattern pattern, V value) {
        values.put(pattern, value);
        sorted.put(pattern.toString(), pattern);
        if (pattern.isPrefix()) {
            prefixLengths.add(pattern.start().length());
        }
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** In the order of their text. */
    public Stream<StreamPattern> patterns() {
        return sorted.values().stream();
    }

    /** The narrowest of the patterns that include all of these streams, with its value. */
    public Optional<Map.Entry<StreamPattern, V>> around(StreamPattern streams) {
        if (!streams.isPrefix() && values.containsKey(streams)) {
            return Optional.of(Map.entry(streams, values.get(streams)));
        }
        for (int length : prefixLengths.headSet(streams.start().length(), true).descendingSet()) {
            StreamPattern prefix = StreamPattern.ofPrefix(streams.start().substring(0, length));
            V value = values.get(prefix);
            if (value != null && prefix.includes(streams)) {
                return Optional.of(Map.entry(prefix, value));
            }
        }
        return Optional.empty();
    }

    /** The value of the narrowest pattern that includes all of these streams. */
    public Optional<V> valueAround(StreamPattern streams) {
        return around(streams).map(Map.Entry::getValue);
    }

    /** The patterns that these streams include, an equal one too. */
    public Stream<StreamPattern> within(StreamPattern streams) {
        if (!streams.isPrefix()) {
            return Stream.of(streams).filter(values::containsKey);
        }
        // The stream of a view of a TreeMap would count its entries first.
        return Stream.iterate(
                        sorted.ceilingEntry(streams.start()),
                        entry -> entry != null && entry.getKey().startsWith(streams.start()),
                        entry -> sorted.higherEntry(entry.getKey()))
                .map(Map.Entry::getValue)
                .filter(streams::includes);
    }

    /** The value of a pattern that covers some of these streams. */
    public Optional<V> overlapping(StreamPattern streams) {
        return valueAround(streams).or(() -> within(streams).findFirst().map(values::get));
    }
}
