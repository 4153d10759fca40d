package io.replicatedlog.retention;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Says how far the minimum age and the holds let the log be trimmed. No force overrides them. May wait for the disk. Thread-safe. */
public record TrimGuards(Log log, NamedStreams streams, MeasuredAges ages) {

    /** The first entry that a hold on these streams keeps. */
    record Held(String streams, long offset) {}

    /**
     * @param old the end of the wanted entries that have the minimum age
     * @param held among those
     */
    record Allowed(long old, Optional<Held> held) {

        /** The highest start of the log that is allowed. */
        long before() {
            return held.map(Held::offset).orElse(old);
        }
    }

    /** Fails while the index of streams cannot tell. */
    Allowed allowed(Policy policy, long wanted, long laterMs) {
        long old = policy.keep()
                .map(keep -> Math.min(wanted, Math.max(log.start(), ages.olderThan(keep.amount(), laterMs))))
                .orElse(wanted);
        return new Allowed(old, firstHeld(policy, old));
    }

    private Optional<Held> firstHeld(Policy policy, long before) {
        Optional<Held> first = Optional.empty();
        for (String hold : policy.streams().holds()) {
            OptionalLong found =
                    first(StreamPattern.of(hold), first.map(Held::offset).orElse(before));
            first = found.isPresent() ? Optional.of(new Held(hold, found.getAsLong())) : first;
        }
        return first;
    }

    /** Reads no entry, because there may be thousands of holds. */
    private long firstPossible(StreamPattern held, long before) {
        long start = log.start();
        if (start >= before) {
            return before;
        }
        return held.isPrefix()
                ? streams.firstWithPrefix(held.start(), start, before).from()
                : LongStream.of(streams.offsets(held.start(), start, before, 1))
                        .findAny()
                        .orElse(before);
    }

    private OptionalLong first(StreamPattern held, long before) {
        EntrySource source = held.isPrefix() ? streams.withPrefix(held.start()) : streams.named(held.start());
        for (long next = firstPossible(held, before); next < before; ) {
            EntrySource.Page page = source.page(next, 1, LogPages.PAGE_BYTES);
            OptionalLong found = page.entries().stream()
                    .filter(entry -> held.covers(entry.stream()) && entry.offset() < before)
                    .mapToLong(Entry::offset)
                    .findFirst();
            if (found.isPresent()) {
                return found;
            }
            if (page.next() <= next) {
                return OptionalLong.of(next); // the source does not reach further yet
            }
            next = page.next();
        }
        return OptionalLong.empty();
    }
}
