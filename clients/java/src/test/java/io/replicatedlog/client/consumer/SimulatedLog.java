package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.HashSet;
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

    final Set<Long> erased = new HashSet<>();

    String id = "log-0";
    int start;

    /** The failure of every append; {@code null} for none. */
    Failure.Kind refusal;

    /** The last time at which a position followed no other one, or a deletion, so that an earlier owner was not fenced. */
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
        if (stream.equals(BILLING.positionStream())
                && position().filter(last -> !last.isDeleted()).isEmpty()) {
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
            if (entry.stream().equals(BILLING.positionStream()) && !isHold(entry)) {
                return parse(offset, entry.message());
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

    static boolean isHold(Entry entry) {
        return entry.message().startsWith("{\"hold\":");
    }

    /** Returns whether the consumer has to handle the entry at an offset. */
    boolean isOrder(long offset) {
        return entries.get((int) offset).stream().startsWith("order-") && !erased.contains(offset);
    }

    /** Returns whether the log still has the entry of an attempt, which may be from before a restore. */
    boolean descendsFrom(Attempt attempt) {
        return attempt.offset() < end() && entries.get((int) attempt.offset()).timestamp() == attempt.timestamp();
    }

    static StoredPosition parse(Entry entry) {
        return StoredPosition.require(entry.offset(), entry.message());
    }

    /** @return empty for an invalid position */
    static Optional<StoredPosition> parse(long offset, String message) {
        try {
            return Optional.of(StoredPosition.require(offset, message));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    void erase(long offset) {
        erased.add(offset);
        append(Erasure.STREAM, Erasure.ofEntry(offset).message(""));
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

    /** Trims, and appends a trimmed position again, as the primary does. */
    void trimAndKeep(int before) {
        Optional<Entry> known = lastPosition()
                .filter(last -> parse(last.offset(), last.message())
                        .filter(one -> !one.isDeleted())
                        .isPresent());
        start = before;
        if (lastPosition().isEmpty()) {
            known.ifPresent(
                    last -> append(last.stream(), last.message().replaceFirst("\"serial\":\\d+", "\"serial\":0")));
        }
    }

    /** Makes a new log of the entries below an offset. */
    void restore(int end) {
        id += "0";
        entries.subList(end, end()).clear();
        entries.replaceAll(old -> new Entry(id, old.offset(), 0, old.timestamp(), old.stream(), old.message()));
        followers.forEach(Runnable::run);
    }
}
