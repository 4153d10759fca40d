package io.replicatedlog.client.consumer;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.StreamInfo;
import io.replicatedlog.client.consumer.StoredPosition.Setbacks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Lists and changes the consumers of a log, whether they run or not. Each method blocks, needs a primary, and throws the
 * {@link LogException} of a failed request. Thread-safe.
 */
public final class Consumers {

    private static final int PAGE_ENTRIES = 1_000;

    /** The end of the count of failed entries in a list. */
    private static final int MAX_COUNTED = 10_000;

    /** A change competes with the positions that the owner stores. After this many attempts it stops the owner first. */
    private static final int ATTEMPTS_BEFORE_HOLD = 2;

    private static final int MAX_CHANGE_ATTEMPTS = 20;

    private final LogClient log;

    public Consumers(LogClient log) {
        this.log = log;
    }

    /** Returns the consumers that have a position in the log, in the order of their names. */
    public List<ConsumerStatus> list() {
        return reports().stream().map(ConsumerReport::status).toList();
    }

    /** Returns the same consumers as {@link #list}, with their failed entries. */
    public List<ConsumerReport> reports() {
        List<ConsumerReport> all = new ArrayList<>();
        String after = "";
        while (true) {
            List<StreamInfo> page = await(log.streams(Assignment.POSITIONS, after, PAGE_ENTRIES));
            if (page.isEmpty()) {
                return all;
            }
            for (StreamInfo stream : page) {
                after = stream.name();
                report(after.substring(Assignment.POSITIONS.length())).ifPresent(all::add);
            }
        }
    }

    /** Returns one consumer; empty if it has no position, or is deleted. */
    public Optional<ConsumerReport> report(String name) {
        FeedPage last = await(log.stream(Assignment.POSITIONS + name).readLast());
        if (last.entries().isEmpty()) {
            return last.erased() ? Optional.of(invalid(name, "it was erased")) : Optional.empty();
        }
        FeedEvent.Entry entry = last.entries().get(0);
        try {
            StoredPosition stored = StoredPosition.require(entry.offset(), entry.message());
            if (stored.isDeleted()) {
                return Optional.empty();
            }
            Assignment assignment = new Assignment(name, stored.streams());
            Setbacks setbacks = stored.setbacks();
            long records =
                    records(assignment, last, setbacks.retried(), MAX_COUNTED).count();
            boolean isExact = records >= setbacks.failed()
                    || records < MAX_COUNTED && areErased(assignment, last, setbacks.retried());
            return Optional.of(new ConsumerReport(
                    status(assignment, stored, entry.logId()),
                    isExact ? records : setbacks.failed(),
                    setbacks.retryUntil() > 0,
                    Optional.empty()));
        } catch (IllegalArgumentException e) {
            return Optional.of(invalid(name, e.getMessage()));
        }
    }

    /** Returns why the handler of a consumer's owner is {@linkplain HandlerUnavailableException unavailable}, as of its newest position. */
    public Optional<String> outage(String name) {
        return await(log.stream(Assignment.POSITIONS + name).readLast()).entries().stream()
                .flatMap(entry -> StoredPosition.parse(entry.offset(), entry.message()).stream())
                .map(stored -> stored.remarks().waiting())
                .filter(why -> !why.isEmpty())
                .findAny();
    }

    private static ConsumerReport invalid(String name, String why) {
        return new ConsumerReport(
                new ConsumerStatus(name, "", "", -1, 0, Optional.empty(), false), 0, false, Optional.of(why));
    }

    private ConsumerStatus status(Assignment assignment, StoredPosition stored, String logId) {
        Optional<FeedEvent.Entry> unread = Optional.empty();
        boolean mayHaveLost = stored.setbacks().lostBelow() > 0;
        long end = Long.MAX_VALUE;
        int limit = 1;
        for (long from = stored.next(); unread.isEmpty() && from < end; ) {
            try {
                FeedPage page = await(
                        log.feed(assignment.streams()).read(new Bookmark(logId, from), limit, Level.LINEARIZABLE));
                unread = page.entries().stream()
                        .filter(entry -> !assignment.skips(entry.stream()))
                        .findFirst();
                mayHaveLost |=
                        from == 0 && page.start() > 0; // from 0, a node is silent about a stream that it has forgotten
                from = page.next().offset();
                end = Math.min(end, page.committed());
                limit = Math.min(PAGE_ENTRIES, 10 * limit);
            } catch (RefusedException e) {
                from = e.start().orElseThrow(() -> e);
                mayHaveLost = true;
            }
        }
        return new ConsumerStatus(
                assignment.name(),
                stored.streams(),
                stored.owner(),
                stored.next(),
                stored.generation(),
                unread.map(entry -> Instant.ofEpochMilli(entry.timestamp())),
                mayHaveLost);
    }

    /** Some records of {@code failed:NAME}, from the offset of the first one to the offset after the last one. */
    record Records(long count, long first, long end) {
        static final Records NONE = new Records(0, 0, 0);
    }

    /** Counts the records from an offset on that are older than a read of the position. */
    private Records records(Assignment assignment, FeedPage last, long from, long most) {
        Records found = Records.NONE;
        Bookmark end = new Bookmark(last.next().logId(), last.committed());
        for (long next = Math.max(from, last.start()); next < end.offset() && found.count() < most; ) {
            try {
                FeedPage page = await(log.feed(assignment.failedStream())
                        .read(new Bookmark(end.logId(), next), end, PAGE_ENTRIES, Level.LINEARIZABLE));
                for (FeedEvent.Entry record : page.entries()) {
                    found = new Records(
                            found.count() + 1,
                            found.count() == 0 ? record.offset() : found.first(),
                            record.offset() + 1);
                }
                next = page.next().offset();
            } catch (RefusedException e) {
                if (e.status() == 403 && most == MAX_COUNTED) {
                    return found; // a list needs only the right to read the position
                }
                next = e.start().orElseThrow(() -> e);
            }
        }
        return found;
    }

    /** Returns whether records from an offset on are erased, and none is trimmed. The position may still count them. */
    private boolean areErased(Assignment assignment, FeedPage last, long from) {
        try {
            FeedPage page = null;
            while (page == null || !page.erased() && page.next().offset() < last.committed()) {
                Bookmark next = page == null ? new Bookmark(last.next().logId(), from) : page.next();
                page = await(log.feed(assignment.failedStream()).read(next, PAGE_ENTRIES, Level.LINEARIZABLE));
            }
            return page.erased();
        } catch (RefusedException e) { // the records are trimmed, or the token cannot read them
            return false;
        }
    }

    /**
     * Moves a consumer's position, backwards or forwards, and raises its {@linkplain Delivery#generation generation}.
     * An active instance stays active, and continues at the new position.
     *
     * @param offset from the start of the log to its committed end
     * @return the new generation
     * @throws IllegalArgumentException if the offset is outside of the log, or the consumer has no valid position
     */
    public long rewind(String name, long offset) {
        return change(name, (last, old) -> rewound(name, last, old, Optional.empty(), offset))
                .generation();
    }

    /**
     * Sets the position like {@link #rewind(String, long)}, and also what the consumer reads. The consumer need not
     * have a position yet.
     */
    public long rewind(String name, String streams, long offset) {
        Optional<String> checked = Optional.of(new Assignment(name, streams).streams());
        return change(name, (last, old) -> rewound(name, last, old, checked, offset))
                .generation();
    }

    /** Keeps the owner: a free name would let another instance start while the owner's handler still runs. */
    static StoredPosition rewound(
            String name, FeedPage last, Optional<StoredPosition> old, Optional<String> streams, long offset) {
        if (offset < last.start() || offset > last.committed()) {
            throw new IllegalArgumentException("Invalid offset " + offset + ": the log starts at " + last.start()
                    + " and ends at " + last.committed());
        }
        return new StoredPosition(
                streams.orElseGet(() ->
                        required(name, old, ", or give its streams (--streams)").streams()),
                offset,
                nextGeneration(last, old),
                old.map(StoredPosition::owner).orElse(""),
                old.map(StoredPosition::leaseMs).orElse(0L),
                0,
                0,
                old.map(StoredPosition::setbacks).orElse(Setbacks.NONE));
    }

    /** No generation is above the offset of its entry, so the end of the log is above every unknown one. */
    private static long nextGeneration(FeedPage last, Optional<StoredPosition> old) {
        boolean isNew = last.entries().isEmpty() && !last.erased() && last.start() == 0;
        return old.map(position -> position.generation() + (position.isDeleted() ? 0 : 1))
                .orElse(isNew ? 0 : last.committed());
    }

    private static StoredPosition required(String name, Optional<StoredPosition> old, String advice) {
        return old.filter(position -> !position.isDeleted())
                .orElseThrow(() -> new IllegalArgumentException(
                        "Consumer " + name + " has no valid position; check the name" + advice));
    }

    /**
     * Asks the consumer to deliver its failed entries again, before any further entry. Returns at once: an instance does the
     * work, now or at its next start. An entry that fails again is set aside again. If records were trimmed, the consumer
     * {@linkplain ConsumerStatus#mayHaveLost shows a loss}.
     *
     * @return the number of entries
     * @throws IllegalArgumentException if the consumer has no valid position
     */
    public long retry(String name) {
        return change(name, (last, old) -> {
                    StoredPosition stored = required(name, old, "");
                    Assignment assignment = new Assignment(name, stored.streams());
                    Setbacks setbacks = stored.setbacks();
                    Records records = records(assignment, last, setbacks.retried(), Long.MAX_VALUE);
                    boolean isNoLoss =
                            records.count() < setbacks.failed() && areErased(assignment, last, setbacks.retried());
                    return retrying(stored, records, isNoLoss ? 0 : last.start());
                })
                .setbacks()
                .failed();
    }

    static StoredPosition retrying(StoredPosition stored, Records records, long logStart) {
        Setbacks before = stored.setbacks();
        boolean isTrimmed = records.count() < before.failed() && logStart > before.retried();
        return stored.with(new Setbacks(
                records.count(),
                records.count() == 0 ? before.retried() : records.first(),
                records.end(),
                isTrimmed ? logStart : before.lostBelow()));
    }

    /**
     * Accepts that the consumer's failed and lost entries stay unhandled, so that lists and metrics no longer show them. The
     * records stay in {@code failed:NAME}.
     *
     * @throws IllegalArgumentException if the consumer has no valid position
     */
    public void dismiss(String name) {
        change(name, (last, old) -> dismissed(required(name, old, ""), last));
    }

    /** A position behind the log's start would show its loss again. */
    static StoredPosition dismissed(StoredPosition stored, FeedPage last) {
        return new StoredPosition(
                stored.streams(),
                Math.max(stored.next(), last.start()),
                stored.generation(),
                stored.owner(),
                stored.leaseMs(),
                0,
                stored.next() < last.start() ? 0 : stored.attempts(),
                Setbacks.dismissedBelow(last.committed()));
    }

    /**
     * Removes a consumer from lists and metrics. Its running instances {@linkplain LogConsumer#ended end}. An instance that starts
     * later is a new consumer, and begins at the start of the log.
     *
     * @throws IllegalArgumentException if there is no such consumer
     */
    public void delete(String name) {
        change(name, (last, old) -> {
            if (last.entries().isEmpty() && !last.erased()
                    || old.filter(StoredPosition::isDeleted).isPresent()) {
                throw new IllegalArgumentException("There is no consumer " + name + "; check the name");
            }
            return StoredPosition.deleted(nextGeneration(last, old), last.committed());
        });
    }

    /**
     * Replaces the newest position, on the condition that it still is the newest. A busy owner would always win that race
     * against a distant operator, so a {@linkplain StoredPosition#hold hold} stops the owner.
     *
     * @param change receives the read of the position's stream, and the position if that is valid
     */
    private StoredPosition change(String name, BiFunction<FeedPage, Optional<StoredPosition>, StoredPosition> change) {
        LogStream positions = log.stream(Assignment.positionStream(name));
        for (int attempt = 1; ; attempt++) {
            FeedPage last = await(positions.readLast());
            Optional<FeedEvent.Entry> newest =
                    last.entries().stream().findFirst().flatMap(entry -> beforeHold(entry, last));
            StoredPosition changed =
                    change.apply(last, newest.flatMap(entry -> StoredPosition.parse(entry.offset(), entry.message())));
            try {
                await(positions.append(changed.toJson(), new AppendOptions().expectedEnd(last.next())));
                return changed;
            } catch (RefusedException e) {
                if (!"end-moved".equals(e.type()) || attempt == MAX_CHANGE_ATTEMPTS) {
                    throw e;
                }
            }
            if (attempt % ATTEMPTS_BEFORE_HOLD == 0) {
                await(positions.append(
                        StoredPosition.hold(newest.map(FeedEvent.Entry::offset).orElse(last.start()))));
            }
        }
    }

    /** Returns the newest entry of the position's stream that is no hold. */
    private Optional<FeedEvent.Entry> beforeHold(FeedEvent.Entry newest, FeedPage last) {
        Optional<Long> from = StoredPosition.heldFrom(newest);
        if (from.isEmpty()) {
            return Optional.of(newest);
        }
        Optional<FeedEvent.Entry> found = Optional.empty();
        for (long next = Math.max(from.get(), last.start()); next <= newest.offset(); ) {
            FeedPage page = await(log.feed(newest.stream())
                    .read(new Bookmark(newest.logId(), next), newest.bookmark(), PAGE_ENTRIES, Level.LINEARIZABLE));
            for (FeedEvent.Entry entry : page.entries()) {
                found = StoredPosition.heldFrom(entry).isEmpty() ? Optional.of(entry) : found;
            }
            next = page.next().offset();
        }
        return found;
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof LogException known ? known : e;
        }
    }
}
