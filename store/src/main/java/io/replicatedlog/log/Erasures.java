package io.replicatedlog.log;

import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Several erasures, which together decide about an entry in constant time. Thread-safe for one thread that adds and any number
 * that ask.
 */
public final class Erasures {

    /** By the name of a stream, the erasure that reaches furthest. */
    private final Map<String, Erasure> byName = new ConcurrentHashMap<>();

    /** The same by a prefix, without its asterisk. */
    private final Map<String, Erasure> byPrefix = new ConcurrentHashMap<>();

    private final Set<Integer> prefixLengths = new CopyOnWriteArraySet<>();
    private final Set<Long> offsets = ConcurrentHashMap.newKeySet();

    private final Predicate<String> isSpared;

    /** No entry at or after this offset is selected. */
    private volatile long before;

    public Erasures() {
        this(_ -> false);
    }

    private Erasures(Predicate<String> isSpared) {
        this.isSpared = isSpared;
    }

    /** A copy that selects no entry of some streams. */
    public Erasures sparing(Predicate<String> isStreamSpared) {
        Erasures copy = new Erasures(isStreamSpared);
        all().forEach(copy::add);
        return copy;
    }

    /** Adds the erasures that a log has in {@code [from, until)}. */
    public Erasures addFrom(Log log, long from, long until) {
        for (long offset : log.erasures(from, until)) {
            log.erasureAt(offset).ifPresent(this::add);
        }
        return this;
    }

    public void add(Erasure erasure) {
        if (erasure.isOfOneEntry()) {
            offsets.add(erasure.before() - 1);
        } else {
            StreamPattern pattern = erasure.pattern();
            (pattern.isPrefix() ? byPrefix : byName)
                    .merge(pattern.start(), erasure, BinaryOperator.maxBy(Comparator.comparingLong(Erasure::before)));
            if (pattern.isPrefix()) {
                prefixLengths.add(pattern.start().length());
            }
        }
        before = Math.max(before, erasure.before());
    }

    /** The erasures, without those that another one includes. */
    public Stream<Erasure> all() {
        return Stream.concat(
                Stream.concat(byName.values().stream(), byPrefix.values().stream()),
                offsets.stream().map(Erasure::ofEntry));
    }

    /** As {@link Erasure#selects}, for any of the erasures. */
    public boolean select(long offset, String stream) {
        return name(offset, stream) && !isSpared.test(stream);
    }

    private boolean name(long offset, String stream) {
        if (offsets.contains(offset) || selects(byName.get(stream), offset, stream)) {
            return true;
        }
        for (int length : prefixLengths) {
            if (length <= stream.length() && selects(byPrefix.get(stream.substring(0, length)), offset, stream)) {
                return true;
            }
        }
        return false;
    }

    private static boolean selects(Erasure erasure, long offset, String stream) {
        return erasure != null && erasure.selects(offset, stream);
    }

    public boolean isEmpty() {
        return before == 0;
    }

    /** Adds an erasure for each {@link FailedCopy} of a selected entry. Takes records in the order of the log. */
    public Erasures addCopies(Records records) {
        for (long offset = records.first(); offset < records.end() && !isEmpty(); offset++) {
            String stream = records.streamAt(offset);
            if (stream != null && stream.startsWith(StreamName.FAILED)) {
                FailedCopy.allOf(records.entryAt(offset)).stream()
                        .filter(copy -> select(copy.original(), copy.stream()))
                        .findAny()
                        .ifPresent(copy -> add(Erasure.ofEntry(copy.offset())));
            }
        }
        return this;
    }

    /** As {@link #apply}, for the records of a backup. It may have copies that the log had trimmed before their erasure. */
    public Records applyWithCopies(Records records) {
        return addCopies(records).apply(records);
    }

    /** The records with the selected messages erased; the same object if none of them changes. */
    public Records apply(Records records) {
        Records.Edit edit = null;
        for (long offset = records.first(); offset < Math.min(records.end(), before); offset++) {
            if (select(offset, Objects.requireNonNullElse(records.streamAt(offset), ""))
                    && records.kindAt(offset) == Entry.Kind.MESSAGE) {
                edit = edit == null ? records.new Edit() : edit;
                edit.replace(records.headerAt(offset).erased());
            }
        }
        return edit == null ? records : edit.finish();
    }
}
