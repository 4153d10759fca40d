package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Vote;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.util.Optional;

/**
 * The changes of a candidate to its log before it leads: it makes the log equal to the most up-to-date one. Each change
 * fails once this node has voted in or follows a higher epoch.
 *
 * <p>Stateless. Not thread-safe: guarded by the monitor of the {@link Replica}.
 */
final class CandidateLog {

    private final Log log;
    private final IdentityStore store;
    private final CommittedOffset committed;
    private final LogComparison comparison;
    private final MatchedLog matchedLog;

    CandidateLog(
            Log log, IdentityStore store, CommittedOffset committed, LogComparison comparison, MatchedLog matchedLog) {
        this.log = log;
        this.store = store;
        this.committed = committed;
        this.comparison = comparison;
        this.matchedLog = matchedLog;
    }

    /** As {@link Replica#adopt}. */
    long adopt(long epoch, Records records) {
        prepare(epoch);
        long same = comparison.sameUntil(records, Math.min(records.end(), log.end()));
        if (same < records.end()) {
            if (records.version() > store.load().recordVersion()) {
                store.update(identity -> identity.withRecords(records.version()));
            }
            truncateTo(same);
            log.append(records.from(same));
        }
        return records.end();
    }

    /** As {@link Replica#resetTo}. */
    void resetTo(long epoch, long start, long previousEpoch) {
        prepare(epoch);
        if (start <= log.end()) {
            requireNotCommitted(start - 1);
        }
        matchedLog.resetTo(start, previousEpoch);
    }

    /** As {@link Replica#truncate}. */
    void truncate(long epoch, long end) {
        prepare(epoch);
        truncateTo(end);
    }

    /** As {@link Replica#truncateIncompleteAppend}. */
    void truncateIncompleteAppend(long epoch) {
        prepare(epoch);
        log.truncate(log.appendBoundaryAtOrBefore(log.end()));
    }

    /** Requires that this node is a candidate in the epoch. Its changed log has to be compared with the next primary's. */
    private void prepare(long epoch) {
        Identity identity = store.load();
        Optional<Vote> own = Optional.of(new Vote(epoch, identity.node()));
        if (identity.epoch() > epoch || !identity.vote().equals(own)) {
            throw new IllegalStateException("The election in epoch " + epoch
                    + " was given up: this node has voted in or follows epoch " + identity.epoch());
        }
        matchedLog.setMatched(0);
    }

    private void truncateTo(long end) {
        if (end < log.end()) {
            requireNotCommitted(end);
        }
        log.truncate(end);
    }

    private void requireNotCommitted(long offset) {
        if (offset < committed.get()) {
            throw new IllegalStateException("Everything below offset " + committed.get()
                    + " is committed here, but the other node's log differs at offset " + offset);
        }
    }
}
