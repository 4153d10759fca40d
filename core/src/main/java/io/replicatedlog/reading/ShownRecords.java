package io.replicatedlog.reading;

import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Erasure;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads the records that clients may see. An erased message stays in the files for some minutes, so this class hides it: a
 * read applies every erasure that its level shows. The heap holds only the erasures that the files still lack.
 *
 * <p>Thread-safe. The monitor is held while new erasures are read.
 */
public final class ShownRecords {

    private static final int SOME_BYTES = 64 * 1024;

    private final Log log;
    private final WaitingReaders readers;
    private final Runnable storeCommitted;

    private volatile Unapplied unapplied = new Unapplied(-1, 0, 0, new Erasures());

    /**
     * The committed erasures in {@code [from, until)}. The files have applied those below.
     *
     * @param erasures grows, and is shared with the next value
     */
    private record Unapplied(long incarnation, long from, long until, Erasures erasures) {}

    /** @param storeCommitted makes the committed offset durable; may fail silently */
    public ShownRecords(Log log, WaitingReaders readers, Runnable storeCommitted) {
        this.log = log;
        this.readers = readers;
        this.storeCommitted = storeCommitted;
    }

    public Log log() {
        return log;
    }

    public WaitingReaders readers() {
        return readers;
    }

    /** The next page below {@code end}, as {@link LogPages#next}. */
    public Records page(long from, long end, ReadLevel level) {
        return read(level, () -> LogPages.next(log, from, end));
    }

    /** One record; none at or after the end of the log. */
    public Records one(long offset, ReadLevel level) {
        return read(level, () -> log.read(offset, 1, 1));
    }

    /** Up to this many records, and fewer if they are large; none at or after the end of the log. */
    public Records some(long offset, int most, ReadLevel level) {
        return read(level, () -> log.read(offset, most, SOME_BYTES));
    }

    /** The committed erasures that may select entries from an offset on. */
    public Stream<Erasure> erasuresOf(long from) {
        return LongStream.of(log.erasures(from, readers.end(ReadLevel.COMMITTED)))
                .mapToObj(offset -> log.erasureAt(offset))
                .flatMap(Optional::stream)
                .filter(erasure -> erasure.before() > from);
    }

    /** The committed erasures that the files may still lack. */
    public Erasures unapplied() {
        return committed().erasures();
    }

    private Records read(ReadLevel level, Supplier<Records> stored) {
        Turns.pass();
        while (true) {
            // The erasures come first: once a rewrite has ended they are dropped, and only later reads see the new
            // files.
            Unapplied committed = committed();
            Erasures uncommitted =
                    level == ReadLevel.LOCAL ? new Erasures().addFrom(log, committed.until(), log.durable()) : null;
            Records records = committed.erasures().apply(stored.get());
            if (log.incarnation() == committed.incarnation()) { // otherwise a repair may have brought messages back
                return uncommitted == null ? records : uncommitted.apply(records);
            }
        }
    }

    private Unapplied committed() {
        Unapplied known = unapplied;
        long end = readers.end(ReadLevel.COMMITTED);
        return isValid(known) && known.until() >= end ? known : extended();
    }

    private boolean isValid(Unapplied known) {
        return known.incarnation() == log.incarnation() && known.from() == log.erasedUntil();
    }

    private synchronized Unapplied extended() {
        Unapplied known = unapplied;
        if (!isValid(known)) {
            long incarnation = log.incarnation();
            long from = log.erasedUntil();
            known = new Unapplied(incarnation, from, from, new Erasures());
        }
        long end = Math.max(known.until(), readers.end(ReadLevel.COMMITTED));
        if (log.erasures(known.until(), end).length > 0) {
            storeCommitted.run(); // or a restart would show the messages again, until the primary calls
            known.erasures().addFrom(log, known.until(), end);
        }
        unapplied = new Unapplied(known.incarnation(), known.from(), end, known.erasures());
        return unapplied;
    }
}
