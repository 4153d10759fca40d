package io.replicatedlog.access;

import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The streams that some roles name: exact names, and prefixes that end with {@code *}. A prefix covers the streams of
 * consumers only if it starts as they do, so {@code c*} does not let a token move a consumer. Not changed after
 * {@link Rights} has filled it.
 */
final class StreamSet {

    private final Set<String> names = new HashSet<>();

    /** In each of these sets no prefix starts with another one. So only the floor of a name can be its prefix. */
    private final NavigableSet<String> prefixes = new TreeSet<>();

    private final NavigableSet<String> consumerPrefixes = new TreeSet<>();

    void add(StreamPattern pattern) {
        String start = pattern.start();
        if (!pattern.isPrefix()) {
            names.add(start);
        } else if (!hasPrefixOf(start)) {
            prefixesFor(start).removeIf(longer -> longer.startsWith(start));
            prefixesFor(start).add(start);
        }
    }

    boolean isEmpty() {
        return names.isEmpty() && prefixes.isEmpty() && consumerPrefixes.isEmpty();
    }

    boolean has(String name) {
        return !name.isEmpty() && (names.contains(name) || hasPrefixOf(name));
    }

    boolean includes(StreamPattern pattern) {
        return pattern.isPrefix() ? hasPrefixOf(pattern.start()) : has(pattern.start());
    }

    boolean overlaps(StreamPattern pattern) {
        return patterns().stream().anyMatch(pattern::overlaps);
    }

    /** The start of some names with this prefix that are not in this set; empty if all are. */
    Optional<String> uncovered(String prefix) {
        return Stream.concat(
                        Stream.of(prefix), StreamName.OF_CONSUMERS.stream().filter(start -> start.startsWith(prefix)))
                .filter(start -> !hasPrefixOf(start))
                .findFirst();
    }

    List<StreamPattern> patterns() {
        Stream<StreamPattern> starred =
                Stream.concat(prefixes.stream(), consumerPrefixes.stream()).map(StreamPattern::ofPrefix);
        return Stream.concat(names.stream().map(StreamPattern::ofName), starred)
                .sorted(Comparator.comparing(StreamPattern::start))
                .toList();
    }

    private boolean hasPrefixOf(String text) {
        String floor = prefixesFor(text).floor(text);
        return floor != null && text.startsWith(floor);
    }

    private NavigableSet<String> prefixesFor(String text) {
        return StreamName.isOfConsumer(text) ? consumerPrefixes : prefixes;
    }
}
