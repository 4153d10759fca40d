package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonArray;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonNumber;
import jakarta.json.JsonValue;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of offsets, kept as half-open ranges. Not thread-safe. */
final class OffsetRanges {

    /** The end of each range by its start. No two ranges touch. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    static OffsetRanges between(long from, long end) {
        OffsetRanges set = new OffsetRanges();
        set.add(from, end);
        return set;
    }

    /** Reads the result of {@link #toJson}, and ignores anything else. */
    static OffsetRanges of(JsonValue json) {
        OffsetRanges set = new OffsetRanges();
        for (int i = 1; json instanceof JsonArray bounds && i < bounds.size(); i += 2) {
            if (bounds.get(i - 1) instanceof JsonNumber from && bounds.get(i) instanceof JsonNumber end) {
                set.add(from.longValue(), end.longValue());
            }
        }
        return set;
    }

    void add(long from, long end) {
        if (from < end) {
            long first = contains(from - 1) ? ranges.floorKey(from - 1) : from;
            long last = contains(end) ? ranges.floorEntry(end).getValue() : end;
            ranges.subMap(first, last).clear();
            ranges.put(first, last);
        }
    }

    void remove(long from, long end) {
        if (from < end) {
            if (contains(end)) {
                ranges.put(end, ranges.floorEntry(end).getValue());
            }
            if (contains(from - 1)) {
                ranges.put(ranges.floorKey(from - 1), from);
            }
            ranges.subMap(from, end).clear();
        }
    }

    void addAll(OffsetRanges other) {
        other.ranges.forEach(this::add);
    }

    void removeAll(OffsetRanges other) {
        other.ranges.forEach(this::remove);
    }

    boolean contains(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    boolean intersects(OffsetRanges other) {
        return ranges.keySet().stream().anyMatch(other::contains)
                || other.ranges.keySet().stream().anyMatch(this::contains);
    }

    /** Returns the lowest offset, or {@link Long#MAX_VALUE} for an empty set. */
    long first() {
        return ranges.isEmpty() ? Long.MAX_VALUE : ranges.firstKey();
    }

    /** Returns the offset after the highest one, or 0 for an empty set. */
    long end() {
        return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
    }

    /** Returns the lowest offset from this one on that the set lacks. */
    long firstOutside(long offset) {
        return contains(offset) ? ranges.floorEntry(offset).getValue() : offset;
    }

    OffsetRanges below(long end) {
        OffsetRanges part = new OffsetRanges();
        part.addAll(this);
        part.remove(end, Long.MAX_VALUE);
        return part;
    }

    OffsetRanges longest(int count) {
        OffsetRanges kept = new OffsetRanges();
        ranges.entrySet().stream()
                .sorted(Comparator.comparingLong(range -> range.getKey() - range.getValue()))
                .limit(count)
                .forEach(range -> kept.add(range.getKey(), range.getValue()));
        return kept;
    }

    JsonArrayBuilder toJson() {
        JsonArrayBuilder bounds = ClientJson.newArray();
        ranges.forEach((from, end) -> bounds.add(from).add(end));
        return bounds;
    }
}
