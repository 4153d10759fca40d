package io.replicatedlog.cli.audit;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The leaves that were sealed by a program that knows writers. If such a leaf has no writer, its entry had none. Any other leaf says
 * nothing about the writer, because release 0.3.0 sealed entries without it. Not thread-safe.
 */
final class WriterRanges {

    /** Each line has the first index of a range, and its end. The file is not signed. */
    static final String FILE = "writers";

    private static final Pattern LINE = Pattern.compile("(?m)^([0-9]{1,18}) ([0-9]{1,18})$");

    /** The ends, by the first index. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    /** Ignores the leaves of a seal that did not reach its checkpoint. */
    WriterRanges(Evidence evidence) throws IOException {
        LINE.matcher(evidence.note(FILE)).results().forEach(line -> {
            long first = Long.parseLong(line.group(1));
            long end = Math.min(Long.parseLong(line.group(2)), evidence.size());
            if (first < end) {
                ranges.put(first, end);
            }
        });
    }

    boolean has(long index) {
        Map.Entry<Long, Long> range = ranges.floorEntry(index);
        return range != null && index < range.getValue();
    }

    /** Returns whether an entry differs from the leaf at an index only by what the sealing program did not know: a writer, or being an erasure. */
    boolean excuses(long index, Leaf sealed, Leaf found) {
        return !has(index) && sealed.equals(found.plain());
    }

    /** @param index above all others */
    void add(long index) {
        ranges.put(has(index - 1) ? ranges.lastKey() : index, index + 1);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        ranges.forEach(
                (first, end) -> text.append(first).append(' ').append(end).append('\n'));
        return text.toString();
    }
}
