package io.replicatedlog.streams;

import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.search.TermQuery;
import io.replicatedlog.search.Terms;
import io.replicatedlog.summaries.Candidates;
import io.replicatedlog.summaries.Span;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Optional;

/**
 * Leads one page past the entries that cannot match. A page also says whether it leaves erased entries out, and those match no filter. So
 * until it has met one, their blocks are candidates too. Not thread-safe.
 */
final class Skips {

    private final NamedStreams streams;
    private final ShownRecords shown;
    private final Optional<StreamPattern> ours;
    private final Candidates matches;
    private final Candidates matchesAndErased;

    /** The erasures that the summaries may lack; none if the page examines all entries of its streams anyway. */
    private final Erasures unapplied;

    private boolean hasSkipped;

    /** Empty unless the page {@linkplain #useIndex uses the index}. */
    private Optional<PrefixOffsets> indexed = Optional.empty();

    /** @param ours empty for all entries */
    Skips(NamedStreams streams, Optional<StreamPattern> ours, EntryFilter filter, boolean showsErasures, Span range) {
        this.streams = streams;
        this.shown = streams.shown();
        this.ours = ours;
        String prefix = ours.map(StreamPattern::start).orElse("");
        TermQuery values = filter.terms();
        boolean isNamed = ours.filter(pattern -> !pattern.isPrefix()).isPresent(); // the index has its entries
        TermQuery query = isNamed ? values : Terms.ofPrefix(prefix).and(values);
        query = showsErasures ? query.or(Terms.ERASURES) : query;
        this.unapplied = values.isAny() ? new Erasures() : shown.unapplied(); // before any look-up
        this.matches = streams.summaries().candidates(query, range);
        this.matchesAndErased =
                values.isAny() ? matches : streams.summaries().candidates(query.or(Terms.ofErased(prefix)), range);
    }

    /** From now on, {@link #first} also skips the entries of other streams inside a block, unless the prefix has more streams. */
    void useIndex(String prefix, int mostStreams) {
        indexed = streams.offsetsWithPrefix(prefix, mostStreams);
    }

    /** As {@link Candidates#first}. */
    Span first(long from, boolean hasMetErased) {
        for (long next = from; ; ) {
            Span span = (hasMetErased ? matches : matchesAndErased).first(next);
            hasSkipped |= span.from() > next;
            if (span.isEmpty() || indexed.isEmpty()) {
                return span;
            }
            Span exact = indexed.get().first(span.from());
            if (exact.from() < span.until()) {
                return new Span(exact.from(), Math.min(exact.until(), span.until()));
            }
            next = exact.from();
        }
    }

    /** As {@link Candidates#last}. */
    Span last(long before, boolean hasMetErased) {
        Span span = (hasMetErased ? matches : matchesAndErased).last(before);
        hasSkipped |= span.until() < before;
        return span;
    }

    /** Returns whether a page of {@code [from, until)} that has met no erased entry has skipped one. */
    boolean hasSkippedErased(long from, long until) {
        return hasSkipped
                && unapplied.all().anyMatch(erasure -> hides(erasure, from, Math.min(until, erasure.before())));
    }

    private boolean hides(Erasure erasure, long from, long until) {
        StreamPattern selected = erasure.pattern();
        long first = Math.max(from, shown.log().start());
        try {
            if (erasure.isOfOneEntry()) {
                return hasErased("", Math.max(first, erasure.before() - 1), until);
            }
            if (first >= until
                    || ours.filter(pattern -> !mayShare(pattern, selected)).isPresent()) {
                return false;
            }
            StreamPattern both = ours.filter(selected::includes).orElse(selected);
            return both.isPrefix()
                    ? hasErased(both.start(), first, until)
                    : streams.hasEntries(both.start(), first, until);
        } catch (IndexBehindException | StorageException | TrimmedException e) {
            return true;
        }
    }

    /** Unlike an erasure, a read of a short prefix also has the streams of consumers. */
    private static boolean mayShare(StreamPattern read, StreamPattern erased) {
        return read.overlaps(erased) || read.matches(erased.start());
    }

    private boolean hasErased(String prefix, long from, long until) {
        Candidates candidates = streams.summaries().candidates(Terms.ofPrefix(prefix), new Span(from, until));
        for (Span span = candidates.first(from); !span.isEmpty(); ) {
            Records records = shown.page(span.from(), span.until(), ReadLevel.COMMITTED);
            for (long offset = records.first(); offset < records.end(); offset++) {
                if (records.isErasedAt(offset) && isOurs(records.streamAt(offset))) {
                    return true;
                }
            }
            span = candidates.first(records.isEmpty() ? until : records.end());
        }
        return false;
    }

    private boolean isOurs(String name) {
        return ours.isEmpty() || name != null && ours.get().matches(name);
    }
}
