package io.replicatedlog.summaries;

import io.replicatedlog.reading.Turns;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parts of a range that one read must examine: the blocks that may match, and all entries without a summary. A trimmed entry is no
 * candidate, so check the start of the log after each call. Not thread-safe.
 */
public final class Candidates {

    private final NavigableMap<Long, Section> sections;
    private final Span range;
    private final Function<Section, Hits> lookUp;

    /** The section of the last look-up, and its result. */
    private Section known;

    private Hits hits = Hits.NONE;

    Candidates(NavigableMap<Long, Section> sections, Span range, Function<Section, Hits> lookUp) {
        this.sections = sections;
        this.range = range;
        this.lookUp = lookUp;
    }

    /** The first candidates at or after an offset; without any, an empty span at the end of the range. */
    public Span first(long from) {
        for (long next = from; next < range.until(); next = known.end()) {
            Optional<Span> found = lookUpAt(next)
                    ? hits.first(next)
                    : Optional.of(new Span(
                            next, Optional.ofNullable(sections.higherKey(next)).orElse(Long.MAX_VALUE)));
            if (found.isPresent()) {
                return inRange(found.get());
            }
        }
        return new Span(range.until(), range.until());
    }

    /** The last candidates before an offset; without any, an empty span at the start of the range. */
    public Span last(long before) {
        for (long next = before; next > range.from(); next = known.first()) {
            Optional<Span> found = lookUpAt(next - 1) ? hits.last(next) : Optional.of(new Span(gapBefore(next), next));
            if (found.isPresent()) {
                return inRange(found.get());
            }
        }
        return new Span(range.from(), range.from());
    }

    /** At least one entry, also if a section has just been added. */
    private long gapBefore(long end) {
        Map.Entry<Long, Section> earlier = sections.lowerEntry(end);
        return earlier == null ? 0 : Math.min(end - 1, earlier.getValue().end());
    }

    /** @return false if no section has this offset */
    private boolean lookUpAt(long offset) {
        if (known != null && offset >= known.first() && offset < known.end()) {
            return true;
        }
        Map.Entry<Long, Section> around = sections.floorEntry(offset);
        if (around == null || around.getValue().end() <= offset) {
            return false;
        }
        Turns.pass();
        known = around.getValue();
        hits = lookUp.apply(known);
        return true;
    }

    private Span inRange(Span span) {
        return new Span(inRange(span.from()), inRange(span.until()));
    }

    private long inRange(long offset) {
        return Math.max(range.from(), Math.min(range.until(), offset));
    }
}
