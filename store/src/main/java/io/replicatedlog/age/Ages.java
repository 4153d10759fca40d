package io.replicatedlog.age;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lower bounds for the ages of the offsets of one log, at one instant. An age grows only by {@linkplain #after time that was measured} on
 * a monotonic clock, or by {@linkplain #merged learning} what another process has measured. So no wall clock or timestamp can make an
 * entry old.
 *
 * <p>Immutable. The size grows with the logarithm of the highest age, because neighbours of nearly the same age share the lower one.
 */
public final class Ages {

    public static final Ages NONE = new Ages(List.of(), 0);

    /** Sharing lowers an age by at most this fraction of it. */
    public static final int RESOLUTION = 500;

    /** Their ends rise, and their ages fall. */
    private final List<Mark> marks;

    /** Counts on top of the age of each mark. */
    private final long addedMs;

    /** Every offset below the end is at least this old. */
    public record Mark(long end, long ageMs) {}

    private Ages(List<Mark> marks, long addedMs) {
        this.marks = marks;
        this.addedMs = addedMs;
    }

    /** Everything that these marks say, in any order. */
    public static Ages of(Stream<Mark> marks) {
        List<Mark> newestFirst = new ArrayList<>();
        marks.filter(mark -> mark.end() > 0 && mark.ageMs() >= 0)
                .sorted(Comparator.comparingLong(Mark::end)
                        .thenComparingLong(Mark::ageMs)
                        .reversed())
                .forEachOrdered(mark -> addOlder(newestFirst, mark));
        return new Ages(List.copyOf(newestFirst.reversed()), 0);
    }

    /** A mark goes only if both its neighbours are close, so the errors of repeated merges do not add up. */
    private static void addOlder(List<Mark> newestFirst, Mark older) {
        int count = newestFirst.size();
        if (count > 0 && older.ageMs() <= newestFirst.getLast().ageMs()) {
            return;
        }
        if (count > 1) {
            long newerMs = newestFirst.get(count - 2).ageMs();
            if (older.ageMs() - newerMs <= newerMs / RESOLUTION) {
                newestFirst.removeLast();
            }
        }
        newestFirst.add(older);
    }

    /** The oldest first. */
    public Stream<Mark> marks() {
        return marks.stream().map(mark -> new Mark(mark.end(), mark.ageMs() + addedMs));
    }

    /** No offset from here on has an age yet. */
    public long end() {
        return marks.isEmpty() ? 0 : marks.getLast().end();
    }

    /** Adds that every offset below the end exists now. */
    public Ages seen(long end) {
        return end <= end() ? this : of(Stream.concat(marks(), Stream.of(new Mark(end, 0))));
    }

    /** @param elapsedMs the difference between two readings of one monotonic clock, the first of them not before this instant */
    public Ages after(long elapsedMs) {
        return new Ages(marks, addedMs + Math.max(0, elapsedMs));
    }

    /** @param other of the same log, at this instant or an earlier one */
    public Ages merged(Ages other) {
        return of(Stream.concat(marks(), other.marks()));
    }

    /** Forgets the offsets from the end on. */
    public Ages below(long end) {
        return end >= end() ? this : of(marks().map(mark -> new Mark(Math.min(end, mark.end()), mark.ageMs())));
    }

    /** Every offset below the result has reached this age. */
    public long olderThan(long ageMs) {
        int older = count(mark -> mark.ageMs() + addedMs >= ageMs);
        return older == 0 ? 0 : marks.get(older - 1).end();
    }

    /** The age that an offset has reached; 0 if it is unknown. */
    public long ageMs(long offset) {
        int before = count(mark -> mark.end() <= offset);
        return before == marks.size() ? 0 : marks.get(before).ageMs() + addedMs;
    }

    /** @param holds for the first marks, and for no later one */
    private int count(Predicate<Mark> holds) {
        int low = 0;
        for (int high = marks.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (holds.test(marks.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** A line for each mark, with its age and its end. */
    public String text() {
        return marks().map(mark -> mark.ageMs() + " " + mark.end() + "\n").collect(joining());
    }

    /**
     * The inverse of {@link #text}.
     *
     * @throws IllegalArgumentException for another text
     */
    public static Ages parse(String text) {
        return of(text.lines().map(line -> {
            String[] numbers = line.split(" ");
            if (numbers.length != 2) {
                throw new IllegalArgumentException("Not an age and an offset: " + line);
            }
            return new Mark(Long.parseLong(numbers[1]), Long.parseLong(numbers[0]));
        }));
    }

    @Override
    public String toString() {
        return marks().toList().toString();
    }
}
