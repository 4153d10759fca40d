package io.replicatedlog.erasure;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.streams.IndexBehindException;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.PatternMap;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Finds the entries that an erasure selects, through the index of streams where that is quicker than reading the log. */
record Selections(Log log, NamedStreams streams) {

    /** For a prefix with more streams, the summaries of the log are asked instead. */
    private static final int FEW_STREAMS = 100;

    private static final int PAGE_ENTRIES = 100;

    private static final int COUNTED_AT_ONCE = 1_000;

    /** A part of the log in which an erasure may select messages. The empty prefix includes entries without a stream. */
    record Place(StreamPattern streams, long from, long before) {}

    /** @param doneUntil the erasures below this offset have left no message of theirs */
    List<Place> places(Erasure erasure, long doneUntil) {
        if (erasure.isOfOneEntry()) {
            return List.of(new Place(StreamPattern.ofPrefix(""), erasure.before() - 1, erasure.before()));
        }
        if (!erasure.pattern().isPrefix()) {
            return List.of(new Place(erasure.pattern(), 0, erasure.before()));
        }
        List<StreamSummary> few = fewStreams(erasure.pattern().start()).orElse(null);
        return few == null
                ? List.of(new Place(erasure.pattern(), erasedBefore(erasure.streams(), doneUntil), erasure.before()))
                : few.stream()
                        .map(stream -> new Place(StreamPattern.ofName(stream.name()), stream.first(), erasure.before()))
                        .toList();
    }

    /** Empty if there are many, or the index cannot tell. */
    private Optional<List<StreamSummary>> fewStreams(String prefix) {
        try {
            return Optional.of(streams.list(prefix, "", FEW_STREAMS + 1)).filter(all -> all.size() <= FEW_STREAMS);
        } catch (IndexBehindException | StorageException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the log certainly has no stream that the erasure names. */
    boolean lacksStreams(Erasure erasure) {
        try {
            return streams.list(erasure.pattern().start(), "", 1).stream()
                    .noneMatch(first -> erasure.pattern().matches(first.name()));
        } catch (IndexBehindException | StorageException e) {
            return false;
        }
    }

    /** How far the last erasure of the same prefix reached. So expiry does not read the whole log each time. */
    private long erasedBefore(String prefix, long until) {
        long[] offsets = log.erasures(0, until);
        for (int i = offsets.length - 1; i >= 0; i--) {
            Optional<Erasure> same = log.erasureAt(offsets[i])
                    .filter(earlier -> earlier.streams().equals(prefix));
            if (same.isPresent()) {
                return same.get().before();
            }
        }
        return 0;
    }

    /** Returns whether a place may have entries in {@code [from, until)}. */
    boolean overlaps(Place place, long from, long until) {
        long first = Math.max(from, place.from());
        long end = Math.min(until, place.before());
        try {
            String start = place.streams().start();
            return first < end
                    && (place.streams().isPrefix()
                            ? !streams.firstWithPrefix(start, first, end).isEmpty()
                            : streams.hasEntries(start, first, end));
        } catch (IndexBehindException | StorageException e) {
            return true;
        }
    }

    /**
     * Returns whether an erasure of streams selects a committed message that readers still see.
     *
     * @param from no such message is below this offset
     */
    boolean hasMessage(Erasure erasure, long from) {
        long committed = streams.named(Erasure.STREAM).end();
        return places(erasure, committed).stream().anyMatch(place -> {
            EntrySource source = place.streams().isPrefix()
                    ? streams.withPrefix(place.streams().start())
                    : streams.named(place.streams().start());
            return hasMessage(source, erasure, Math.max(from, place.from()));
        });
    }

    private boolean hasMessage(EntrySource source, Erasure erasure, long from) {
        for (long next = Math.max(from, log.start()); next < erasure.before(); ) {
            EntrySource.Page page = source.page(next, PAGE_ENTRIES, LogPages.PAGE_BYTES);
            if (page.entries().stream()
                    .anyMatch(entry ->
                            entry.kind() == Entry.Kind.MESSAGE && erasure.selects(entry.offset(), entry.stream()))) {
                return true;
            }
            next = page.next() > next ? page.next() : erasure.before();
        }
        return false;
    }

    /** @param isComplete false if there may be more */
    record Count(long messages, long streams, boolean isComplete) {}

    /** Counts the messages that an erasure of streams selects. */
    Count count(Erasure erasure, Clock clock, long limitMs) {
        return count(List.of(erasure.pattern()), _ -> erasure.before(), clock, limitMs);
    }

    /**
     * Counts the messages of some streams, each below an offset of its own. Reads the index and the earlier erasures, but no message.
     *
     * @param before by the name of a stream
     */
    Count count(List<StreamPattern> patterns, ToLongFunction<String> before, Clock clock, long limitMs) {
        long untilMs = clock.nowMs() + limitMs;
        PatternMap<StreamPattern> counted = new PatternMap<>();
        Erasures earlier = patterns.isEmpty()
                ? new Erasures()
                : new Erasures().addFrom(log, 0, streams.named(Erasure.STREAM).end());
        long messages = 0;
        long names = 0;
        for (StreamPattern pattern : patterns) {
            List<StreamSummary> some = streams.list(pattern.start(), "", pattern.isPrefix() ? COUNTED_AT_ONCE : 1);
            while (!some.isEmpty()) {
                for (StreamSummary stream : some) {
                    boolean isNew = pattern.covers(stream.name())
                            && counted.around(StreamPattern.ofName(stream.name()))
                                    .isEmpty();
                    Count own = count(
                            stream,
                            isNew ? before.applyAsLong(stream.name()) : 0,
                            earlier,
                            () -> clock.nowMs() > untilMs);
                    messages += own.messages();
                    names += own.streams();
                    if (!own.isComplete()) {
                        return new Count(messages, names, false);
                    }
                }
                some = some.size() < COUNTED_AT_ONCE
                        ? List.of()
                        : streams.list(pattern.start(), some.getLast().name(), COUNTED_AT_ONCE);
            }
            counted.put(pattern, pattern);
        }
        return new Count(messages, names, true);
    }

    private Count count(StreamSummary stream, long before, Erasures earlier, BooleanSupplier isLate) {
        long messages = 0;
        long[] offsets = {stream.first() - 1};
        while (offsets.length > 0) {
            if (isLate.getAsBoolean()) {
                return new Count(messages, Long.signum(messages), false);
            }
            offsets = stream.first() < before
                    ? streams.offsets(stream.name(), offsets[offsets.length - 1] + 1, before, COUNTED_AT_ONCE)
                    : new long[0];
            messages += LongStream.of(offsets)
                    .filter(offset -> !earlier.select(offset, stream.name()) && !isListed(offset, stream.name()))
                    .count();
        }
        return new Count(messages, Long.signum(messages), true);
    }

    private boolean isListed(long offset, String stream) {
        return (Erasure.STREAM.equals(stream) || StreamName.RULES.equals(stream))
                && log.erasures(offset, offset + 1).length > 0;
    }
}
