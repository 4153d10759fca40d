package io.replicatedlog.cli.audit;

import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;

/**
 * The entries that evidence has, or that a verification checks: those of some streams, and the erasures that may select them.
 *
 * @param patterns names, and prefixes with {@code *}, of which none includes another; empty for the whole log
 */
public record ChosenStreams(List<String> patterns) {

    public static final ChosenStreams WHOLE_LOG = new ChosenStreams(List.of());

    /** Each pattern is a read of its own. */
    private static final int MAX_PATTERNS = 20;

    /** @throws IllegalArgumentException if a pattern is invalid, or there are too many */
    public static ChosenStreams of(List<String> given) {
        List<StreamPattern> all = given.stream()
                .map(String::strip)
                .distinct()
                .sorted()
                .map(StreamPattern::of)
                .toList();
        if (all.size() > MAX_PATTERNS || !all.stream().allMatch(StreamPattern::isValid)) {
            throw new IllegalArgumentException("--streams must have up to " + MAX_PATTERNS
                    + " names, or prefixes with * at their end, comma-separated; a name has " + StreamName.ALLOWED);
        }
        return new ChosenStreams(all.stream()
                .filter(one -> all.stream().noneMatch(other -> !other.equals(one) && other.includes(one)))
                .map(StreamPattern::toString)
                .toList());
    }

    public boolean isWholeLog() {
        return patterns.isEmpty();
    }

    /** @param streams a name, or a prefix with {@code *} */
    public boolean includes(String streams) {
        for (String pattern : patterns) {
            if (StreamPattern.of(pattern).includes(StreamPattern.of(streams))) {
                return true;
            }
        }
        return isWholeLog();
    }

    /** An erasure of one offset names no stream, so each of them counts. */
    public boolean has(Leaf leaf) {
        return includes(leaf.stream())
                || leaf.selection()
                        .filter(erasure -> erasure.isOfOneEntry()
                                || patterns.stream().map(StreamPattern::of).anyMatch(erasure.pattern()::overlaps))
                        .isPresent();
    }

    @Override
    public String toString() {
        return String.join(",", patterns);
    }
}
