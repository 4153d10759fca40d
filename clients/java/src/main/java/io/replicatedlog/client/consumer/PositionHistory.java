package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.StoredPosition.Setbacks;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Finds the work that a database lacks, from the positions that the log has received since the database's checkpoint.
 *
 * <p>Suppose the checkpoint is at offset 100. The consumer then reached 200, an operator moved it to 300, and it reached 400. The
 * database lacks 100 to 200 and 300 to 400, so the catch-up starts at 100 and skips 200 to 300. It also skips dead letters, unless a
 * retry has handled them. Serves one comparison; not thread-safe.
 */
final class PositionHistory {

    /** Keeps a position far below the server's size limit. The shortest ranges beyond it are delivered again. */
    private static final int MAX_SKIPPED_RANGES = 500;

    private static final String MARK = "inbox";
    private static final String CATCH_UP = "catchUp";

    private final PositionLog log;
    private final Assignment assignment;
    private final Optional<Checkpoint> checkpoint;

    /** Set if the log lacks the checkpoint's anchor, so that the checkpoint's offsets may belong to another history. */
    private final boolean isReplaced;

    private OffsetRanges missing = new OffsetRanges();
    private OffsetRanges skipped = new OffsetRanges();

    /** The newest position, with the start and the end of the log. */
    private FeedPage last;

    /** The position before {@link #cursor}; {@code null} for none. */
    private StoredPosition previous;

    private long cursor;

    /** Positions from {@link #cursor} to this offset may have been trimmed or erased. */
    private long gapEnd;

    /** Reads the positions up to the newest one. */
    PositionHistory(PositionLog log, Assignment assignment, Optional<Checkpoint> checkpoint) {
        this.log = log;
        this.assignment = assignment;
        this.checkpoint = checkpoint;
        this.last = log.last();
        this.isReplaced = checkpoint.isPresent()
                && lacks(assignment.positionStream(), checkpoint.get().anchor());
        if (checkpoint.isPresent() && !isReplaced) {
            previous = checkpoint.get().stored();
            skipped = checkpoint.get().skipped();
            cursor = checkpoint.get().from();
        }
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

    private boolean lacks(String streams, EntryMark entry) {
        return entry.offset() >= last.committed() || entry.offset() >= last.start() && !log.contains(streams, entry);
    }

    private void add(FeedEvent.Entry entry) {
        gapEnd = entry.message().isEmpty() ? entry.offset() + 1 : gapEnd;
        positionIn(entry).ifPresent(position -> {
            JsonObject json = ClientJson.object(entry.message());
            if (position.isDeleted()) {
                missing = new OffsetRanges();
            } else if (isBeforeRestore(entry)) {
                // The database is the newer one, but it may have been catching up.
                missing = OffsetRanges.between(checkpoint.orElseThrow().stored().next(), position.next());
                missing.removeAll(checkpoint.orElseThrow().skipped());
            } else {
                addStep(position, entry.offset(), markIn(json));
            }
            if (!continues(position)) {
                skipped = skippedIn(json, position.generation());
            }
            previous = position.isDeleted() ? null : position;
            cursor = entry.offset() + 1;
        });
    }

    private boolean isBeforeRestore(FeedEvent.Entry entry) {
        return isReplaced
                && entry.offset() < checkpoint.orElseThrow().anchor().offset()
                && entry.timestamp() <= checkpoint.orElseThrow().anchor().timestamp();
    }

    private boolean continues(StoredPosition position) {
        return previous != null && previous.generation() == position.generation();
    }

    /** An operator's rewind copies the field too, but has another generation. */
    private static OffsetRanges skippedIn(JsonObject position, long generation) {
        return position.get(CATCH_UP) instanceof JsonObject catchUp
                        && catchUp.get("generation") instanceof JsonNumber own
                        && own.longValue() == generation
                ? OffsetRanges.of(catchUp.get("skipped"))
                : new OffsetRanges();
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

    /** Returns the entries that the newest position's generation leaves out. */
    OffsetRanges skipped() {
        return skipped;
    }

    /** Returns whether the database lacks entries that a consumer would not receive from this position on. */
    boolean isBehind(StoredPosition position) {
        return missing.first() < position.next() || missing.intersects(leftOutAfter(position));
    }

    long catchUpStart(StoredPosition position) {
        return Math.min(missing.first(), position.next());
    }

    /** Returns the successor of a position that delivers the missing entries again. Instances treat it like a rewind. */
    String catchUp(StoredPosition position, boolean hasErasures) {
        long generation = position.generation() + 1;
        OffsetRanges left = OffsetRanges.between(catchUpStart(position), position.next());
        left.addAll(skipped);
        left.removeAll(missing);
        left.remove(0, catchUpStart(position));
        Setbacks old = position.setbacks();
        NavigableSet<Long> aside = new TreeSet<>(old.aside());
        aside.removeIf(missing::contains); // a retry has handled them
        StoredPosition back = new StoredPosition(
                position.streams(),
                catchUpStart(position),
                generation,
                position.owner(),
                position.leaseMs(),
                0,
                0,
                new Setbacks(old.failed(), old.plan(), old.lostBelow(), aside),
                StoredPosition.Remarks.NONE);
        JsonObject plan = ClientJson.newObject()
                .add("generation", generation)
                .add("skipped", left.longest(MAX_SKIPPED_RANGES).toJson())
                .build();
        return withField(back.toJson(hasErasures), CATCH_UP, plan.toString());
    }
}
