package io.replicatedlog.cli.audit;

import io.replicatedlog.log.Erasure;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds an erasure that selects an entry, in logarithmic time. Not thread-safe. */
final class ErasureIndex {

    /** The offset of the first erasure with each selection. */
    private final NavigableMap<Erasure, Long> offsets =
            new TreeMap<>(Comparator.comparing(Erasure::streams).thenComparingLong(Erasure::before));

    private final BitSet prefixLengths = new BitSet();

    void add(Leaf erasure) {
        erasure.selection().ifPresent(selection -> {
            offsets.merge(selection, erasure.offset(), Math::min);
            selection.prefix().ifPresent(prefix -> prefixLengths.set(prefix.length()));
        });
    }

    /** Returns the offset of an erasure that selects the entry, and prefers early ones. */
    OptionalLong find(Leaf entry) {
        String stream = entry.stream();
        Stream<String> prefixes = prefixLengths.stream()
                .takeWhile(length -> length <= stream.length())
                .mapToObj(length -> stream.substring(0, length) + '*');
        return Stream.concat(Stream.of("", stream), prefixes)
                .map(streams -> offsets.ceilingEntry(new Erasure(streams, entry.offset() + 1)))
                .filter(next -> next != null && next.getKey().selects(entry.offset(), stream))
                .mapToLong(Map.Entry::getValue)
                .min();
    }
}
