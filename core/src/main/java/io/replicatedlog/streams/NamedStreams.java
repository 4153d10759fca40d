package io.replicatedlog.streams;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.search.Terms;
import io.replicatedlog.summaries.Span;
import io.replicatedlog.summaries.Summaries;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Progress;
import io.replicatedlog.time.RetryPause;
import io.replicatedlog.time.WakeableTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The streams of this node's log: entries that carry the same name, in the order of the log. Only committed entries count.
 *
 * <p>Keeps their index up to date with two tasks: one extends the index, the other saves and sweeps it. Thread-safe.
 */
public final class NamedStreams {

    private static final Logger LOG = Logger.getLogger(NamedStreams.class.getName());

    /** Appends to streams wait for the index if it lacks more entries, so that it keeps up with them. */
    private static final int FEW_ENTRIES = 100_000;

    /** Building the index is logged from its start if it lacks more entries. */
    private static final int MANY_ENTRIES = 250_000;

    /** The time for which appends without a condition wait for an index that is being built. */
    private static final long PATIENCE_MS = 2_000;

    private static final long MAX_WARNING_PAUSE_MS = 30 * 60_000;

    private final Source source;
    private final Log log;
    private final SortedStore store;
    private final StreamIndex index;
    private final IndexSweeps sweeps;
    private final Summaries summaries;
    private final long maxLagEntries;
    private final Clock clock;
    private final Progress building = new Progress("entries", 0);
    private final WakeableTask extending;
    private final WakeableTask upkeep;

    /** One object, by which waiting readers share their check. */
    private final Runnable extendIndex;

    /** The start of the running task that extends the index; the highest number if none runs. */
    private volatile long extendingSinceMs = Long.MAX_VALUE;

    private volatile boolean isClosed;

    /** Spaces out the warnings about failed tasks. */
    private final RetryPause warnings;

    /**
     * The log whose streams these are.
     *
     * @param shown has the log, and the place where readers wait
     * @param logId empty while it is unknown
     * @param recordsNamePrevious whether new records name the previous entry of their stream. Until then the index is not
     *     swept: only it can tell that a stream is new
     */
    public record Source(ShownRecords shown, Supplier<Optional<UUID>> logId, BooleanSupplier recordsNamePrevious) {

        long committedEnd() {
            return shown.readers().end(ReadLevel.COMMITTED);
        }
    }

    /** @param executor may wait for the disk */
    public NamedStreams(Source source, SortedStore store, IndexLimits limits, Clock clock, Executor executor) {
        this.source = source;
        this.log = source.shown().log();
        this.store = store;
        this.clock = clock;
        this.warnings = new RetryPause(clock, 0, MAX_WARNING_PAUSE_MS);
        WaitingReaders readers = source.shown().readers();
        this.index = new StreamIndex(
                log,
                source::committedEnd,
                source.logId(),
                store,
                limits,
                clock,
                (name, offset) -> readers.reached(name, offset + 1));
        this.sweeps = new IndexSweeps(log, index, store, limits, clock);
        this.summaries = new Summaries(log, source.logId());
        this.maxLagEntries = limits.maxLagEntries();
        this.extending = new WakeableTask(executor, () -> {
            extendingSinceMs = clock.nowMs();
            attempt(this::extend);
            extendingSinceMs = Long.MAX_VALUE;
        });
        this.upkeep = new WakeableTask(executor, () -> attempt(this::saveAndSweep));
        this.extendIndex = extending::wake;
    }

    /** Starts both tasks. Call it regularly, so that little is left to read when a request needs the index. */
    public void follow() {
        extending.wake();
        upkeep.wake();
    }

    private void extend() {
        long wanted = source.committedEnd();
        boolean isLong = false;
        while (!isClosed && index.extend(wanted)) {
            if (!isLong && wanted - index.announced() > MANY_ENTRIES) {
                isLong = true;
                LOG.info("Building the index of streams: " + (wanted - index.announced()) + " entries left");
            }
            if (building.update(clock.nowMs(), wanted - index.announced())) {
                isLong = true;
                LOG.info("Building the index of streams: " + building.describe());
            }
        }
        building.update(clock.nowMs(), 0);
        if (isLong && !isClosed) {
            LOG.info("The index of streams is built up to offset " + wanted + ": " + count() + " streams");
        }
    }

    private void saveAndSweep() {
        index.save();
        if (source.recordsNamePrevious().getAsBoolean()) {
            sweeps.run();
        }
    }

    /** Runs a step that a later call repeats if it fails. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (IndexBehindException e) {
            LOG.log(FINE, "The index of streams is behind", e);
        } catch (StorageException | DamagedStoreException e) {
            boolean isLogged = !isClosed && warnings.tryAttempt();
            LOG.log(isLogged ? WARNING : FINE, () -> "The index of streams is not up to date: " + e.getMessage());
        }
    }

    /**
     * Brings the index up to date, if that takes a moment only, and makes it durable. Call it before entries are trimmed:
     * otherwise a reader of a quiet stream could not be told later that it has missed nothing.
     */
    public void beforeTrim() {
        if (source.committedEnd() - index.announced() <= FEW_ENTRIES) {
            attempt(index::catchUp);
        }
        attempt(index::force);
    }

    /** Drops the index at once if the log has lost committed entries that it has. May wait for the disk. */
    public void afterRewind() {
        index.extend(0);
    }

    /** One stream, to read or follow it. An unknown stream is empty. */
    public EntrySource named(String name) {
        return named(name, EntryFilter.NONE);
    }

    public EntrySource named(String name, EntryFilter filter) {
        return new NamedStream(name, this, log, source.shown(), index, extendIndex, false, filter);
    }

    /** All streams whose names start with a prefix, to read or follow them. */
    public EntrySource withPrefix(String prefix) {
        return withPrefix(prefix, EntryFilter.NONE);
    }

    public EntrySource withPrefix(String prefix, EntryFilter filter) {
        return new ScannedLog(Optional.of(prefix), filter, this, false, false);
    }

    /** The committed entries of the whole log that match a filter. */
    public EntrySource matching(EntryFilter filter) {
        return new ScannedLog(Optional.empty(), filter, this, false, false).withErased();
    }

    /** What lets prefixes and filters skip parts of the log. */
    public Summaries summaries() {
        return summaries;
    }

    ShownRecords shown() {
        return source.shown();
    }

    /** As {@link PrefixOffsets#of}. */
    Optional<PrefixOffsets> offsetsWithPrefix(String prefix, int mostStreams) {
        return PrefixOffsets.of(index, prefix, mostStreams);
    }

    /** The first part of {@code [from, until)} that may have kept entries with a prefix; empty and at the end if there is none. */
    public Span firstWithPrefix(String prefix, long from, long until) {
        return summaries
                .candidates(Terms.ofPrefix(prefix), new Span(from, until))
                .first(from);
    }

    /** Lists streams with entries, in the order of their names, after the name {@code after}. */
    public List<StreamSummary> list(String prefix, String after, int most) {
        long end = index.catchUp();
        return index.ask(end, runs -> runs.list(prefix, after, most, log.start(), end));
    }

    /** Returns whether a stream has a committed entry in {@code [from, until)}, erased or not. */
    public boolean hasEntries(String name, long from, long until) {
        return index.ask(index.catchUp(), runs -> runs.between(name, from, until, 1)).length > 0;
    }

    /** The first offsets of a stream's committed entries in {@code [from, until)}, erased or not. */
    public long[] offsets(String name, long from, long until, int most) {
        long end = index.catchUp();
        return index.ask(end, runs -> runs.between(name, Math.max(from, log.start()), Math.min(until, end), most));
    }

    /** Counts a stream's committed entries from an offset on, erased or not, up to a limit. */
    public int countEntries(String name, long from, int most) {
        return offsets(name, from, Long.MAX_VALUE, most).length;
    }

    /** Closes the store. The next start reads the entries that were not saved from the log. */
    public void close() {
        isClosed = true;
        store.close();
    }

    // --- for the primary

    /**
     * Looks up the last entry of streams; may wait for the disk.
     *
     * @param needed the result is of use only if it reaches this offset
     * @param isRequired whether the caller can do nothing without the result, and waits longer
     * @return {@link LastOffsets#UNKNOWN} while the index is being built, or cannot be read
     */
    public LastOffsets lookUp(Set<String> names, long needed, boolean isRequired) {
        try {
            if (knownEnd() < Math.max(needed, source.committedEnd() - FEW_ENTRIES)) {
                long sinceMs = Math.min(clock.nowMs(), extendingSinceMs);
                index.catchUp(() -> !isRequired && knownEnd() < needed && clock.nowMs() - sinceMs > PATIENCE_MS);
            }
            return index.ask(
                    0,
                    runs -> index.state()
                            .map(state -> lookUp(names, runs, state))
                            .orElse(LastOffsets.UNKNOWN));
        } catch (IndexBehindException | StorageException e) {
            LOG.log(FINE, "The last entries of streams are unknown", e);
            return LastOffsets.UNKNOWN;
        }
    }

    private static LastOffsets lookUp(Set<String> names, StreamRuns runs, IndexState state) {
        Map<String, Long> found = new HashMap<>();
        for (String name : names) {
            long last = runs.last(name);
            if (last >= 0) {
                found.put(name, last);
            }
        }
        return new LastOffsets(state.end(), state.streams(), found);
    }

    /** The index has all committed entries below this offset; -1 while it is not of this log. Does not wait. */
    public long knownEnd() {
        return index.state().map(IndexState::end).orElse(-1L);
    }

    /** Forgets the streams whose entries are all trimmed, without delay; may wait for the disk. */
    public synchronized void forgetTrimmed() {
        long start = log.start();
        if (index.state().filter(state -> state.sweptTo() < start).isPresent()) {
            attempt(() -> index.sweep(start));
        }
    }

    /** Returns whether the index cannot be saved or read, or waits to be built again. Does not wait. */
    public boolean isIndexFailing() {
        return index.isFailing();
    }

    /**
     * Returns whether a working index lacks too many entries to answer reads. Uncommitted entries count too, because a node that has just
     * started may not know yet that they are committed. Does not wait.
     */
    public boolean isIndexBuilding() {
        return !index.isFailing() && log.durable() - Math.max(index.announced(), log.start()) > maxLagEntries;
    }

    /** The number of names in the index. Until a sweep, it includes streams whose entries are all trimmed. */
    public long count() {
        return index.state().map(IndexState::streams).orElse(0L);
    }
}
