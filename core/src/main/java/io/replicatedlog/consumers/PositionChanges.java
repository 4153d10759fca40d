package io.replicatedlog.consumers;

import static io.replicatedlog.consumers.ConsumerPosition.ASIDE;
import static io.replicatedlog.consumers.ConsumerPosition.ATTEMPTS;
import static io.replicatedlog.consumers.ConsumerPosition.CLOSED;
import static io.replicatedlog.consumers.ConsumerPosition.DELETED;
import static io.replicatedlog.consumers.ConsumerPosition.FAILED;
import static io.replicatedlog.consumers.ConsumerPosition.FAILING;
import static io.replicatedlog.consumers.ConsumerPosition.GENERATION;
import static io.replicatedlog.consumers.ConsumerPosition.LOST_BELOW;
import static io.replicatedlog.consumers.ConsumerPosition.NEXT;
import static io.replicatedlog.consumers.ConsumerPosition.RETRIED;
import static io.replicatedlog.consumers.ConsumerPosition.RETRY_ONLY;
import static io.replicatedlog.consumers.ConsumerPosition.RETRY_UNTIL;
import static io.replicatedlog.consumers.ConsumerPosition.STREAMS;
import static io.replicatedlog.consumers.ConsumerPosition.WAITING;

import io.replicatedlog.log.Entry;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * Decides what an operator's request appends for one consumer. Each method reads the newest position, and returns its successor.
 * The caller appends that on the condition that no newer position exists, and otherwise asks again.
 *
 * <p>Each entry stays unread, handled or failed, unless the change says that it skips that entry. The lists in a position are
 * used only where its offsets cannot express a change. An instance that drops a list then only repeats an entry, or shows it as
 * failed again.
 *
 * <p>Serves one request, and remembers the records that it has read. Not thread-safe; may wait for the disk. Each method throws a
 * {@link RequestRefusedException} if the change is impossible.
 */
public final class PositionChanges {

    /** The limit of each list in a position. */
    public static final int MAX_LISTED = 500;

    /** The limit of a search for unread entries. */
    private static final long SEARCH_MS = 1_000;

    private final ConsumerLog log;
    private final ConsumerName name;
    private final Clock clock;
    private final FailedRecords records;

    /** By the offset of a record, that of its entry. */
    private final Map<Long, Long> entryOfRecord = new HashMap<>();

    /** The committed end of the log, taken before the position was read. */
    private long end;

    /** The offset from which the stream of positions must have no entry. */
    private long expected;

    /**
     * An atomic append.
     *
     * @param record for {@code failed:NAME}, before the position
     * @param position empty if there is nothing to do
     * @param before the position that is replaced; empty for none that is usable
     * @param entries the number of entries that are set aside, retried or dismissed
     */
    public record Change(
            Optional<String> record,
            Optional<ConsumerPosition> position,
            long expected,
            Optional<ConsumerPosition> before,
            long entries) {

        public String message() {
            return position.orElseThrow().message();
        }

        /** The position that holds afterwards. */
        public ConsumerPosition after() {
            return position.or(() -> before).orElseThrow();
        }

        /** The oldest entry that still fails, unless the given one was failing before. An operator may then have mistyped. */
        public Optional<Long> failingInsteadOf(long entry) {
            boolean wasFailing =
                    before.stream().flatMap(old -> old.failing().stream()).anyMatch(one -> one.offset() == entry);
            return wasFailing || entries == 0
                    ? Optional.empty()
                    : after().failing().stream()
                            .map(ConsumerPosition.Failure::offset)
                            .findFirst();
        }

        /** Returns whether the position afterwards records a loss. */
        public boolean hasLoss() {
            return after().number(LOST_BELOW) > 0;
        }
    }

    public PositionChanges(ConsumerLog log, ConsumerName name, Clock clock) {
        this.log = log;
        this.name = name;
        this.clock = clock;
        this.records = new FailedRecords(log, name, Integer.MAX_VALUE);
    }

    // --- one entry

    /**
     * Makes an unread entry a failed one, or an entry that a retry is to deliver. The consumer continues without it.
     *
     * @param requireRead receives the streams of the consumer, because the record copies the message
     * @param maxBytes of a message
     */
    public Change setAside(long offset, Consumer<String> requireRead, HandlerErrors errors, int maxBytes) {
        ConsumerPosition old = required();
        requireRead.accept(old.streams());
        long attempts = old.failing().stream()
                .filter(one -> one.offset() == offset)
                .mapToLong(ConsumerPosition.Failure::attempts)
                .findAny()
                .orElse(0);
        String error = "set aside by an operator"
                + errors.of(name, offset)
                        .map(last -> "; its last error: " + last)
                        .orElse("");
        Set<Long> retried = new TreeSet<>(old.isRetrying() ? recordsOf(old, Set.of(offset)) : Set.of());
        retried.removeIf(record -> !old.isRetrying(record));
        Optional<FailedEntry> earlier = retried.stream()
                .flatMap(record -> records.read(record).stream())
                .findFirst();
        if (earlier.isPresent()) {
            FailedEntry again = new FailedEntry(
                    0,
                    0,
                    earlier.get().stream(),
                    offset,
                    attempts,
                    error,
                    earlier.get().copy());
            return withRecord(old, rearranged(old, retried::contains, record -> false), again.message(maxBytes));
        }
        if (offset < old.next() || old.aside().contains(offset)) {
            if (recordsOf(old, Set.of(offset)).isEmpty()) {
                throw refusal("has passed offset " + offset + ", so that entry holds nothing up");
            }
            return new Change(Optional.empty(), Optional.empty(), expected, Optional.of(old), 0);
        }
        Entry entry = unread(old, offset);
        FailedEntry failed =
                new FailedEntry(0, 0, entry.stream(), offset, attempts, error, Optional.of(entry.message()));
        return withRecord(old, passing(old, offset), failed.message(maxBytes));
    }

    private Entry unread(ConsumerPosition position, long offset) {
        if (position.hasErasures()
                && log.header(offset)
                        .filter(one -> one.kind() == Entry.Kind.ERASURE)
                        .isPresent()) {
            throw refusal("never sets an erasure aside, because its copies would stay. Mend the handler");
        }
        Entry entry = log.entry(offset)
                .filter(found -> name.reads(position.pattern(), found.stream()))
                .orElseThrow(() -> refusal("has no entry at offset " + offset + ": "
                        + (offset < log.start()
                                ? "that offset is trimmed, so the log cannot keep a copy. Mend the handler, or give up all trimmed and failed entries with \"consumers dismiss\""
                                : "it reads " + position.streams())));
        if (entry.kind() == Entry.Kind.ERASED) {
            throw refusal("skips the entry at offset " + offset + " by itself, because that is erased");
        }
        return entry;
    }

    /** An owner that knows the list keeps its other work. To any other instance, only the position can tell. */
    private ConsumerPosition passing(ConsumerPosition old, long offset) {
        if (!old.isOwnerAware()) {
            ConsumerState.Unread earlier = unreadBefore(old, offset, 1);
            if (earlier.count() == 0 && earlier.isComplete() && old.next() >= log.start()) {
                return old.with(NEXT, offset + 1).without(WAITING, "takeOvers");
            }
            requireAwareOwner(
                    old,
                    "set an entry aside while older ones are unread"
                            + earlier.oldest()
                                    .map(entry -> "; the oldest is at offset " + entry.offset())
                                    .orElse(""));
        }
        NavigableSet<Long> aside = old.aside();
        aside.add(offset);
        if (aside.size() > MAX_LISTED) {
            throw refusal("has " + MAX_LISTED + " entries set aside ahead of its position, which is the limit. Let an"
                    + " instance pass them first");
        }
        return old.with(ASIDE, aside);
    }

    private Change withRecord(ConsumerPosition old, ConsumerPosition changed, String record) {
        return new Change(
                Optional.of(record),
                Optional.of(changed.with(FAILED, changed.number(FAILED) + 1).without(ATTEMPTS)),
                expected,
                Optional.of(old),
                1);
    }

    // --- failed entries

    /** @param entries the offsets of failed entries; empty for all */
    public Change retry(Set<Long> entries) {
        ConsumerPosition old = required();
        Set<Long> chosen = entries.isEmpty() ? Set.of() : requiredRecords(old, entries);
        return change(
                old,
                rearranged(old, record -> false, record -> entries.isEmpty() || chosen.contains(record)),
                entries.isEmpty() ? records.open(old, end).length : entries.size());
    }

    /** @param entries the offsets of failed entries, at least one */
    public Change dismiss(Set<Long> entries) {
        ConsumerPosition old = required();
        return change(old, rearranged(old, requiredRecords(old, entries)::contains, record -> false), entries.size());
    }

    /** Dismisses the records below an offset, and any loss. A position below the log's start would show its loss again. */
    public Change dismissAll(long before) {
        ConsumerPosition old = required();
        long open = records.open(old, end).length;
        long trimmed = records.lacksTrimmed(old, open) ? old.number(FAILED) - open : 0;
        return change(
                old,
                rearranged(old, record -> record < before, record -> false)
                        .without(LOST_BELOW)
                        .with(NEXT, Math.max(old.next(), log.start())),
                trimmed + records.open(old, Math.min(before, end)).length);
    }

    private Set<Long> requiredRecords(ConsumerPosition position, Set<Long> entries) {
        Set<Long> found = recordsOf(position, entries);
        NavigableSet<Long> missing = new TreeSet<>(entries);
        found.forEach(record -> missing.remove(entryOfRecord.get(record)));
        if (!missing.isEmpty()) {
            throw refusal(
                    "has no failed entry at offset " + missing.first() + ". Give the offset of the entry, not that of"
                            + " its record; \"consumers show " + name + "\" lists them");
        }
        return found;
    }

    /** The open records of some entries. */
    private Set<Long> recordsOf(ConsumerPosition position, Set<Long> entries) {
        long first = entries.stream().min(Long::compare).orElseThrow();
        Set<Long> found = new TreeSet<>();
        for (long record : records.open(position, end)) {
            if (record > first && entries.contains(entryOf(record))) {
                found.add(record);
            }
        }
        return found;
    }

    private long entryOf(long record) {
        return entryOfRecord.computeIfAbsent(
                record, offset -> records.read(offset).map(FailedEntry::offset).orElse(-1L));
    }

    /** Closes some of the open records, and asks for a retry of others. The offsets say as much of that as they can. */
    private ConsumerPosition rearranged(ConsumerPosition old, LongPredicate isClosing, LongPredicate isWanted) {
        long[] before = records.open(old, end);
        long[] open = LongStream.of(before).filter(isClosing.negate()).toArray();
        long retried = open.length > 0 ? open[0] : Math.max(end, old.number(RETRIED));
        NavigableSet<Long> closed = old.closed();
        LongStream.of(before)
                .filter(record -> record > retried)
                .filter(isClosing)
                .forEach(closed::add);
        closed.headSet(retried).clear();

        Set<Long> chosen = old.retryOnly();
        long oldUntil = old.number(RETRY_UNTIL);
        LongPredicate isAsked = isWanted.or(record -> record < oldUntil || chosen.contains(record));
        long retryUntil = LongStream.of(open).takeWhile(isAsked).max().orElse(-1) + 1;
        List<Long> retryOnly =
                LongStream.of(open).dropWhile(isAsked).filter(isAsked).boxed().toList();

        if (!closed.isEmpty() || !retryOnly.isEmpty()) {
            requireAwareOwner(old, "treat a failed entry otherwise than the older ones");
        }
        if (closed.size() + retryOnly.size() > MAX_LISTED) {
            throw refusal("would have more than " + MAX_LISTED
                    + " retried or dismissed entries behind an older failed one,"
                    + " which is the limit. Retry or dismiss the entry at offset " + entryOf(retried) + " first");
        }
        return old.with(FAILED, open.length)
                .with(RETRIED, retried)
                .with(RETRY_UNTIL, retryUntil)
                .with(RETRY_ONLY, retryOnly)
                .with(CLOSED, closed)
                .with(LOST_BELOW, records.lacksTrimmed(old, before.length) ? log.start() : old.number(LOST_BELOW));
    }

    // --- the position

    /**
     * Keeps the owner: a free name would let another instance start while the owner's handler still runs.
     *
     * @param target gives the offset, from the committed end of the log
     * @param streams empty to keep them
     */
    public Change rewind(LongUnaryOperator target, Optional<String> streams) {
        Optional<ConsumerPosition> old = newest();
        old.ifPresent(this::refuseMirror);
        long offset = target.applyAsLong(end);
        if (offset < log.start() || offset > end) {
            throw new RequestRefusedException(
                    Reason.CANNOT_CHANGE_CONSUMER,
                    "Invalid offset " + offset + ": the log starts at " + log.start() + " and ends at " + end);
        }
        ConsumerPosition moved = old.filter(position -> position.fault().isEmpty())
                .orElseGet(ConsumerPosition::empty)
                .with(
                        STREAMS,
                        streams.orElseGet(() -> required(old, ", or give its streams (--streams)")
                                .streams()))
                .with(NEXT, offset)
                .with(GENERATION, nextGeneration(old))
                .without(DELETED, ATTEMPTS, WAITING, "takeOvers", "inARow", FAILING, ASIDE);
        return new Change(Optional.empty(), Optional.of(moved), expected, old.filter(ConsumerPosition::isUsable), 0);
    }

    /** The target of a {@link #rewind} to the start. */
    public long start(boolean isForced) {
        return replayable(log.start(), isForced);
    }

    /** The target of a {@link #rewind} to a time, in milliseconds since 1970. */
    public long since(long timeMs, long committed, boolean isForced) {
        return replayable(
                new TimeRange(timeMs, Long.MAX_VALUE).from(log.shown().log(), log.start(), committed), isForced);
    }

    /**
     * A table that is rebuilt from a trimmed log lacks its older rows. The log forgets a stream that it has trimmed wholly, so it cannot
     * tell whether this consumer's streams are affected.
     */
    private long replayable(long offset, boolean isForced) {
        long start = log.start();
        if (start > 0 && offset <= start && !isForced) {
            throw refusal("cannot replay the entries before offset " + start + ", because the log has trimmed them."
                    + " To replay only the rest, add --force (\"force\":true), or rewind to offset " + start);
        }
        return offset;
    }

    /**
     * Returns to an earlier position, with its failed entries and its loss. Directly after the deletion of that position, the
     * generation returns too, so a repeated entry does not count as a replay. Keeps the present owner, as a rewind does.
     *
     * @param offset of the position's own entry
     */
    public Change restore(long offset) {
        Optional<ConsumerPosition> old = newest();
        old.ifPresent(this::refuseMirror);
        ConsumerPosition earlier = log.entry(offset)
                .filter(entry -> entry.stream().equals(name.positions()))
                .map(ConsumerPosition::of)
                .filter(ConsumerPosition::isUsable)
                .orElseThrow(() -> refusal("has no valid position stored at offset " + offset
                        + (offset < log.start() ? ": that offset is trimmed. Rewind to an offset instead" : "")));
        refuseMirror(earlier);
        boolean isJustDeleted = old.filter(ConsumerPosition::isDeleted).isPresent()
                && log.streams().offsets(name.positions(), offset + 1, end, 2).length == 1;
        long failedSince = LongStream.of(records.open(earlier, end))
                .filter(record -> record > offset)
                .count();
        ConsumerPosition restored = earlier.withOwnerOf(old.orElseGet(ConsumerPosition::empty))
                .with(GENERATION, isJustDeleted ? earlier.generation() : nextGeneration(old))
                .with(FAILED, earlier.number(FAILED) + failedSince)
                .without(ATTEMPTS, WAITING, FAILING);
        return new Change(Optional.empty(), Optional.of(restored), expected, old.filter(ConsumerPosition::isUsable), 0);
    }

    /** Counts the unhandled entries that a rewind passes. That may take a second, so call it after the append. */
    public ConsumerState.Unread passedBy(Change rewind) {
        return rewind.before()
                .map(old -> unreadBefore(old, rewind.after().next(), UnreadSearch.MAX_COUNTED))
                .orElse(new ConsumerState.Unread(Optional.empty(), 0, true));
    }

    public Change delete() {
        Optional<ConsumerPosition> old = newest();
        if (old.filter(position -> !position.isDeleted()).isEmpty()) {
            throw noSuchConsumer(name);
        }
        ConsumerPosition deleted = ConsumerPosition.empty()
                .asDeleted()
                .with(GENERATION, nextGeneration(old))
                .with(RETRIED, end);
        return new Change(Optional.empty(), Optional.of(deleted), expected, old.filter(ConsumerPosition::isUsable), 0);
    }

    /** No generation is above the offset of its entry, so the end of the log is above every unknown one. */
    private long nextGeneration(Optional<ConsumerPosition> old) {
        return old.filter(position -> position.fault().isEmpty())
                .map(position -> position.generation() + (position.isDeleted() ? 0 : 1))
                .orElse(old.isEmpty() && log.start() == 0 ? 0 : end);
    }

    private ConsumerState.Unread unreadBefore(ConsumerPosition position, long offset, int enough) {
        long untilMs = clock.nowMs() + SEARCH_MS;
        return new UnreadSearch(log, name, position).proceed(offset, enough, () -> clock.nowMs() < untilMs);
    }

    /** The crash count names the first unread entry or record, which may be another one now. */
    private Change change(ConsumerPosition old, ConsumerPosition changed, long entries) {
        return new Change(
                Optional.empty(), Optional.of(changed.without(ATTEMPTS)), expected, Optional.of(old), entries);
    }

    /** Reads the newest position before any holds. Its records are below the end that this method notes. */
    private Optional<ConsumerPosition> newest() {
        end = log.end();
        Optional<Entry> newest = log.newest(name.positions());
        expected = newest.map(entry -> entry.offset() + 1).orElse(end);
        end = Math.max(end, expected);
        return newest.map(entry -> ConsumerPosition.heldFrom(entry)
                        .flatMap(from -> beforeHold(from, entry))
                        .orElse(entry))
                .map(entry -> entry.kind() == Entry.Kind.ERASED
                        ? ConsumerPosition.erased(entry.offset())
                        : ConsumerPosition.of(entry));
    }

    private Optional<Entry> beforeHold(long from, Entry hold) {
        long[] offsets = log.streams().offsets(name.positions(), from, hold.offset(), Integer.MAX_VALUE);
        return LongStream.range(0, offsets.length)
                .mapToObj(i -> log.entry(offsets[(int) (offsets.length - 1 - i)]))
                .flatMap(Optional::stream)
                .filter(entry -> ConsumerPosition.heldFrom(entry).isEmpty())
                .findFirst();
    }

    private ConsumerPosition required() {
        return required(newest(), "");
    }

    private ConsumerPosition required(Optional<ConsumerPosition> position, String advice) {
        if (position.filter(ConsumerPosition::isUsable).isPresent()) {
            refuseMirror(position.get());
            return position.get();
        }
        throw position.flatMap(ConsumerPosition::fault)
                .map(fault -> refusal(
                        "has no valid position: " + fault.sentence() + ". A rewind with its streams repairs that"))
                .orElseGet(() -> new RequestRefusedException(
                        Reason.NO_SUCH_CONSUMER,
                        "Consumer " + name + " has no valid position; check the name" + advice));
    }

    private void refuseMirror(ConsumerPosition position) {
        if (position.isOfMirror()) {
            throw refusal(
                    "is a mirror, whose position is in its database. It skips no entry; \"mirror --rebuild\" starts it again");
        }
    }

    private void requireAwareOwner(ConsumerPosition position, String what) {
        if (!position.owner().isEmpty() && !position.isOwnerAware()) {
            throw refusal("runs in " + position.owner() + ", which has not set \"aware\" in its position. It cannot "
                    + what + ". Stop that instance first");
        }
    }

    private RequestRefusedException refusal(String why) {
        return new RequestRefusedException(
                Reason.CANNOT_CHANGE_CONSUMER, "Consumer " + name + " " + why + ". Nothing was changed");
    }

    public static RequestRefusedException noSuchConsumer(ConsumerName name) {
        return new RequestRefusedException(
                Reason.NO_SUCH_CONSUMER, "There is no consumer " + name + "; check the name");
    }
}
