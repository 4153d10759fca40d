package io.replicatedlog.log.segments;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.FailedCopy;
import io.replicatedlog.log.Log;
import io.replicatedlog.syntax.Erasure;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which records of {@link KeptFiles} a log has erased or trimmed. A record that a failover has removed may have a higher offset
 * than an erasure that came later, so a record also counts as earlier if its epoch is lower. Trims count, because they may have deleted
 * an erasure. Not thread-safe.
 */
final class RemovedMessages {

    private final Erasures byOffset = new Erasures();

    /** The erasures of streams, each with the epoch of its end in place of the offset. */
    private final Erasures byEpoch = new Erasures();

    /** The epochs of entries that were erased by offset. Each may be a client's retry of a record from an earlier epoch. */
    private final Map<Retry, Long> retries = new HashMap<>();

    private final Point start;

    /** The end of the selection that reaches furthest. */
    private final Point furthest;

    /** A place in the history of a log. */
    record Point(long offset, long epoch) {

        static Point startOf(Log log) {
            long start = log.start();
            return new Point(start, start == 0 ? 0 : log.epochAt(start - 1).orElse(0));
        }

        boolean isBefore(Point other) {
            return offset < other.offset || epoch < other.epoch;
        }
    }

    private record Retry(String stream, String fingerprint) {
        Retry(Entry entry) {
            this(entry.stream(), Entry.fingerprint(entry.key()));
        }
    }

    /** Reads the erasures in {@code [from, until)}. */
    RemovedMessages(Log log, long from, long until) {
        byOffset.addFrom(log, from, until).all().forEach(erasure -> addEarlierEpochs(log, erasure));
        start = Point.startOf(log); // read last, so it covers any erasure that was trimmed meanwhile
        long end = byOffset.all().mapToLong(Erasure::before).max().orElse(0);
        furthest = end > start.offset() ? new Point(end, log.epochAt(end).orElse(0)) : start;
    }

    private void addEarlierEpochs(Log log, Erasure erasure) {
        if (!erasure.isOfOneEntry()) {
            log.epochAt(erasure.before()).ifPresent(epoch -> byEpoch.add(new Erasure(erasure.streams(), epoch)));
        } else if (erasure.before() > log.start()) {
            long offset = erasure.before() - 1;
            Entry erased = log.read(offset, 1, 1).headerAt(offset);
            retries.merge(new Retry(erased), erased.epoch(), Math::max);
        }
    }

    boolean includes(Entry entry) {
        return new Point(entry.offset(), entry.epoch()).isBefore(start)
                || selects(entry.offset(), entry.epoch(), entry.stream())
                || entry.epoch() < retries.getOrDefault(new Retry(entry), 0L)
                || FailedCopy.allOf(entry).stream()
                        .anyMatch(copy -> selects(copy.original(), entry.epoch(), copy.stream()));
    }

    private boolean selects(long offset, long epoch, String stream) {
        return byOffset.select(offset, stream) || byEpoch.select(epoch, stream);
    }

    /** As {@link #includes}, for damaged bytes, whose stream is unknown. */
    boolean mayInclude(Point damaged) {
        return damaged.isBefore(furthest);
    }
}
