package io.replicatedlog.secondary;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.Holdings;
import io.replicatedlog.protocol.Members;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.secondary.EpochGuard.Caller;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The follower of Raft: stores the batches of the primary, and acknowledges the part of this node's log that is durable
 * and matches the primary's.
 *
 * <p>Thread-safe: guarded by the monitor of the {@link Replica}, which is not held while the log is forced.
 */
final class Follower {

    private final Object monitor;
    private final Log log;
    private final IdentityStore store;
    private final CommittedOffset committed;
    private final Runnable requireResponsive;
    private final Replica.Listener listener;
    private final EpochGuard epochGuard;
    private final LogComparison comparison;
    private final MatchedLog matchedLog;
    private final Refill refill;

    /** The end of the primary's log at its last call; empty before the first call to this process. */
    private volatile OptionalLong primaryEnd = OptionalLong.empty();

    /** The state of the other nodes as reported by the primary; empty before the first call to this process. */
    private volatile Optional<Holdings> holdings = Optional.empty();

    /** @param monitor held by every other change of the log, and by every vote */
    Follower(
            Object monitor,
            Log log,
            IdentityStore store,
            CommittedOffset committed,
            Runnable requireResponsive,
            Replica.Listener listener,
            EpochGuard epochGuard,
            LogComparison comparison,
            MatchedLog matchedLog,
            Refill refill) {
        this.monitor = monitor;
        this.log = log;
        this.store = store;
        this.committed = committed;
        this.requireResponsive = requireResponsive;
        this.listener = listener;
        this.epochGuard = epochGuard;
        this.comparison = comparison;
        this.matchedLog = matchedLog;
        this.refill = refill;
    }

    /**
     * Stores a batch from the primary durably. The steps are those of the receiver of AppendEntries (Ongaro and
     * Ousterhout, 2014, figure 2).
     *
     * @return everything below its end is durable here and identical to the primary's log
     * @throws ReplicationRefusedException if this caller must not write here; the log is unchanged
     * @throws MismatchException if this log differs from the caller's before the batch
     * @throws LogFullException if the disk is full; the log lacks the whole batch
     * @throws StorageException if the entries could not be made durable, or the storage was reopened meanwhile
     */
    Acknowledgement receive(Batch batch) {
        requireResponsive.run();
        Caller caller = Caller.of(batch);
        long incarnation;
        synchronized (monitor) {
            matchedLog.requireReadable();
            incarnation = matchedLog.noticeReopening();

            // Refuse a batch of an earlier epoch, of another log, or of a node that is not the primary of its epoch.
            epochGuard.check(caller, log.end());
            if (refill.detectLoss(batch)) {
                matchedLog.setMatched(Math.min(matchedLog.matched(), log.durable()));
            }
            try {
                restartIfBehind(batch);
                long matched = store.load().isOf(batch.currentEpoch()) ? matchedLog.matched() : 0;
                if (batch.records().first() > log.end() && matched == log.end() && batch.logStart() <= log.end()) {
                    // Buffer records after a gap: this log matches up to its end, and other batches fill the gap.
                    follow(batch);
                    matchedLog.setMatched(matched);
                    matchedLog.buffer(batch.records());
                } else {
                    // Refuse unless the previous entry matches.
                    Records records = comparison.requirePrevious(batch);

                    // Refuse to truncate an entry that may be committed.
                    OptionalLong conflict = comparison.firstConflict(batch, records, matched);
                    conflict.ifPresent(offset -> comparison.requireTruncatable(offset, batch));

                    // Follow this epoch. The store forces it before the log changes.
                    follow(batch);
                    matchedLog.setMatched(Math.max(matched, records.first()));

                    // Truncate what conflicts.
                    conflict.ifPresent(log::truncate);

                    // Append the entries that this log lacks.
                    matchedLog.append(records);
                }
            } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
                matchedLog.requireIncarnation(incarnation); // the log may have become shorter meanwhile
                throw e;
            }
            incarnation = matchedLog.incarnation();
            refill.start(batch.end(), incarnation);
            primaryEnd = OptionalLong.of(batch.end());
            holdings = Optional.of(batch.holdings());
        }

        // Force without the monitor, so that votes and other batches do not wait for the disk.
        log.force();

        synchronized (monitor) {
            // Acknowledge what is durable and matches, unless the storage was reopened or the epoch ended meanwhile.
            long durable = log.durable();
            matchedLog.requireIncarnation(incarnation); // after durable(): a reopened storage may have lost entries
            epochGuard.check(caller, log.end());
            long end = Math.min(matchedLog.matched(), durable);
            long committedBefore = committed.get();
            committed.raise(CommittedOffset.within(log, end, batch.committed()));
            boolean isIdle = batch.records().isEmpty() && committed.get() == committedBefore;
            Identity identity = storeProgress(batch, end, incarnation, isIdle);
            matchedLog.trim(batch.logStart(), end, listener::trims);
            return new Acknowledgement(
                    identity.node(),
                    end,
                    identity.isComplete() ? 0 : refill.number(),
                    batch.members().flatMap(any -> identity.members()).map(Members::version));
        }
    }

    /**
     * Restarts this log at the primary's start if it does not reach or match that. Everything below is committed and no
     * longer needed, so a complete node stays complete: it lacks no acknowledged entry that still counts.
     */
    private void restartIfBehind(Batch batch) {
        if (comparison.isBehindStartOf(batch)) {
            if (log.end() >= batch.logStart()) {
                comparison.requireTruncatable(batch.logStart() - 1, batch);
            }
            follow(batch);
            matchedLog.resetTo(batch.logStart(), batch.previousEpoch());
            matchedLog.setMatched(batch.logStart());
        }
    }

    private void follow(Batch batch) {
        if (!store.load().isOf(batch.currentEpoch().logId())) {
            committed.startOver();
        }
        boolean isNew = epochGuard.follow(Caller.of(batch), log.end());
        if (batch.recordVersion() > store.load().recordVersion()) {
            store.update(identity -> identity.withRecords(batch.recordVersion()));
        }
        listener.follows(batch);
        if (isNew) {
            startOver();
        }
    }

    /**
     * Stores the progress of this node. This happens at once when the node has matched and forced everything up to the
     * start of the epoch, or is refilled without another loss since; otherwise only if the batch brings
     * nothing new, so that readers and later batches do not wait for the disk.
     */
    private Identity storeProgress(Batch batch, long end, long incarnation, boolean isIdle) {
        Identity before = store.load();
        boolean isMatched =
                end >= batch.start() && before.matched() < batch.currentEpoch().number();
        boolean isRefilled = !before.isComplete() && refill.isDone(end, batch.confirmed());
        if (!isMatched && !isRefilled && !isIdle) {
            return before;
        }
        long known = CommittedOffset.within(log, end, committed.get());
        return store.update(identity -> {
            if (!identity.isOf(batch.currentEpoch()) || log.incarnation() != incarnation) {
                return identity;
            }
            Identity matched = isMatched ? identity.matchedEpoch() : identity;
            return (isRefilled ? matched.complete() : matched).committed(known);
        });
    }

    /**
     * Accepts single entries, each with its offset, on behalf of the primary that this node follows.
     *
     * @param sender the epoch of the entries; empty for the one that this node already follows
     * @return the end of this node's log
     * @throws ReplicationRefusedException as {@link #receive(Batch)}
     * @throws LogFullException if the disk is full; the entries before were stored
     */
    Acknowledgement receive(Optional<Epoch> sender, List<Entry> entries) {
        requireResponsive.run();
        synchronized (monitor) {
            matchedLog.noticeReopening();
            if (sender.isEmpty()) {
                epochGuard.requireNotPrimary(log.end());
            }
            sender.map(Caller::of).ifPresent(caller -> {
                epochGuard.check(caller, log.end());
                if (epochGuard.follow(caller, log.end())) {
                    listener.voted(caller.epoch().number());
                    startOver();
                }
            });
            entries.forEach(matchedLog::append);
        }
        long end = log.force();
        return new Acknowledgement(store.load().node(), end, 0);
    }

    /** Forgets everything about the primary's log before following another one. */
    void startOver() {
        forgetComparison();
        primaryEnd = OptionalLong.empty();
    }

    /** Forgets the comparison with the primary's log, after another component has changed this log. */
    void forgetComparison() {
        matchedLog.startOver();
        refill.cancel();
    }

    /** The end of the primary's log at its last call. Takes no lock. */
    OptionalLong primaryEnd() {
        return primaryEnd;
    }

    /** The state of the other nodes as reported by the primary. Takes no lock. */
    Optional<Holdings> holdings() {
        return holdings;
    }
}
