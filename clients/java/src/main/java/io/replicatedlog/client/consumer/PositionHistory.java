package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.StoredPosition.Setbacks;
import io.replicatedlog.client.internal.http.History;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Finds the work that a database lacks, from the positions that the log has received since the database's checkpoint.
 *
 * <p>Suppose the checkpoint is at offset 100. The consumer then reached 200, an operator moved it to 300, and it reached 400. The
 * database lacks 100 to 200 and 300 to 400, so the catch-up starts at 100 and skips 200 to 300. It also skips dead letters, unless a
 * retry has handled them.
 *
 * <p>A catch-up in the log may have been written for another database, so each database works out for itself what to skip.
 * Serves one comparison; not thread-safe.
 */
final class PositionHistory {

    /** Keeps a position far below the server's size limit. The shortest ranges beyond it are delivered again. */
    private static final int MAX_SKIPPED_RANGES = 500;

    /** The catch-ups that a checkpoint remembers, in case a restore of the log loses them. */
    private static final int MAX_REDONE = 20;

    private static final String MARK = "inbox";

    private final PositionLog log;
    private final Assignment assignment;
    private final Optional<Checkpoint> checkpoint;

    /** Set if the log lacks the checkpoint's anchor, so that the checkpoint's offsets may belong to another history. */
    private final boolean isReplaced;

    /** Where the log parts from the checkpoint's; {@link Long#MAX_VALUE} if it is the same log, or if no lineage relates them. */
    private final long fork;

    private OffsetRanges missing = new OffsetRanges();
    private OffsetRanges skipped = new OffsetRanges();
    private final NavigableMap<Long, OffsetRanges> redone = new TreeMap<>();

    /** The catch-up with which the newest generation began, if that was after the checkpoint. */
    private Optional<CatchUp> latest = Optional.empty();

    /** Set if that catch-up asks for entries that this database has. */
    private boolean isNeedless;

    /** The newest position, with the start and the end of the log. */
    private FeedPage last;

    /** The position before {@link #cursor}; {@code null} for none. */
    private StoredPosition previous;

    private long cursor;

    /** Positions from {@link #cursor} to this offset may have been trimmed or erased. */
    private long gapEnd;

    /** The newest position that the log shares with the checkpoint's history. */
    private EntryMark shared = new EntryMark(-1, 0);

    /** Where the consumer began anew, if a restored log has none of its older positions; else 0. */
    private long newStart;

    /** Reads the positions up to the newest one. */
    PositionHistory(PositionLog log, Assignment assignment, Optional<Checkpoint> checkpoint) {
        this.log = log;
        this.assignment = assignment;
        this.checkpoint = checkpoint;
        this.last = log.last();
        this.fork = checkpoint
                .map(own -> present().sharedWith(own.log()).orElse(Long.MAX_VALUE))
                .orElse(Long.MAX_VALUE);
        this.isReplaced = checkpoint.isPresent()
                && lacks(assignment.positionStream(), checkpoint.get().anchor());
        if (checkpoint.isPresent() && !isReplaced) {
            previous = checkpoint.get().stored();
            skipped = checkpoint.get().skipped();
            cursor = checkpoint.get().from();
            shared = checkpoint.get().anchor();
        }
        checkpoint.ifPresent(own -> redone.putAll(own.redone()));
        String logId = last.next().logId();
        for (long from = cursor; from < end(); ) {
            gapEnd = from < last.start() ? last.start() : gapEnd;
            log.read(assignment.positionStream(), Math.max(from, last.start()), end())
                    .forEachOrdered(this::add);
            from = end();
            last = log.last();
        }
        if (!logId.equals(last.next().logId())) {
            throw new HandlerUnavailableException("the log was replaced while the inbox read its positions");
        }
        if (isReplaced) {
            // A catch-up that the log has lost is replaced by the one that follows from this comparison.
            redone.entrySet()
                    .removeIf(one -> one.getKey() > shared.offset()
                            && checkpoint.get().redone().get(one.getKey()) == one.getValue());
        }
    }

    /**
     * Marks a position whose entries are recorded in the database. An operator's change copies the mark, but then the offset in it
     * is not above that of the previous position.
     */
    static String marked(String position, Bookmark expected) {
        return withField(position, MARK, Long.toString(expected.offset()));
    }

    /** @return -1 for none */
    private static long markIn(JsonObject position) {
        return position.get(MARK) instanceof JsonNumber mark ? mark.longValue() : -1;
    }

    private static String withField(String object, String name, String json) {
        return object.substring(0, object.length() - 1) + ",\"" + name + "\":" + json + '}';
    }

    /** Returns the position in an entry; empty if it is invalid or erased. */
    static Optional<StoredPosition> positionIn(FeedEvent.Entry entry) {
        try {
            return Optional.of(StoredPosition.require(entry.offset(), entry.message()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private long end() {
        return newest().map(entry -> entry.offset() + 1).orElse(0L);
    }

    Optional<FeedEvent.Entry> newest() {
        return last.entries().stream().findFirst();
    }

    /** Returns whether the log has lost an entry of the consumer's streams through a restore. */
    boolean hasLost(EntryMark entry) {
        boolean isShared = !isReplaced
                && checkpoint.isPresent()
                && entry.offset() <= checkpoint.get().anchor().offset();
        return !isShared && lacks(assignment.streams(), entry);
    }

    /** Returns whether there is a sign of a restore or a rollback since the checkpoint. Its position is appended later, and may be all that is lost. */
    boolean mayHaveLostEntries(StoredPosition position) {
        return checkpoint
                .filter(own -> isReplaced
                        || (own.log().logId().isEmpty()
                                ? !present().forks().isEmpty()
                                : !own.log().logId().equals(present().logId()))
                        || own.stored().generation() == position.generation()
                                && own.stored().next() > position.next())
                .isPresent();
    }

    /** Every lost entry has a higher offset than this one, and no lower timestamp. */
    EntryMark newestShared() {
        return shared;
    }

    private History present() {
        return History.of(last.next().logId());
    }

    private boolean lacks(String streams, EntryMark entry) {
        return entry.offset() >= Math.min(fork, last.committed())
                || entry.offset() >= last.start() && !log.contains(streams, entry);
    }

    private void add(FeedEvent.Entry entry) {
        gapEnd = entry.message().isEmpty() ? entry.offset() + 1 : gapEnd;
        positionIn(entry).ifPresent(position -> {
            JsonObject json = ClientJson.object(entry.message());
            if (position.isDeleted()) {
                missing = new OffsetRanges();
            } else if (isBeforeRestore(entry)) {
                missing = missingInOlderLog(position, entry.offset());
                shared = EntryMark.of(entry);
            } else {
                newStart = isReplaced && cursor == 0 && gapEnd == 0 ? position.next() : newStart;
                addStep(position, entry.offset(), markIn(json));
            }
            if (!continues(position)) {
                beginGeneration(position, entry, CatchUp.in(json, position.generation()));
            }
            previous = position.isDeleted() ? null : position;
            cursor = entry.offset() + 1;
        });
    }

    private boolean isBeforeRestore(FeedEvent.Entry entry) {
        return isReplaced
                && entry.offset()
                        < Math.min(fork, checkpoint.orElseThrow().anchor().offset())
                && entry.timestamp() <= checkpoint.orElseThrow().anchor().timestamp();
    }

    private boolean continues(StoredPosition position) {
        return previous != null && previous.generation() == position.generation();
    }

    /** The database is newer than this position. But it may be catching up, or have dead-lettered entries in a catch-up that is lost. */
    private OffsetRanges missingInOlderLog(StoredPosition position, long offset) {
        OffsetRanges lacking =
                OffsetRanges.between(checkpoint.orElseThrow().stored().next(), position.next());
        lacking.removeAll(checkpoint.orElseThrow().skipped());
        redone.tailMap(offset, false).values().forEach(entries -> lacking.addAll(entries.below(position.next())));
        return lacking;
    }

    private void beginGeneration(StoredPosition position, FeedEvent.Entry entry, Optional<CatchUp> catchUp) {
        latest = catchUp;
        isNeedless = false;
        OffsetRanges published = catchUp.map(CatchUp::skipped).orElseGet(OffsetRanges::new);
        long until = catchUp.map(CatchUp::until).orElse(-1L);
        if (until < 0 || isBeforeRestore(entry)) {
            skipped = published;
            return;
        }
        // A reply can move forward, past entries that only its own database has.
        OffsetRanges passed = OffsetRanges.between(until, position.next());
        passed.removeAll(skipped);
        missing.addAll(passed);
        skipped = previous == null || cursor < gapEnd ? published : skippedFrom(position.next(), until);

        OffsetRanges asked = OffsetRanges.between(position.next(), until);
        asked.removeAll(published);
        isNeedless = asked.intersects(skipped);
        OffsetRanges due = OffsetRanges.between(position.next(), until);
        due.removeAll(skipped);
        due.addAll(missing);
        if (due.first() < Long.MAX_VALUE) {
            redone.put(entry.offset(), due.longest(MAX_SKIPPED_RANGES));
        }
    }

    /** Returns what this database leaves out if the consumer goes back from one offset to another. */
    private OffsetRanges skippedFrom(long start, long until) {
        OffsetRanges left = OffsetRanges.between(start, until);
        left.addAll(skipped);
        left.removeAll(missing);
        left.remove(0, start);
        return left.longest(MAX_SKIPPED_RANGES);
    }

    private void addStep(StoredPosition position, long offset, long mark) {
        if (cursor < gapEnd && mayHideWork(position, mark)) {
            missing.addAll(handledInGap(position, offset, mark));
        } else if (continues(position) && mark >= cursor) {
            missing.addAll(handledUpTo(position, offset));
        } else if (continues(position)) {
            missing.removeAll(passedBy(position)); // no entry there, or one that is reported as failed or lost
        }
    }

    /** Returns whether a position after a gap may follow marked ones that the checkpoint does not cover. */
    private boolean mayHideWork(StoredPosition position, long mark) {
        if (mark == cursor) {
            return !continues(position)
                    && checkpoint
                            .filter(own -> markIn(ClientJson.object(own.position())) == mark)
                            .isEmpty();
        }
        return mark > cursor || mark < 0 && previous != null;
    }

    /** The work of the vanished positions lies below the end of the gap, so a rewind across later entries still holds. */
    private OffsetRanges handledInGap(StoredPosition position, long offset, long mark) {
        long from = previous == null ? 0 : previous.next();
        if (mark < 0) {
            return OffsetRanges.between(from, Math.min(position.next(), gapEnd));
        }
        boolean isCopy = position.serial() == 0 && !position.owner().isEmpty();
        OffsetRanges handled = OffsetRanges.between(Math.min(from, gapEnd - 1), isCopy ? gapEnd : position.next());
        deadLetters(mark, offset, record -> true)
                .filter(entry -> entry >= gapEnd)
                .forEach(entry -> handled.remove(entry, entry + 1));
        return handled;
    }

    /** Returns the offsets since the previous position at which the handler was to receive any entry. */
    private OffsetRanges passedBy(StoredPosition position) {
        OffsetRanges passed = OffsetRanges.between(previous.next(), position.next());
        passed.removeAll(leftOutAfter(previous));
        return passed;
    }

    private OffsetRanges leftOutAfter(StoredPosition position) {
        OffsetRanges leftOut = new OffsetRanges();
        leftOut.addAll(skipped);
        position.setbacks().aside().forEach(entry -> leftOut.add(entry, entry + 1));
        return leftOut;
    }

    private OffsetRanges handledUpTo(StoredPosition position, long offset) {
        OffsetRanges handled = passedBy(position);
        RetryPlan before = previous.plan();
        RetryPlan after = position.plan();
        if (before.isAsked()) {
            deadLetters(before.from(), after.isAsked() ? after.from() : before.until(), before::wants)
                    .forEach(entry -> handled.add(entry, entry + 1));
        }
        if (before.isAsked()
                || position.setbacks().failed() != previous.setbacks().failed()) {
            deadLetters(cursor, offset, record -> true).forEach(entry -> handled.remove(entry, entry + 1));
        }
        if (before.isAsked() && !before.equals(after) && before.from() < last.start()) {
            handled.add(
                    before.from(),
                    before.from() + 1); // a trimmed record stands for its entry, so that the loss is reported
        }
        return handled;
    }

    /** Returns the offsets of the entries whose dead-letter records lie between two offsets. */
    private LongStream deadLetters(long from, long end, Predicate<Long> isWanted) {
        return log.read(assignment.failedStream(), Math.max(from, last.start()), end)
                .filter(record -> isWanted.test(record.offset()))
                .flatMap(record -> FailedRecord.parse(record).stream())
                .mapToLong(FailedRecord::offset);
    }

    /** Returns the checkpoint of the newest position, for a database that is not behind it. */
    Checkpoint newCheckpoint() {
        FeedEvent.Entry newest = newest().orElseThrow();
        while (redone.size() > MAX_REDONE) {
            redone.pollFirstEntry();
        }
        return new Checkpoint(newest.message(), newest.offset() + 1, present(), EntryMark.of(newest), skipped, redone);
    }

    /** Returns the first entry that a restored log has received since, and that the consumer has passed by beginning at the end again. */
    Optional<FeedEvent.Entry> passedByNewStart() {
        if (newStart <= last.start()) {
            return Optional.empty();
        }
        long restoredEnd = fork < Long.MAX_VALUE
                ? fork
                : log.offsetAt(checkpoint.orElseThrow().anchor().timestamp() + 1);
        return log.read(assignment.streams(), Math.min(Math.max(restoredEnd, last.start()), newStart), newStart)
                .findFirst();
    }

    /** Returns the entries that the catch-ups since the checkpoint are to handle again. */
    OffsetRanges newlyRedone() {
        OffsetRanges entries = new OffsetRanges();
        redone.forEach((offset, due) -> {
            if (checkpoint.filter(own -> own.redone().containsKey(offset)).isEmpty()) {
                entries.addAll(due);
            }
        });
        return entries;
    }

    Optional<CatchUp> latestCatchUp() {
        return latest;
    }

    /** Returns the latest catch-up if it asks for entries that this database has. */
    Optional<CatchUp> needlessCatchUp() {
        return latest.filter(any -> isNeedless);
    }

    /** Returns whether the database lacks entries that a consumer would not receive from this position on. */
    boolean isBehind(StoredPosition position) {
        return missing.first() < position.next() || missing.intersects(leftOutAfter(position));
    }

    long catchUpStart(StoredPosition position, boolean isReply) {
        return Math.min(missing.first(), isReply ? skipped.firstOutside(position.next()) : position.next());
    }

    /** Returns the successor of a position that delivers the missing entries again. Instances treat it like a rewind. */
    String catchUp(StoredPosition position, boolean hasErasures, String database, boolean isReply) {
        long generation = position.generation() + 1;
        long start = catchUpStart(position, isReply);
        Setbacks old = position.setbacks();
        NavigableSet<Long> aside = new TreeSet<>(old.aside());
        aside.removeIf(missing::contains); // a retry has handled them
        StoredPosition back = new StoredPosition(
                position.streams(),
                start,
                generation,
                position.owner(),
                position.leaseMs(),
                0,
                0,
                new Setbacks(old.failed(), old.plan(), old.lostBelow(), aside),
                StoredPosition.Remarks.NONE);
        CatchUp plan = new CatchUp(generation, skippedFrom(start, position.next()), position.next(), database, isReply);
        return withField(back.toJson(hasErasures), CatchUp.FIELD, plan.toJson());
    }
}
