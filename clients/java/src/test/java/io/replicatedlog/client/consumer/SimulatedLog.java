package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;

/** A log with the conditions of the real one. The timestamps are virtual time. */
final class SimulatedLog {

    static final Assignment BILLING = new Assignment("billing", "order-*");

    /** The log refuses an append with this message. */
    static final String REFUSED = "too large";

    /** Also the trimmed entries. */
    final List<Entry> entries = new ArrayList<>();

    final Set<Runnable> followers = new CopyOnWriteArraySet<>();

    String id = "log-0";
    int start;

    /** The failure of every append; {@code null} for none. */
    Failure.Kind refusal;

    /** The last time at which a position followed no other one, so that an earlier owner was not fenced. */
    long unfencedMs;

    /** The periods in which the log answers no request, as pairs of times. */
    final List<long[]> outages = new ArrayList<>();

    private final Timeline time;

    SimulatedLog(Timeline time) {
        this.time = time;
    }

    int end() {
        return entries.size();
    }

    long append(String stream, String message) {
        if (stream.equals(BILLING.positionStream()) && position().isEmpty()) {
            unfencedMs = time.nowMs();
        }
        entries.add(new Entry(id, end(), 0, time.nowMs(), stream, message));
        followers.forEach(Runnable::run);
        return end() - 1;
    }

    Stream<Entry> of(String stream) {
        return entries.stream().filter(entry -> entry.stream().equals(stream));
    }

    /** Returns the newest entry of the position's stream, unless it is trimmed. */
    Optional<Entry> lastPosition() {
        for (int offset = end() - 1; offset >= start; offset--) {
            if (entries.get(offset).stream().equals(BILLING.positionStream())) {
                return Optional.of(entries.get(offset));
            }
        }
        return Optional.empty();
    }

    /** Returns the newest position before any holds, unless it is trimmed or invalid. */
    Optional<StoredPosition> position() {
        for (int offset = end() - 1; offset >= start; offset--) {
            Entry entry = entries.get(offset);
            if (entry.stream().equals(BILLING.positionStream())
                    && StoredPosition.heldFrom(entry).isEmpty()) {
                return StoredPosition.parse(offset, entry.message());
            }
        }
        return Optional.empty();
    }

    /** Returns the time until the log answers again. */
    long awayMs() {
        return outages.isEmpty() ? 0 : Math.max(0, outages.get(outages.size() - 1)[1] - time.nowMs());
    }

    void goAway(long durationMs) {
        if (awayMs() == 0) {
            outages.add(new long[] {time.nowMs(), time.nowMs() + durationMs});
        }
    }

    /** Returns the offsets of the kept records in {@code failed:NAME} from an offset on. */
    List<Long> records(long from) {
        return of(BILLING.failedStream())
                .map(Entry::offset)
                .filter(offset -> offset >= Math.max(from, start))
                .toList();
    }

    static StoredPosition parse(Entry entry) {
        return StoredPosition.parse(entry.offset(), entry.message()).orElseThrow();
    }

    FeedPage readLast() {
        return new FeedPage(lastPosition().stream().toList(), new Bookmark(id, end()), false, start, end());
    }

    /** A stream whose entries are all trimmed is forgotten, so any condition on it holds. */
    Optional<Failure.Kind> check(List<Output> output, Bookmark expected) {
        if (refusal != null) {
            return Optional.of(refusal);
        }
        if (!expected.logId().equals(id)) {
            return Optional.of(Failure.Kind.REPLACED);
        }
        if (output.stream().anyMatch(one -> one.message().equals(REFUSED))) {
            return Optional.of(Failure.Kind.REFUSED);
        }
        return lastPosition().filter(last -> last.offset() >= expected.offset()).map(last -> Failure.Kind.MOVED);
    }

    void rewind(long offset) {
        store(Consumers.rewound(BILLING.name(), readLast(), position(), Optional.of(BILLING.streams()), offset));
    }

    void retry() {
        position().ifPresent(stored -> {
            List<Long> records = records(stored.setbacks().retried());
            store(Consumers.retrying(
                    stored,
                    records.isEmpty()
                            ? Consumers.Records.NONE
                            : new Consumers.Records(
                                    records.size(), records.get(0), records.get(records.size() - 1) + 1),
                    start));
        });
    }

    void dismiss() {
        position().ifPresent(stored -> store(Consumers.dismissed(stored, readLast())));
    }

    /** Trims, and appends a trimmed position again, as the primary does. */
    void trimAndKeep(int before) {
        Optional<StoredPosition> known = position();
        start = before;
        if (lastPosition().isEmpty()) {
            known.ifPresent(stored -> store(stored.with(stored.setbacks())));
        }
    }

    void store(StoredPosition position) {
        append(BILLING.positionStream(), position.toJson());
    }

    /** Makes a new log of the entries below an offset. */
    void restore(int end) {
        id += "0";
        entries.subList(end, end()).clear();
        entries.replaceAll(old -> new Entry(id, old.offset(), 0, old.timestamp(), old.stream(), old.message()));
        followers.forEach(Runnable::run);
    }
}
