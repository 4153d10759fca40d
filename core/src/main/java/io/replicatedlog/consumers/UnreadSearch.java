package io.replicatedlog.consumers;

import io.replicatedlog.consumers.ConsumerState.Unread;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.streams.SelectedErasures;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Finds and counts the unread entries behind one position, step by step. The index answers for a few streams; a prefix of many
 * needs a search through the log. Not thread-safe.
 */
final class UnreadSearch {

    /** The end of a count. */
    static final int MAX_COUNTED = 10_000;

    private static final int FEW_STREAMS = 100;

    private final ConsumerLog log;
    private final ConsumerName name;
    private final StreamPattern selected;
    private final long from;
    private final Set<Long> aside;

    /** Empty unless the consumer receives erasures. */
    private final Optional<SelectedErasures> erasures;

    /** The entries below this offset are examined. */
    private long next;

    /** The consumer has no unhandled entry below this offset, not even a trimmed one. */
    private long handledEnd;

    private long count;
    private Optional<Entry> oldest = Optional.empty();
    private boolean hasMetTrim;
    private boolean hasManyStreams;

    UnreadSearch(ConsumerLog log, ConsumerName name, ConsumerPosition position) {
        this.log = log;
        this.name = name;
        this.selected = position.pattern();
        this.from = position.next();
        this.aside = position.aside();
        this.erasures = Optional.of(new SelectedErasures(selected, log.shown())).filter(any -> position.hasErasures());
        this.next = from;
        this.handledEnd = from;
    }

    /** Returns whether a search behind another position would find the same entries. */
    boolean serves(ConsumerPosition position) {
        return position.next() == from
                && position.pattern().equals(selected)
                && position.hasErasures() == erasures.isPresent()
                && position.aside().equals(aside);
    }

    /** Continues until it has found enough entries, or has reached an offset. One stream always gets a step. */
    Unread proceed(long until, int enough, BooleanSupplier hasTime) {
        if (oldest.filter(entry -> entry.offset() < log.start()).isPresent()) {
            forgetFound();
        }
        for (boolean isCheap = count == 0 && !selected.isPrefix();
                count < enough && next < until && (isCheap || hasTime.getAsBoolean());
                isCheap = false) {
            passTrim();
            step(until, (int) Math.min(LogPages.PAGE_ENTRIES, enough - count));
            handledEnd = hasMetTrim ? handledEnd : firstPossible();
        }
        return new Unread(oldest, count, next >= until);
    }

    /** Call it after an erasure, which may have taken some of the entries. */
    void forgetFound() {
        next = firstPossible();
        oldest = Optional.empty();
        count = 0;
    }

    /** The consumer has no unread entry below this offset that the log still has. */
    long firstPossible() {
        return oldest.map(Entry::offset).orElse(next);
    }

    long handledEnd() {
        return handledEnd;
    }

    boolean hasMetTrim() {
        return hasMetTrim;
    }

    private void passTrim() {
        long start = log.start();
        if (next < start) {
            hasMetTrim |= selected.isPrefix()
                    || next == 0
                    || log.hasTrimmed(selected.start(), next)
                    || erasures.isPresent() && log.hasTrimmed(Erasure.STREAM, next);
            next = start;
        }
    }

    private void step(long until, int most) {
        long start = log.start();
        Optional<List<String>> streams =
                selected.isPrefix() ? fewStreams(until) : Optional.of(List.of(selected.start()));
        if (streams.isEmpty()) {
            scanPage(until);
            return;
        }
        List<ConsumerLog.Slice> slices = streams.get().stream()
                .filter(stream -> name.reads(selected, stream))
                .map(stream -> log.slice(stream, next, until, most))
                .toList();
        if (log.start() == start) { // otherwise the slices may lack entries
            long end = slices.stream().mapToLong(ConsumerLog.Slice::end).min().orElse(until);
            LongStream.concat(
                            slices.stream().flatMapToLong(slice -> LongStream.of(slice.offsets())),
                            LongStream.of(log.shown().log().erasures(next, Math.max(next, end)))
                                    .filter(this::isReceivedErasure))
                    .filter(offset -> offset < end)
                    .distinct()
                    .sorted()
                    .forEach(this::add);
            next = Math.max(next, end);
        }
    }

    /** The streams of the prefix that have new entries; empty if a search through the log is quicker. */
    private Optional<List<String>> fewStreams(long until) {
        if (hasManyStreams || until - next <= FEW_STREAMS) {
            return Optional.empty();
        }
        List<StreamSummary> all = log.streams().list(selected.start(), "", FEW_STREAMS + 1);
        hasManyStreams = all.size() > FEW_STREAMS;
        return hasManyStreams
                ? Optional.empty()
                : Optional.of(all.stream()
                        .filter(stream -> stream.last() >= next)
                        .map(StreamSummary::name)
                        .toList());
    }

    private void scanPage(long until) {
        long[] received = erasures.isEmpty() ? new long[0] : log.shown().log().erasures(next, until);
        long first = log.streams()
                .firstWithPrefix(selected.start(), next, received.length == 0 ? until : received[0])
                .from();
        Records page;
        try {
            LogPages.requireKept(log.shown().log(), next);
            page = log.shown().page(first, until, ReadLevel.COMMITTED);
        } catch (TrimmedException e) {
            return; // the next step passes the trim
        }
        for (long offset = first; offset < page.end(); offset++) {
            String stream = page.streamAt(offset);
            if (stream != null && name.reads(selected, stream) && page.kindAt(offset) != Entry.Kind.ERASED
                    || page.kindAt(offset) == Entry.Kind.ERASURE && isReceivedErasure(offset)) {
                add(offset);
            }
        }
        next = Math.max(next, page.isEmpty() ? until : page.end());
    }

    private boolean isReceivedErasure(long offset) {
        return erasures.flatMap(all -> all.at(offset)).isPresent();
    }

    private void add(long offset) {
        if (!aside.contains(offset)) {
            count++;
            oldest = oldest.or(() -> log.header(offset));
            hasMetTrim |= oldest.isEmpty();
        }
    }
}
