package io.replicatedlog.identity;

import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;

/**
 * The position of a node's log, sent with a vote.
 *
 * @param node its id
 * @param votedEpoch the highest epoch in which the node has voted or that it has followed; 0 for none
 * @param currentEpoch the last epoch that the node has followed or started; empty for none
 * @param matched the last epoch whose primary's log was identical to the node's up to the start of that epoch; 0 for
 *     none
 * @param end the end offset of its log, as durable as its storage
 * @param lastEpoch the epoch of the last entry; 0 for none
 * @param committed the highest offset below which the node knows everything to be committed
 * @param isComplete whether the node, by its own records, is sure to hold everything that it has ever acknowledged
 * @param known the acknowledged offsets that its primary has sent; empty if it sent none since the process started
 * @param lineage of its log
 */
public record LogPosition(
        UUID node,
        long votedEpoch,
        Optional<Epoch> currentEpoch,
        long matched,
        long end,
        long lastEpoch,
        long committed,
        boolean isComplete,
        Optional<Holdings> known,
        Lineage lineage) {

    /** Creates the position of a log without ancestors. */
    public LogPosition(
            UUID node,
            long votedEpoch,
            Optional<Epoch> currentEpoch,
            long matched,
            long end,
            long lastEpoch,
            long committed,
            boolean isComplete,
            Optional<Holdings> known) {
        this(node, votedEpoch, currentEpoch, matched, end, lastEpoch, committed, isComplete, known, Lineage.NONE);
    }

    /**
     * Orders logs by how up to date they are: by the last matched epoch, then by length. These are the last normal view
     * and the op-number of Viewstamped Replication (Liskov and Cowling, 2012, section 4.2).
     */
    public static final Comparator<LogPosition> BY_HISTORY =
            Comparator.comparingLong(LogPosition::matched).thenComparingLong(LogPosition::end);

    public boolean isEmpty() {
        return end == 0;
    }

    /** Returns whether the node follows this log, or holds entries of it. */
    public boolean isOf(UUID log) {
        return currentEpoch.filter(followed -> followed.logId().equals(log)).isPresent();
    }

    /** Returns whether this log is more up to date. */
    public boolean isFurtherThan(LogPosition other) {
        return BY_HISTORY.compare(this, other) > 0;
    }

    /** The highest epoch that the node knows; 0 for none. */
    public long epoch() {
        return Math.max(
                votedEpoch, Math.max(lastEpoch, currentEpoch.map(Epoch::number).orElse(0L)));
    }
}
