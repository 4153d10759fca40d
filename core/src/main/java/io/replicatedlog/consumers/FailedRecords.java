package io.replicatedlog.consumers;

import static io.replicatedlog.consumers.ConsumerPosition.FAILED;
import static io.replicatedlog.consumers.ConsumerPosition.RETRIED;

import io.replicatedlog.log.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The open records of one consumer: those that are not retried, dismissed, erased or trimmed. Keeps their offsets, so a later
 * position costs only the new records. The caller replaces this object after an erasure. Not thread-safe.
 */
final class FailedRecords {

    private static final int AT_ONCE = 10_000;

    private final ConsumerLog log;
    private final String stream;
    private final int most;

    /** The unerased records in {@code [from, end)}. */
    private long[] known = {};

    private long from = Long.MAX_VALUE;
    private long end;

    /** @param most the search ends after about so many records */
    FailedRecords(ConsumerLog log, ConsumerName name, int most) {
        this.log = log;
        this.stream = name.failed();
        this.most = most;
    }

    /** The offsets of the open records below an offset, in order. */
    long[] open(ConsumerPosition position, long until) {
        long first = Math.max(position.number(RETRIED), log.start());
        if (first < from) {
            known = new long[0];
            end = first;
        }
        from = first;
        end = Math.max(end, first);
        LongStream.Builder all = LongStream.builder();
        LongStream.of(known).filter(record -> record >= first).forEach(all);
        for (long count = LongStream.of(known).filter(record -> record >= first).count();
                end < until && count < most; ) {
            ConsumerLog.Slice slice = log.slice(stream, end, until, AT_ONCE);
            LongStream.of(slice.offsets()).forEach(all);
            count += slice.offsets().length;
            end = slice.end();
        }
        known = all.build().toArray();
        Set<Long> closed = position.closed();
        return LongStream.of(known)
                .filter(record -> record < until && !closed.contains(record))
                .toArray();
    }

    /** Returns whether the position counts more than the open records only because some are erased. */
    boolean lacksOnlyErased(ConsumerPosition position, long open) {
        long retried = position.number(RETRIED);
        return open < position.number(FAILED)
                && known.length < most
                && log.hasErased(stream, retried)
                && !log.hasTrimmed(stream, retried);
    }

    /** Returns whether the position counts records that a trim may have taken. */
    boolean lacksTrimmed(ConsumerPosition position, long open) {
        return open < position.number(FAILED)
                && log.start() > position.number(RETRIED)
                && !lacksOnlyErased(position, open);
    }

    /** Empty if the record is erased or trimmed by now, or the offset is not that of a record. */
    Optional<FailedEntry> read(long record) {
        return log.entry(record)
                .filter(entry ->
                        entry.kind() != Entry.Kind.ERASED && entry.stream().equals(stream))
                .map(FailedEntry::of);
    }
}
