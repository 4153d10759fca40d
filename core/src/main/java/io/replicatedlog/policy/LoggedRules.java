package io.replicatedlog.policy;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.RulesMark;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RulesFile;
import io.replicatedlog.storage.Note;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads the rules from this node's log, on primaries and secondaries. The log lists their entries without an index, so they are known
 * from the start, and before they are committed.
 *
 * <p>Thread-safe without a lock: each state describes a part of the log, and is checked against the log before it is used.
 */
public final class LoggedRules {

    private static final Logger LOG = Logger.getLogger(LoggedRules.class.getName());

    /** The log lists erasures among the changes, and a start would read them all. So a note is written after this many. */
    private static final int NOTE_ENTRIES = 1_000;

    private final Source source;
    private final Log log;
    private final Note note;

    /** Set while a thread reads for {@link #revokes}. The others do not wait for the disk too. */
    private final AtomicBoolean isReading = new AtomicBoolean();

    /** The offsets of the committed changes that the log's erasing has not passed yet. */
    private final NavigableSet<Long> recent = new ConcurrentSkipListSet<>();

    private volatile State state;
    private volatile Revoked revoked;

    /**
     * The log, and the rules of this node's own.
     *
     * @param logId empty while it is unknown
     * @param revoked the same object until the file of revoked tokens changes
     */
    public record Source(
            Log log,
            LongSupplier committed,
            Supplier<Optional<UUID>> logId,
            List<Rule> settings,
            Supplier<List<Rule>> revoked) {}

    /**
     * What a primary checks a deletion or a change against. An erasure follows the newest rules in the log, so they decide about it. A
     * trim is no entry, and needs the consent of both.
     */
    public record Seen(RulesMark mark, Policy committed, Policy newest) {

        public boolean isCommitted() {
            return committed.book() == newest.book();
        }

        public Stream<Policy> both() {
            return isCommitted() ? Stream.of(newest) : Stream.of(newest, committed);
        }
    }

    /**
     * @param end of the committed entries that were read
     * @param unnoted the listed entries among them that the note lacks
     * @param last the last listed entry behind the end; -1 for none
     */
    private record State(
            long incarnation, long end, int unnoted, Policy committed, long last, long lastEpoch, Policy newest) {}

    private record Revoked(List<Rule> rules, Policy.Settings all) {}

    public LoggedRules(Source source, Note note) {
        this.source = source;
        this.log = source.log();
        this.note = note;
        this.revoked = new Revoked(List.of(), Policy.Settings.of(source.settings()));
        Policy none = new Policy(RuleBook.EMPTY, revoked.all());
        this.state = new State(-1, 0, 0, none, -1, 0, none);
    }

    /**
     * The rules below a mark of the primary. May wait for the disk.
     *
     * @throws StorageException if they cannot be read
     */
    public Seen at(RulesMark mark) {
        State read = read();
        return new Seen(mark, read.committed(), read.newest());
    }

    /** The rules with the uncommitted changes; the last known ones while the storage fails. May wait for the disk. */
    public Policy newest() {
        return readOrLast().newest();
    }

    /** The committed rules as they were last read. Does not wait. */
    public Policy known() {
        return state.committed();
    }

    /** As {@link #known}, but waits for the disk if the rules have changed, unless another thread does so. */
    public Policy committed() {
        return readAlone().committed();
    }

    /**
     * Returns whether the log revokes a token by its name or its id. An uncommitted entry counts too, because a node that has just
     * started may not know what is committed. Waits as {@link #committed} does.
     */
    public boolean revokes(String name, String id) {
        State read = readAlone();
        return read.newest().revokes(name, id) || read.committed().revokes(name, id);
    }

    /** Returns whether an entry that the log lists among its pending erasures is a change of the rules. Does not wait. */
    public boolean isChange(long offset) {
        return recent.contains(offset);
    }

    /** Reads the new entries, and writes the note if it is due. Call it regularly. */
    public void follow() {
        State read = readOrLast();
        recent.headSet(Math.max(log.erasedUntil(), log.start())).clear();
        if (read.unnoted() >= NOTE_ENTRIES) {
            state = new State(
                    read.incarnation(), read.end(), 0, read.committed(), read.last(), read.lastEpoch(), read.newest());
            long epoch = log.epochBefore(read.end());
            source.logId()
                    .get()
                    .filter(_ -> log.incarnation() == read.incarnation())
                    .ifPresent(id -> note.store(new RulesFile(
                                    id, read.end(), epoch, read.committed().book())
                            .text()));
        }
    }

    private State readAlone() {
        if (!isReading.compareAndSet(false, true)) {
            return state;
        }
        try {
            return readOrLast();
        } finally {
            isReading.set(false);
        }
    }

    private State readOrLast() {
        try {
            return read();
        } catch (StorageException e) {
            LOG.log(FINE, "The rules cannot be read now", e);
            return state;
        }
    }

    private State read() {
        while (true) {
            State from = continued(state.incarnation() == log.incarnation() ? state : noted());
            State next = extended(from);
            // Otherwise entries were trimmed or replaced while they were read.
            if (log.incarnation() == next.incarnation()
                    && log.start() <= from.end()
                    && (next.last() < 0 || log.epochAt(next.last()).equals(OptionalLong.of(next.lastEpoch())))) {
                state = next;
                return next;
            }
        }
    }

    private State noted() {
        long incarnation = log.incarnation();
        recent.clear();
        return note.load()
                .flatMap(RulesFile::parse)
                .filter(file -> source.logId().get().equals(Optional.of(file.logId()))
                        && log.epochAt(file.end() - 1).equals(OptionalLong.of(file.epoch())))
                .map(file -> at(incarnation, file.end(), file.book()))
                .orElseGet(() -> at(incarnation, 0, RuleBook.EMPTY));
    }

    /** The trimmed entries may have removed all rules. If they have not, a later entry repeats them. */
    private State continued(State from) {
        long start = log.start();
        return from.end() < start ? at(from.incarnation(), start, RuleBook.EMPTY) : from;
    }

    private State at(long incarnation, long end, RuleBook book) {
        Policy policy = new Policy(book, revoked.all());
        return new State(incarnation, end, 0, policy, -1, 0, policy);
    }

    private State extended(State from) {
        long end = Math.max(from.end(), Math.min(source.committed().getAsLong(), log.end()));
        long[] added = log.erasures(from.end(), end);
        Policy before = from.committed().with(settings());
        Policy committed =
                added.length == 0 ? before : before.with(before.book().after(changes(added, true)));
        int unnoted = from.unnoted() + added.length;

        long[] tail = log.erasures(end, Long.MAX_VALUE);
        if (tail.length == 0) {
            return new State(from.incarnation(), end, unnoted, committed, -1, 0, committed);
        }
        long last = tail[tail.length - 1];
        long lastEpoch = log.epochAt(last).orElse(-1);
        Policy newest = committed == from.committed() && last == from.last() && lastEpoch == from.lastEpoch()
                ? from.newest()
                : committed.with(committed.book().after(changes(tail, false)));
        return new State(from.incarnation(), end, unnoted, committed, last, lastEpoch, newest);
    }

    /** Reads each entry only when it is needed, because copies of the rules can be large. */
    private Iterable<Entry> changes(long[] listed, boolean areCommitted) {
        return () -> LongStream.of(listed)
                .mapToObj(offset -> log.entryAt(offset, Entry.Kind.RULES))
                .flatMap(Optional::stream)
                .map(entry -> {
                    if (areCommitted) {
                        recent.add(entry.offset());
                    }
                    return entry;
                })
                .iterator();
    }

    private Policy.Settings settings() {
        List<Rule> now = source.revoked().get();
        Revoked known = revoked;
        if (now != known.rules()) {
            known = new Revoked(
                    now,
                    Policy.Settings.of(Stream.concat(source.settings().stream(), now.stream())
                            .toList()));
            revoked = known;
        }
        return known.all();
    }
}
