package io.replicatedlog.consumers;

import static io.replicatedlog.consumers.ConsumerPosition.FAILED;
import static io.replicatedlog.consumers.ConsumerPosition.LOST_BELOW;
import static io.replicatedlog.consumers.ConsumerPosition.RETRIED;

import io.replicatedlog.consumers.ConsumerState.Failing;
import io.replicatedlog.log.Entry;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** One consumer in a {@link ConsumerSurvey}, with the searches that outlast its positions. Not thread-safe. */
final class WatchedConsumer {

    final ConsumerName name;

    private final ConsumerLog log;
    private final Clock clock;

    private ConsumerPosition position;

    /** {@code null} unless the position is usable. */
    private UnreadSearch unread;

    private FailedRecords records;

    /** The time since which the position has not moved. */
    private long restingSinceMs;

    /** Set if the position's entry may be erased by now. */
    private boolean isInDoubt;

    WatchedConsumer(ConsumerLog log, ConsumerName name, long last, Clock clock) {
        this.log = log;
        this.name = name;
        this.clock = clock;
        this.records = new FailedRecords(log, name, UnreadSearch.MAX_COUNTED);
        this.position = ConsumerPosition.erased(last);
        this.isInDoubt = true;
    }

    ConsumerPosition position() {
        return position;
    }

    /** Reads the newest position, unless that is known. A position that is trimmed meanwhile stays. */
    void refresh(long last) {
        if (last != position.offset() || isInDoubt) {
            isInDoubt = false;
            log.entry(last).ifPresent(this::use);
        }
    }

    private void use(Entry entry) {
        position = entry.kind() == Entry.Kind.ERASED
                ? ConsumerPosition.erased(entry.offset())
                : ConsumerPosition.of(entry);
        if (!position.isUsable()) {
            unread = null;
        } else if (unread == null || !unread.serves(position)) {
            unread = new UnreadSearch(log, name, position);
            restingSinceMs = clock.nowMs();
        }
    }

    /** An erasure may take the position, an unread entry, or a failed record. */
    void noteErasure() {
        isInDoubt = true;
        records = new FailedRecords(log, name, UnreadSearch.MAX_COUNTED);
        if (unread != null) {
            unread.forgetFound();
        }
    }

    /** Continues the search for unread entries. */
    void search(long end, int enough, BooleanSupplier hasTime) {
        if (unread != null) {
            unread.proceed(end, enough, hasTime);
        }
    }

    /** The position that replaces a trimmed one. It passes the entries that the search has examined. */
    String keptPosition() {
        return position.with(ConsumerPosition.NEXT, unread.handledEnd()).message();
    }

    /** The position with its right number of failed entries; empty unless erased records have made that number too high. */
    Optional<String> correctedPosition(long end) {
        long open = records.open(position, end).length;
        return records.lacksOnlyErased(position, open)
                ? Optional.of(position.with(FAILED, open).message())
                : Optional.empty();
    }

    /** Returns whether the consumer has an unread or a failed entry below an offset, or may have one. */
    boolean hasEntryBefore(long offset) {
        return unread.firstPossible() < offset || records.open(position, offset).length > 0;
    }

    ConsumerState state(long end, HandlerErrors errors) {
        if (unread == null) {
            return ConsumerState.invalid(name, position);
        }

        long open = records.open(position, end).length;
        return new ConsumerState(
                name,
                position,
                Optional.of(unread.proceed(end, 0, () -> false)),
                position.failing().stream()
                        .flatMap(one -> failing(one, errors).stream())
                        .toList(),
                records.lacksOnlyErased(position, open)
                        ? open
                        : Math.max(open, position.number(FAILED)), // it outlasts a trim
                unread.hasMetTrim() || position.number(LOST_BELOW) > 0,
                clock.nowMs() - restingSinceMs);
    }

    /** Empty for an erased entry. */
    private Optional<Failing> failing(ConsumerPosition.Failure failure, HandlerErrors errors) {
        Optional<Entry> entry = log.header(failure.offset());
        Optional<String> stream = failure.record() > 0
                ? records.read(failure.record())
                        .filter(record -> record.offset() == failure.offset())
                        .map(FailedEntry::stream)
                : Optional.of(entry.map(Entry::stream).orElse(""));
        return stream.filter(any ->
                        entry.filter(one -> one.kind() == Entry.Kind.ERASED).isEmpty())
                .map(of -> new Failing(
                        failure.offset(),
                        of,
                        failure.attempts(),
                        entry.isPresent() || failure.record() > 0
                                ? errors.of(name, failure.offset()).orElse("")
                                : ""));
    }

    /** The open records from an offset on, without their copies. */
    List<FailedEntry> failedEntries(long from, long end, int most) {
        ConsumerPosition later = position.with(RETRIED, Math.max(from, position.number(RETRIED)));
        return LongStream.of(
                        new FailedRecords(log, name, most + position.closed().size()).open(later, end))
                .limit(most)
                .mapToObj(records::read)
                .flatMap(Optional::stream)
                .map(FailedEntry::withoutCopy)
                .toList();
    }
}
