package io.replicatedlog.primary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.primary.AppendRefusedException.Reason;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.storage.IdentityStore;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * Accepts appends: checks their keys and conditions, and gives them their offsets.
 *
 * <p>Thread-safe: guarded by the monitor of the {@link PrimaryLog}.
 */
public final class PrimaryAppends {

    private final PrimaryLog primary;
    private final Log log;
    private final IdentityStore identity;
    private final PendingAppends pending;
    private final Commitment commitment;
    private final StreamTails tails;
    private final PrimaryLog.Settings settings;
    private final Clock clock;
    private final IdempotencyWindow window;
    private final KeyReader keys;

    PrimaryAppends(
            PrimaryLog primary,
            Log log,
            IdentityStore identity,
            PendingAppends pending,
            Commitment commitment,
            StreamTails tails,
            PrimaryLog.Settings settings,
            Clock clock,
            Executor background) {
        this.primary = primary;
        this.log = log;
        this.identity = identity;
        this.pending = pending;
        this.commitment = commitment;
        this.tails = tails;
        this.settings = settings;
        this.clock = clock;
        this.window = new IdempotencyWindow(settings.keys());
        this.keys = new KeyReader(log, window, clock, background);
    }

    /**
     * Appends entries at consecutive offsets, all of them or none, and waits until enough nodes hold them. If the key
     * is known, this stores nothing and waits for the entries of the first append instead, whose condition on the end
     * was met then.
     *
     * @param deadlineMs when to stop waiting, on the clock of {@link PendingAppends#expire}
     * @return with the outcome of the last of the entries
     * @throws AppendRefusedException if too many appends are waiting, no epoch is established, this log is closed, the
     *     key was used for other messages or may have been forgotten, or the keys of earlier epochs have not been read
     *     yet; nothing was stored
     * @throws OtherLogException if the client expects another log; nothing was stored
     * @throws EndMovedException if the log does not end where the client expected; nothing was stored
     * @throws StreamMovedException if a stream has entries that the client did not expect; nothing was stored
     * @throws io.replicatedlog.log.LogFullException if the disk is full; nothing was stored
     * @throws io.replicatedlog.log.StorageException if the storage has failed; its message says whether entries may be
     *     stored
     */
    public AcceptedAppend append(Append append, long deadlineMs) {
        return append(append, deadlineMs, Optional.empty());
    }

    /** @param only the epoch in which the append must be accepted; empty for any */
    AcceptedAppend append(Append append, long deadlineMs, Optional<Epoch> only) {
        if (!append.key().isEmpty()) {
            keys.prepare(append.key());
        }
        try {
            return lookUpAndTake(append, deadlineMs, only);
        } catch (AppendRefusedException e) {
            if (e.reason() != Reason.TOO_MANY_STREAMS) {
                throw e;
            }
            tails.forgetTrimmed();
            return lookUpAndTake(append, deadlineMs, only);
        }
    }

    private AcceptedAppend lookUpAndTake(Append append, long deadlineMs, Optional<Epoch> only) {
        StreamTails.Lookup streams = tails.lookUp(append.streams());
        synchronized (primary) {
            if (!tails.isOutdated(streams)) {
                return take(append, streams, deadlineMs, only);
            }
        }
        return tails.pinned(() -> lookUpAndTake(append, deadlineMs, only));
    }

    private AcceptedAppend take(Append append, StreamTails.Lookup streams, long deadlineMs, Optional<Epoch> only) {
        WriteQuorum w = append.w();
        checkAccepts(w);
        Epoch epoch = primary.epoch().id();
        if (!only.orElse(epoch).equals(epoch)) {
            throw new AppendRefusedException(Reason.READ_ONLY, "The epoch ended during this request; try again");
        }
        UUID logId = epoch.logId();
        if (!append.logId().orElse(logId).equals(logId)) {
            throw new OtherLogException(append.logId().orElseThrow(), logId);
        }
        long nowMs = clock.nowMs();
        boolean hasKey = !append.key().isEmpty();
        if (hasKey) {
            Optional<AcceptedAppend> earlier = window.find(append, log.end(), nowMs)
                    .map(known ->
                            new AcceptedAppend(epoch, known.timestamp(), pending.await(known.last(), w, deadlineMs)));
            if (earlier.isPresent()) {
                return earlier.get();
            }
        }
        if (!append.expectedEnds().isEmpty() && !append.expectedEnds().contains(log.end())) {
            throw new EndMovedException(append.expectedEnds(), log.end());
        }
        tails.check(append.streams(), streams, log.start(), log.end());
        long timestamp = clock.wallClockMs();
        long first = log.append(epoch.number(), timestamp, labels(append, streams), append.messages());
        tails.appended(append.streams(), streams, first);
        if (hasKey) {
            window.add(append, first, timestamp, nowMs);
        }
        long last = first + append.messages().size() - 1;
        commitment.appended(first, last + 1);
        primary.epoch().traced().add(last, append.trace());
        primary.countDurable();
        return new AcceptedAppend(epoch, timestamp, pending.await(last, w, deadlineMs));
    }

    private List<byte[]> labels(Append append, StreamTails.Lookup streams) {
        List<String> names = append.streams().names();
        if (names.isEmpty()) {
            return Collections.nCopies(append.messages().size(), RecordFormat.label(append.key(), ""));
        }
        List<Long> previous = identity.load().recordVersion() > 1
                ? tails.previous(append.streams(), streams, log.start(), log.end())
                : Collections.nCopies(names.size(), RecordFormat.UNKNOWN_PREVIOUS);
        return IntStream.range(0, names.size())
                .mapToObj(i -> RecordFormat.label(append.key(), names.get(i), previous.get(i)))
                .toList();
    }

    private void checkAccepts(WriteQuorum w) {
        if (primary.isClosed()) {
            throw new AppendRefusedException(Reason.STOPPING, "This node is stopping; try again in a moment");
        }
        primary.requireEstablished();
        if (pending.size(w) >= settings.maxWaiting()) {
            throw new AppendRefusedException(
                    Reason.TOO_MANY_WAITING,
                    "The limit of " + settings.maxWaiting() + " appends that wait for " + w.nodes()
                            + " nodes is reached (replicatedlog.max-waiting-appends); try again later or with a"
                            + " lower w");
        }
    }

    /**
     * On a secondary, reads the idempotency keys of committed entries, so that few are left to read when this node
     * becomes the primary. Call it regularly.
     */
    public void followKeys() {
        long incarnation = log.incarnation();
        long end = log.end(); // read first: the committed offset of an earlier log may be higher
        long committed = Math.min(end, commitment.offset());
        synchronized (primary) {
            if (primary.epoch() == null) {
                window.require(log.start(), committed, incarnation);
            }
        }
        keys.wake();
    }

    /** An epoch starts: conditions and keys apply to all entries below its start. Called under the monitor. */
    void start(PrimaryEpoch started) {
        window.require(log.start(), started.start(), started.incarnation());
        tails.start(started.start());
    }

    /** Reads the keys that are not known yet, in the background. Called without the monitor. */
    void readKeys() {
        keys.wake();
    }

    /** The epoch has ended: its uncommitted entries may be replaced. Called under the monitor. */
    void end() {
        window.release(commitment.offset());
    }
}
