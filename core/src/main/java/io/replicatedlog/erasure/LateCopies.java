package io.replicatedlog.erasure;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.FailedCopy;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.logging.Logger;

/**
 * Erases the copies that an erasure has missed: a consumer may read an entry before its erasure, and set it aside afterwards. A new
 * primary checks all records once. Thread-safe; one thread at a time does the work.
 */
final class LateCopies {

    private static final Logger LOG = Logger.getLogger(LateCopies.class.getName());

    private final ShownRecords shown;
    private final Log log;
    private final PrimaryLog primary;
    private final FailedCopies copies;
    private final Function<NavigableSet<Long>, CompletionStage<?>> erase;

    /** The records below this offset are checked. */
    private final AtomicLong checked = new AtomicLong();

    /** Set from the start of a check until its erasures are committed. Guards the fields below. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private Optional<Epoch> checkedIn = Optional.empty();
    private boolean hasErasures;

    LateCopies(
            ShownRecords shown,
            PrimaryLog primary,
            FailedCopies copies,
            Function<NavigableSet<Long>, CompletionStage<?>> erase) {
        this.shown = shown;
        this.log = shown.log();
        this.primary = primary;
        this.copies = copies;
        this.erase = erase;
    }

    /** Asks for another check of the records from an offset on. */
    void checkAgain(long from) {
        checked.accumulateAndGet(from, Math::min);
    }

    void run() {
        if (!primary.isEstablished() || !isBusy.compareAndSet(false, true)) {
            return;
        }
        if (!checkedIn.equals(primary.currentEpoch())) {
            checkedIn = primary.currentEpoch();
            checked.set(0);
        }
        long end = shown.readers().end(ReadLevel.COMMITTED);
        long from = checked.getAndSet(end);
        hasErasures = hasErasures || from < end && log.erasures(0, end).length > 0;
        try {
            if (hasErasures && from < end) {
                erase.apply(copies.find(from, new OfErased(end)))
                        .whenComplete(checked((done, failure) -> finish(failure == null ? end : from)));
            } else {
                finish(end);
            }
        } catch (ReplicatedLogException e) {
            LOG.log(FINE, "Cannot look for copies of erased entries now", e);
            finish(from);
        }
    }

    private void finish(long checkedEnd) {
        checkAgain(checkedEnd);
        isBusy.set(false);
    }

    /** Tests whether the entry of a record is erased. For a trimmed entry, only the erasures in the log can tell. */
    private final class OfErased implements Predicate<FailedCopy> {
        private final long end;
        private Erasures all;

        OfErased(long end) {
            this.end = end;
        }

        @Override
        public boolean test(FailedCopy copy) {
            if (copy.original() < log.start()) {
                all = all == null ? new Erasures().addFrom(log, 0, end) : all;
                return all.select(copy.original(), copy.stream());
            }
            Records original = shown.one(copy.original(), ReadLevel.COMMITTED);
            return !original.isEmpty()
                    && original.kindAt(copy.original()) == Entry.Kind.ERASED
                    && copy.stream().equals(original.streamAt(copy.original()));
        }
    }
}
