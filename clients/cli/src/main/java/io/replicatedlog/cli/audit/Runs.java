package io.replicatedlog.cli.audit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps offsets to leaves. A <em>run</em> is a sequence of leaves with consecutive offsets. After an accepted gap, a new run
 * starts at a higher offset. After an accepted replacement, a new run starts at an offset that was sealed before, and
 * <em>supersedes</em> all earlier leaves from that offset on. The signed leaves alone determine the runs. Not thread-safe.
 */
public final class Runs {

    private static final Pattern LINE = Pattern.compile("leaf ([0-9]{1,18}) offset ([0-9]{1,18})");

    /** @param index of the first leaf, which has {@code offset} */
    record Run(long index, long offset, long count) {

        long end() {
            return offset + count;
        }

        long indexOf(long someOffset) {
            return index + someOffset - offset;
        }
    }

    private record Start(long index, long offset) {}

    private final List<Start> starts = new ArrayList<>();
    private final NavigableSet<Long> erasures = new TreeSet<>();
    private long size;
    private long end;

    /** Notes the offset of the next leaf. */
    void add(long offset) {
        if (size == 0 || offset != end) {
            starts.add(new Start(size, offset));
        }
        size++;
        end = offset + 1;
    }

    /** Notes that the last added leaf is an erasure. */
    void markErasure() {
        erasures.add(size - 1);
    }

    /** The indexes of the marked leaves. The {@link #text} does not have them. */
    NavigableSet<Long> erasures() {
        return erasures;
    }

    /** The offset after that of the last leaf; 0 without leaves. */
    public long end() {
        return end;
    }

    /** The index of the newest leaf with this offset. */
    public OptionalLong indexOf(long offset) {
        for (int i = starts.size() - 1; i >= 0; i--) {
            Run run = run(i);
            if (offset >= run.offset() && offset < run.end()) {
                return OptionalLong.of(run.indexOf(offset));
            }
        }
        return OptionalLong.empty();
    }

    /** The parts of the runs that are not superseded, in the order of their offsets. */
    List<Run> current() {
        List<Run> current = new ArrayList<>();
        long limit = end;
        for (int i = starts.size() - 1; i >= 0; i--) {
            Run run = run(i);
            if (run.offset() < limit) {
                current.add(new Run(run.index(), run.offset(), Math.min(run.end(), limit) - run.offset()));
                limit = run.offset();
            }
        }
        Collections.reverse(current);
        return current;
    }

    /** A line for each gap and each replacement that the auditor has accepted. */
    public List<String> breaks() {
        List<String> lines = new ArrayList<>();
        long expected = 0;
        for (int i = 0; i < starts.size(); i++) {
            Run run = run(i);
            if (run.offset() > expected) {
                lines.add("accepted gap: " + Words.entries(expected, run.offset()) + " never sealed");
            } else if (run.offset() < expected) {
                lines.add("accepted replacement: " + Words.entries(run.offset(), expected) + " superseded at leaf "
                        + run.index());
            }
            expected = run.end();
        }
        return lines;
    }

    private Run run(int number) {
        Start start = starts.get(number);
        long next = number + 1 < starts.size() ? starts.get(number + 1).index() : size;
        return new Run(start.index(), start.offset(), next - start.index());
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
                Start start = new Start(index, Long.parseLong(parts.group(2)));
                runs.starts.add(start);
                runs.size = size;
                runs.end = start.offset() + size - index;
            }
        }
        return Optional.of(runs).filter(parsed -> parsed.size > 0);
    }
}
