package io.replicatedlog.aging;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.storage.Note;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The time for which each entry is known to have been committed. It passes on the monotonic clock while this node runs, lasts across
 * restarts, and includes what other nodes have measured. The wall clock is never read, so an entry is always at least as old as this class
 * says.
 *
 * <p>Questions about ages throw a {@link StorageException} while the log is damaged. Thread-safe: guarded by its own monitor,
 * which is not held while the note is written.
 */
public final class MeasuredAges {

    /** The note is written after this many observations. A crash loses the time since. */
    private static final int NOTE_OBSERVATIONS = 60;

    private final Source source;
    private final Log log;
    private final Note note;
    private final List<Note> formerNotes;
    private final Clock clock;
    private final long startMs;

    /** As of {@link #atMs}; empty until the log has an id. */
    private Optional<AgesFile> known = Optional.empty();

    private long atMs;
    private long observations;

    /**
     * The log whose entries are measured.
     *
     * @param logId empty while it is unknown
     */
    public record Source(Log log, LongSupplier committed, Supplier<Optional<UUID>> logId) {}

    /** @param formerNotes are read until the note exists */
    public MeasuredAges(Source source, Note note, List<Note> formerNotes, Clock clock) {
        this.source = source;
        this.log = source.log();
        this.note = note;
        this.formerNotes = formerNotes;
        this.clock = clock;
        this.startMs = clock.nowMs();
    }

    /** Every entry below the result has reached this age. It may be below the start of the log. */
    public long olderThan(long ageMs) {
        return now().olderThan(ageMs);
    }

    /** Every present entry below the result will have reached this age after so much more time. It may be beyond the end. */
    public long olderThan(long ageMs, long laterMs) {
        return ageMs < laterMs ? Long.MAX_VALUE : olderThan(ageMs - laterMs);
    }

    /** The age that an entry has reached; 0 if it is unknown. */
    public long ageMs(long offset) {
        return now().ageMs(offset);
    }

    /** Starts to measure the entries that were committed since the last call. Call it regularly, on primaries and secondaries. */
    public void observe() {
        if (unlessDamaged(() -> Optional.of(noteCommitted())).orElse(false)) {
            store();
        }
    }

    /** @return whether the note is due */
    private synchronized boolean noteCommitted() {
        long committed = source.committed().getAsLong();
        Ages ages = now();
        set(ages.seen(Math.min(committed, log.end())));
        return ++observations % NOTE_OBSERVATIONS == 0;
    }

    /** Writes the note now. May wait for the disk. */
    public void store() {
        unlessDamaged(this::snapshot)
                .filter(file -> file.ages().end() > 0)
                .map(AgesFile::text)
                .ifPresent(note::store);
    }

    private synchronized Optional<AgesFile> snapshot() {
        now();
        return known;
    }

    /** The storage reports its own failures. */
    private static <T> Optional<T> unlessDamaged(Supplier<Optional<T>> work) {
        try {
            return work.get();
        } catch (StorageException e) {
            return Optional.empty();
        }
    }

    /** Empty while the log has no id. */
    public synchronized Optional<AgeReading> reading(UUID process) {
        return snapshot().map(file -> new AgeReading(file.logId(), file.ages(), process, atMs - startMs));
    }

    // --- between nodes

    /** The entries that have an age; empty if there are none. */
    Optional<LogPrefix> measured() {
        return unlessDamaged(this::snapshot)
                .filter(file -> file.ages().end() > 0)
                .map(file -> new LogPrefix(file.logId(), file.ages().end(), file.epoch()));
    }

    /** The ages of another node's entries; none unless this node has the same ones. */
    public synchronized Ages of(LogPrefix asked) {
        Ages ages = now();
        return has(asked) ? ages.below(asked.end()) : Ages.NONE;
    }

    /**
     * Adds what another node has measured for these entries.
     *
     * @return the ages without that
     */
    synchronized Ages learn(LogPrefix asked, Ages theirs) {
        Ages own = now();
        if (has(asked)) {
            set(own.merged(theirs.below(asked.end())));
        }
        return own;
    }

    private boolean has(LogPrefix prefix) {
        return known.filter(file -> file.logId().equals(prefix.logId())).isPresent()
                && hasEntry(prefix.end() - 1, prefix.epoch());
    }

    // --- following the log

    /** Brings {@link #known} to this instant, and to the log as it is now. */
    private synchronized Ages now() {
        Optional<UUID> logId = source.logId().get();
        if (!logId.equals(known.map(AgesFile::logId))) {
            known = logId.map(this::load);
            atMs = clock.nowMs();
        }
        long nowMs = clock.nowMs();
        Ages ages = known.map(this::ofPresentEntries).orElse(Ages.NONE).after(nowMs - atMs);
        set(ages);
        atMs = nowMs;
        return ages;
    }

    private AgesFile load(UUID logId) {
        Ages stored = note.load()
                .map(Stream::of)
                .orElseGet(() -> formerNotes.stream().flatMap(former -> former.load().stream()))
                .map(AgesFile::parse)
                .filter(file -> file.logId().equals(logId) || isRestored(file))
                .map(this::ofPresentEntries)
                .reduce(Ages.NONE, Ages::merged);
        return file(logId, stored);
    }

    /** A restore brings the ages along, and the log gets its new id only later. */
    private boolean isRestored(AgesFile file) {
        return hasEntry(file.ages().end() - 1, file.epoch());
    }

    private boolean hasEntry(long offset, long epoch) {
        return log.epochAt(offset).equals(OptionalLong.of(epoch));
    }

    /** A log that has lost its last entries gives their offsets to new ones, in a later epoch. */
    private Ages ofPresentEntries(AgesFile file) {
        long end = file.ages().end();
        return file.ages().below(log.epochBefore(end) == file.epoch() ? end : log.stepBack(end, file.epoch()));
    }

    private void set(Ages ages) {
        known = known.map(file -> file(file.logId(), ages));
    }

    private AgesFile file(UUID logId, Ages ages) {
        return new AgesFile(logId, log.epochBefore(ages.end()), ages);
    }
}
