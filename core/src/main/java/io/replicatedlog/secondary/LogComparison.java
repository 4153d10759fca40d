package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.reading.CommittedOffset;
import java.util.OptionalLong;

/**
 * Compares this node's log with entries of another node, and decides which entries may be truncated. Changes nothing
 * and keeps no state.
 */
final class LogComparison {

    private final Log log;
    private final CommittedOffset committed;
    private final EpochGuard epochGuard;

    LogComparison(Log log, CommittedOffset committed, EpochGuard epochGuard) {
        this.log = log;
        this.committed = committed;
        this.epochGuard = epochGuard;
    }

    /**
     * Refuses records unless this log has the same entry before them: then, by the log matching property of Raft, all
     * entries before them are the same.
     *
     * @param first the offset of the first record
     * @param previousEpoch of the entry before it; 0 for none
     * @throws MismatchException with the offset to continue at
     */
    void requirePrevious(long first, long previousEpoch) {
        OptionalLong held = log.epochAt(first - 1);
        if (first > 0 && (held.isEmpty() || held.getAsLong() != previousEpoch)) {
            long end = log.stepBack(first, previousEpoch);
            throw new MismatchException(end, log.epochBefore(end));
        }
    }

    /** Returns whether the primary's log starts at an offset that this log does not reach or match. */
    boolean isBehindStartOf(Batch batch) {
        long start = batch.logStart();
        return start > log.start()
                && batch.records().first() == start
                && !log.epochAt(start - 1).equals(OptionalLong.of(batch.previousEpoch()));
    }

    /**
     * Refuses a batch unless this log has the same entry before its records.
     *
     * @return the records without those that are trimmed here. These were committed, so every primary has the same ones
     * @throws MismatchException as above
     * @throws io.replicatedlog.protocol.ReplicationRefusedException if the primary's log differs below the start of this
     *     one
     */
    Records requirePrevious(Batch batch) {
        Records records = batch.records();
        long start = log.start();
        if (records.first() <= start && start > 0) {
            if (records.end() < start) {
                return Records.empty(records.end());
            }
            long sentBefore = records.first() == start ? batch.previousEpoch() : records.epochAt(start - 1);
            if (sentBefore != log.epochBefore(start)) {
                throw epochGuard.diverged(start - 1, log.end());
            }
        }
        if (records.first() < start) {
            return records.from(start);
        }
        requirePrevious(records.first(), batch.previousEpoch());
        return records;
    }

    /**
     * The first entry of this log that is not in the primary's: either the batch has a different one at its offset, or
     * the entry is of an earlier epoch and lies after the start of the present one.
     *
     * @param records of the batch, from the start of this log on
     * @param matched everything below was compared before
     */
    OptionalLong firstConflict(Batch batch, Records records, long matched) {
        long until = Math.min(records.end(), log.end());
        long same = sameUntil(records, until);
        if (same < until) {
            return OptionalLong.of(same);
        }
        long known = Math.max(matched, records.end());
        boolean isStale = known >= batch.start()
                && log.epochAt(Math.max(known, log.start() - 1)).orElse(Long.MAX_VALUE)
                        < batch.currentEpoch().number();
        return isStale ? OptionalLong.of(known) : OptionalLong.empty();
    }

    /** @return the first offset of the records, below {@code until}, at which this log has a different entry */
    long sameUntil(Records records, long until) {
        long offset = records.first();
        while (offset < until) {
            Records held = log.read(offset, (int) (until - offset), Math.max(1, records.sizeInBytes()));
            if (held.isEmpty()) {
                throw new IndexOutOfBoundsException(
                        "The log was truncated to offset " + log.end() + " while it was compared");
            }
            long same = held.sameUntil(records);
            if (same < held.end()) {
                return same;
            }
            offset = held.end();
        }
        return Math.max(offset, until);
    }

    /**
     * Refuses a primary whose epoch began without entries that were committed before. Its batches might never reach the difference, if a
     * trim has passed the end of this log.
     */
    void requireCommittedBeforeStart(Batch batch) {
        long known = Math.min(committed.get(), log.end());
        if (known > batch.start()
                && log.epochAt(known - 1).orElse(Long.MAX_VALUE)
                        < batch.currentEpoch().number()) {
            throw epochGuard.diverged(batch.start(), log.end());
        }
    }

    /**
     * Rejects a primary that has committed another entry than this node at the same offset. Its entries are of its own
     * epoch from the start of that epoch on, and none is of a higher one.
     */
    void requireSameCommitted(Batch batch) {
        long offset = Math.min(committed.get(), batch.committed()) - 1;
        long epoch = batch.currentEpoch().number();
        long held = log.epochAt(offset).orElse(epoch);
        if (held > epoch || held < epoch && offset >= batch.start()) {
            throw epochGuard.diverged(offset, log.end());
        }
    }

    /**
     * Refuses to truncate an entry that may be committed. Entries never change, so a different one must be of an
     * earlier epoch and missing in the present primary's log. No client can have received an acknowledgement by a
     * majority for it.
     *
     * @throws io.replicatedlog.protocol.ReplicationRefusedException if the entry must stay
     */
    void requireTruncatable(long offset, Batch batch) {
        Records sent = batch.records();
        long heldEpoch = log.epochAt(offset).orElse(Long.MAX_VALUE);
        boolean isSent = offset >= sent.first() && offset < sent.end();
        if (offset < committed.get()
                || heldEpoch >= batch.currentEpoch().number()
                || isSent && heldEpoch == sent.epochAt(offset)) {
            throw epochGuard.diverged(offset, log.end());
        }
    }
}
