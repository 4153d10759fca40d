package io.replicatedlog.cli.audit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Maps offsets to leaves. A <em>run</em> is a sequence of leaves with consecutive offsets. After an accepted gap, a new run
 * starts at a higher offset. After an accepted replacement, a new run starts at an offset that was sealed before, and
 * <em>supersedes</em> all earlier leaves from that offset on. The signed leaves alone determine the runs.
 *
 * <p>In evidence of chosen streams, a run is a range of offsets that a seal has examined, with a leaf for some of them. Leaves cannot show
 * such a range, so the checkpoint has the runs. Not thread-safe.
 */
public final class Runs {

    private static final Pattern LINE = Pattern.compile("leaf ([0-9]{1,18}) offset ([0-9]{1,18})");

    private static final Pattern SIGNED_LINE =
            Pattern.compile("(?m)^leaf ([0-9]{1,18}) offsets ([0-9]{1,18}) ([0-9]{1,18})$");

    /** The {@code count} leaves from {@code index} on, for the offsets in {@code [offset, end)}. */
    record Run(long index, long offset, long count, long end) {

        boolean covers(long someOffset) {
            return someOffset >= offset && someOffset < end;
        }

        /** The index of the first leaf with this offset or a higher one; the index behind this run if it has none. */
        long ceiling(long someOffset, TiledTree tree) {
            if (count == end - offset || !covers(someOffset)) {
                return someOffset >= end ? index + count : index + Math.max(0, someOffset - offset);
            }
            long low = index;
            for (long high = index + count; low < high; ) {
                long middle = (low + high) >>> 1;
                if (Leaf.offsetOf(tree.leaf(middle)) < someOffset) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        /** The index of the leaf with this offset. */
        OptionalLong find(long someOffset, TiledTree tree) {
            long found = ceiling(someOffset, tree);
            boolean isThere = covers(someOffset)
                    && (count == end - offset
                            || found < index + count && Leaf.offsetOf(tree.leaf(found)) == someOffset);
            return isThere ? OptionalLong.of(found) : OptionalLong.empty();
        }
    }

    /** @param previousEnd of the run before this one */
    private record Start(long index, long offset, long previousEnd) {}

    private final List<Start> starts = new ArrayList<>();
    private final NavigableSet<Long> erasures = new TreeSet<>();
    private long size;
    private long end;

    /** Notes the offset of the next leaf. */
    void add(long offset) {
        add(offset, offset + 1, 1);
    }

    /** Notes that the next leaves are all those for {@code [from, until)}. */
    void add(long from, long until, long leaves) {
        if (starts.isEmpty() || from != end) {
            starts.add(new Start(size, from, end));
        }
        size += leaves;
        end = until;
    }

    /** Notes that a leaf is an erasure. */
    void markErasure(long index) {
        erasures.add(index);
    }

    /** The indexes of the marked leaves. The {@link #text} does not have them. */
    NavigableSet<Long> erasures() {
        return erasures;
    }

    /** The end of the last run; 0 without one. */
    public long end() {
        return end;
    }

    /** The index of the newest leaf with this offset. */
    OptionalLong indexOf(long offset, TiledTree tree) {
        for (int i = starts.size() - 1; i >= 0; i--) {
            Run run = run(i);
            if (run.covers(offset)) {
                return run.find(offset, tree);
            }
        }
        return OptionalLong.empty();
    }

    /** The parts of the runs that are not superseded, in the order of their offsets. */
    List<Run> current(TiledTree tree) {
        List<Run> current = new ArrayList<>();
        long limit = end;
        for (int i = starts.size() - 1; i >= 0; i--) {
            Run run = run(i);
            if (run.offset() < limit) {
                current.add(new Run(
                        run.index(), run.offset(), run.ceiling(limit, tree) - run.index(), Math.min(run.end(), limit)));
                limit = run.offset();
            }
        }
        Collections.reverse(current);
        return current;
    }

    /**
     * A line for each gap and each replacement that the auditor has accepted.
     *
     * @param isLossless tests whether a run begins at a fork, and supersedes no leaf
     */
    List<String> breaks(Predicate<Run> isLossless) {
        List<String> lines = new ArrayList<>();
        long expected = 0;
        for (int i = 0; i < starts.size(); i++) {
            Run run = run(i);
            if (run.offset() > expected) {
                lines.add("accepted gap: " + Words.entries(expected, run.offset()) + " never sealed");
            } else if (run.offset() < expected && !isLossless.test(run)) {
                lines.add("accepted replacement: " + Words.entries(run.offset(), expected) + " superseded at leaf "
                        + run.index());
            }
            expected = run.end();
        }
        return lines;
    }

    private Run run(int number) {
        Start start = starts.get(number);
        Start next = number + 1 < starts.size() ? starts.get(number + 1) : new Start(size, end, end);
        return new Run(start.index(), start.offset(), next.index() - start.index(), next.previousEnd());
    }

    /** Returns whether later seals have extended these runs to the other ones. */
    boolean isOlderThan(Runs other) {
        return starts.size() == other.starts.size() ? end < other.end : starts.size() < other.starts.size();
    }

    /** A line for each run, for the checkpoint. */
    String signedText() {
        return IntStream.range(0, starts.size())
                .mapToObj(this::run)
                .map(run -> "leaf " + run.index() + " offsets " + run.offset() + " " + run.end() + "\n")
                .collect(Collectors.joining());
    }

    /** Reads the lines of a {@link #signedText}, and ignores others. */
    static Runs parseSigned(String text, long size) {
        Runs runs = new Runs();
        SIGNED_LINE.matcher(text).results().forEach(line -> {
            runs.starts.add(new Start(Long.parseLong(line.group(1)), Long.parseLong(line.group(2)), runs.end));
            runs.end = Long.parseLong(line.group(3));
        });
        runs.size = size;
        return runs;
    }

    /** A line for the start of each run. */
    String text() {
        StringBuilder text = new StringBuilder();
        starts.forEach(start -> text.append("leaf " + start.index() + " offset " + start.offset() + "\n"));
        return text.toString();
    }

    /**
     * Reads a {@link #text}; empty if it is not valid.
     *
     * @param size of the checkpoint, at least 1. Later runs are those of a killed seal, and are ignored
     */
    static Optional<Runs> parse(String text, long size) {
        Runs runs = new Runs();
        long previous = -1;
        for (String line : text.lines().toList()) {
            Matcher parts = LINE.matcher(line);
            long index = parts.matches() ? Long.parseLong(parts.group(1)) : -1;
            if (index <= previous || previous < 0 && index > 0) {
                return Optional.empty();
            }
            previous = index;
            if (index < size) {
                Start start = new Start(
                        index, Long.parseLong(parts.group(2)), runs.starts.isEmpty() ? 0 : runs.end - (size - index));
                runs.starts.add(start);
                runs.size = size;
                runs.end = start.offset() + size - index;
            }
        }
        return Optional.of(runs).filter(parsed -> parsed.size > 0);
    }
}
