package io.replicatedlog.primary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.idempotency.EarlierAppend;
import io.replicatedlog.idempotency.KeyedAppend;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.time.Clock;
import java.net.URI;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The log as the primary uses it. The sections of this class are appends, replication, linearizable reads, trims,
 * members and epochs.
 *
 * <p>An epoch starts, is established once enough secondaries follow it, and ends. Only an established epoch accepts
 * appends, and only then does this node surely hold everything that was acknowledged.
 *
 * <p>Thread-safe. Appends, acknowledgements and changes of the epoch exclude each other by this object's monitor, so no
 * waiter or acknowledgement of one epoch counts for another. The monitor is never held while the disk is forced, nor
 * while the records of a batch are read.
 */
public final class PrimaryLog {

    /** A timestamp that is further ahead of this node's clock is taken for wrong. */
    private static final long MAX_AHEAD_MS = 3_600_000;

    private static final String HANDED_OVER = "The log is being switched to the other site";

    private final Log log;
    private final IdentityStore identity;
    private final Settings settings;
    private final Clock clock;

    /**
     * {@code null} while this node has no epoch. Changes only under the monitor, and after the log was cleared: a
     * thread that sees the new epoch sees no entries of the old log.
     */
    private volatile PrimaryEpoch current;

    /** The waiting appends, the acknowledgements of the present epoch, and the committed offset. */
    private final PendingAppends pending;

    /** A key is checked and added under the monitor, so it is used once. */
    private final UsedKeys keys;

    /** The last offset of each stream, with uncommitted entries. Checked and changed under the monitor. */
    private final StreamTails tails;

    /** The waiting linearizable reads. Guarded by the monitor. */
    private final PendingReads reads;

    /** The rounds of calls that confirm reads and refills. Guarded by the monitor. */
    private final AckRounds rounds = new AckRounds();

    /** Of the last entry; 0 if there is none. Guarded by the monitor. */
    private long lastTimestamp;

    /** The offset after the last change of the rules in this epoch; 0 for none. Guarded by the monitor. */
    private long rulesEnd;

    /** Set while the last entry hands the log over to another site, which may be appending already. Guarded by the monitor. */
    private boolean isHandedOver;

    /** Set when the node stops; no append or read is accepted afterwards. Guarded by the monitor. */
    private boolean closed;

    /**
     * Held while an epoch starts, its members change or the log is trimmed, all of which force the disk, and while the rules
     * change. Taken before the monitor. Other appends, acknowledgements and status requests never take it.
     */
    private final ReentrantLock changing = new ReentrantLock();

    /**
     * Immutable settings.
     *
     * @param url of this primary, sent to the secondaries
     * @param maxWaiting how many appends may wait at one time for each number of nodes
     * @param maxStreams how many names of streams there may be
     */
    public record Settings(URI url, int maxWaiting, int maxStreams) {}

    /**
     * Creates a log without an epoch, which accepts no appends until {@link #start}.
     *
     * @param log written by this object alone during an epoch
     * @param identity stores each epoch before it is used
     * @param pending receives acknowledgements from this object alone
     * @param reads used by this object alone
     * @param streams of committed entries
     * @param keyIndex holds the older idempotency keys
     */
    public PrimaryLog(
            Log log,
            IdentityStore identity,
            PendingAppends pending,
            PendingReads reads,
            NamedStreams streams,
            UsedKeys.Place keyIndex,
            Settings settings,
            Clock clock) {
        this.log = log;
        this.identity = identity;
        this.pending = pending;
        this.reads = reads;
        this.settings = settings;
        this.tails = new StreamTails(streams, settings.maxStreams());
        this.clock = clock;
        this.keys = new UsedKeys(log, pending::committed, () -> identity.load().firstLogId(), keyIndex, clock);
    }

    // --- Appends

    /**
     * Appends entries at consecutive offsets, all of them or none. Returns at once; the outcome completes when enough
     * nodes hold them. If the key is known, this stores nothing, and the outcome is that of the first append, whose condition on the end
     * was met then. The caller wakes the disk and the replicators, and has a refusal confirmed; see
     * {@link AppendIntake.Appender#replicateAndForce}.
     *
     * @param deadlineMs when to stop waiting, on the clock of {@link PendingAppends#expire}
     * @param only the epoch in which the append must be accepted; empty for any
     * @return the append, with the outcome of the last of the entries
     * @throws RequestRefusedException if too many appends are waiting, no epoch is established, this log is closed, the
     *     key was used for other messages or may have been forgotten, or the keys of earlier epochs have not been read
     *     yet; nothing was stored
     * @throws OtherLogException if the client expects another log; nothing was stored
     * @throws EndMovedException if the log does not end where the client expected; nothing was stored
     * @throws StreamMovedException if a stream has entries that the client did not expect; nothing was stored
     * @throws io.replicatedlog.log.LogFullException if the disk is full; nothing was stored
     * @throws io.replicatedlog.log.StorageException if the storage has failed; its message says whether entries may be
     *     stored
     */
    public Append.Accepted append(Append append, long deadlineMs, Optional<Epoch> only) {
        return append(append, deadlineMs, () -> requireEpoch(only));
    }

    /**
     * As {@link #append(Append, long, Optional)}, for an erasure or a change of the rules.
     *
     * @throws RequestRefusedException also if the rules have changed since the mark
     */
    Append.Accepted append(Append append, long deadlineMs, RulesMark checked) {
        if (append.kind() != Entry.Kind.RULES) {
            return append(append, deadlineMs, () -> requireRules(checked));
        }
        changing.lock(); // a running trim would otherwise end after a new hold is committed
        try {
            return append(append, deadlineMs, () -> requireRules(checked));
        } finally {
            changing.unlock();
        }
    }

    /** @param only throws if the append must not be accepted now; runs under the monitor */
    private Append.Accepted append(Append append, long deadlineMs, Runnable only) {
        try {
            return lookUpAndAccept(append, deadlineMs, only);
        } catch (RequestRefusedException e) {
            if (e.reason() != Reason.TOO_MANY_STREAMS) {
                throw e;
            }
            tails.forgetTrimmed();
            return lookUpAndAccept(append, deadlineMs, only);
        }
    }

    /** Asks the indexes without the monitor, because they may wait for the disk. */
    private Append.Accepted lookUpAndAccept(Append append, long deadlineMs, Runnable only) {
        StreamTails.Lookup streams = tails.lookUp(append.streams());
        Optional<UsedKeys.Lookup> key = append.key().isEmpty()
                ? Optional.empty()
                : Optional.of(keys.lookUp(new KeyedAppend(
                        append.key(),
                        sinceHere(append.since()),
                        append.messages(),
                        append.streams().names())));
        synchronized (this) {
            if (!tails.isOutdated(streams) && key.filter(keys::isOutdated).isEmpty()) {
                return accept(append, streams, key, deadlineMs, only);
            }
        }
        return tails.pinned(() -> lookUpAndAccept(append, deadlineMs, only));
    }

    /** A client may have seen more of the parent than this log has. Its attempts can then be here only from the fork on. */
    private OptionalLong sinceHere(OptionalLong since) {
        List<Lineage.Fork> forks = identity.load().lineage().forks();
        return since.orElse(0) > log.end() && !forks.isEmpty()
                ? OptionalLong.of(forks.getLast().offset())
                : since;
    }

    /** The steps of an append. Called under the monitor, so a condition still holds when the entries are written. */
    private Append.Accepted accept(
            Append append, StreamTails.Lookup streams, Optional<UsedKeys.Lookup> key, long deadlineMs, Runnable only) {
        // Check that this node accepts the append.
        requireAccepting(append, only);
        Epoch epoch = current.id();
        WriteQuorum w = append.w();

        // Check the key before the conditions. An append that expected the end 7 has itself moved the end to 8, and
        // its repetition must succeed.
        Optional<EarlierAppend> earlier = key.flatMap(keys::decide);
        if (earlier.isPresent()) {
            EarlierAppend known = earlier.get();
            return new Append.Accepted(epoch, known.timestamp(), pending.await(known.last(), w, deadlineMs));
        }

        // Check the client's conditions.
        if (!append.expectedEnds().isEmpty() && !append.expectedEnds().contains(log.end())) {
            throw new EndMovedException(append.expectedEnds(), log.end());
        }
        if (append.kind() == Entry.Kind.MESSAGE) { // the limit of streams must prevent no erasure and no hold
            tails.check(append.streams(), streams, log.start(), log.end());
        }

        // Append. The entries are not durable yet, unless the log is in memory.
        long timestamp = nextTimestamp();
        long first = log.append(epoch.number(), timestamp, labels(append, streams), append.messages());
        long last = first + append.messages().size() - 1;
        tails.appended(append.streams(), streams, first);
        key.ifPresent(used -> keys.add(used, last));
        lastTimestamp = timestamp;
        if (append.kind() == Entry.Kind.RULES) {
            rulesEnd = last + 1;
            isHandedOver = RulesEntry.Switch.of(new String(append.messages().getFirst(), UTF_8))
                    .isPresent();
        }
        pending.appended(first, last + 1);
        current.traced().add(last, append.trace());
        pending.forced(log.durable()); // counts the entries only if the log is in memory

        // Register the waiter. The methods force() and acknowledge() complete it once w nodes hold the last entry.
        return new Append.Accepted(epoch, timestamp, pending.await(last, w, deadlineMs));
    }

    /** Reads by time halve the log, so timestamps must not fall. But a clock that was far ahead must not stop them for long. */
    private long nextTimestamp() {
        long nowMs = clock.wallClockMs();
        return lastTimestamp > nowMs + MAX_AHEAD_MS ? nowMs : Math.max(nowMs, lastTimestamp);
    }

    private void requireAccepting(Append append, Runnable only) {
        if (closed) {
            throw new RequestRefusedException(Reason.STOPPING, "This node is stopping; try again in a moment");
        }
        requireEstablished();
        WriteQuorum w = append.w();
        if (pending.size(w) >= settings.maxWaiting()) {
            throw new RequestRefusedException(
                    Reason.TOO_MANY_WAITING,
                    "The limit of " + settings.maxWaiting() + " appends that wait for " + w.nodes()
                            + " nodes is reached (replicatedlog.max-waiting-appends); try again later or with a"
                            + " lower w");
        }
        only.run();
        UUID logId = current.id().logId();
        if (!append.logId().orElse(logId).equals(logId)) {
            throw new OtherLogException(append.logId().orElseThrow(), logId);
        }
    }

    private void requireEpoch(Optional<Epoch> only) {
        if (only.filter(epoch -> !isCurrent(epoch)).isPresent()) {
            throw new RequestRefusedException(Reason.READ_ONLY, "The epoch ended during this request; try again");
        }
    }

    private synchronized void requireRules(RulesMark checked) {
        requireEpoch(Optional.of(checked.epoch()));
        if (rulesEnd > checked.end()) {
            throw new RequestRefusedException(Reason.READ_ONLY, "The rules changed during this request; try again");
        }
    }

    /**
     * Marks the present end, below which the caller then reads the rules.
     *
     * @throws RequestRefusedException unless this node has an established epoch
     */
    public synchronized RulesMark markRules() {
        requireEstablished();
        return new RulesMark(current.id(), log.end());
    }

    /** The label of each record, with its key, stream, previous entry and writer. */
    private List<byte[]> labels(Append append, StreamTails.Lookup streams) {
        String writer = append.writer();
        List<String> names = append.streams().names();
        if (names.isEmpty()) {
            return Collections.nCopies(
                    append.messages().size(),
                    RecordFormat.label(append.key(), "", RecordFormat.UNKNOWN_PREVIOUS, append.kind(), writer));
        }
        List<Long> previous = tails.previous(append.streams(), streams, log.start(), log.end());
        return IntStream.range(0, names.size())
                .mapToObj(i -> RecordFormat.label(append.key(), names.get(i), previous.get(i), append.kind(), writer))
                .toList();
    }

    /**
     * Makes all appended entries durable, and counts this node among those that hold them.
     *
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public void force() {
        log.force();
        synchronized (this) {
            if (current != null) {
                pending.forced(log.durable());
            }
        }
    }

    /** As {@link UsedKeys#follow}. */
    public void followKeys() {
        synchronized (this) {
            keys.noteCommitted();
        }
        keys.follow();
    }

    /** Returns whether the index of idempotency keys cannot be saved or read. Does not wait. */
    public boolean isKeyIndexFailing() {
        return keys.isIndexFailing();
    }

    // --- Replication

    /**
     * Reads the batch of a replicate call.
     *
     * @return {@code null} if the epoch has ended since the call was planned, or the log has lost the entry before
     */
    public Batch read(Member secondary, ReplicationProgress.Call call) {
        PrimaryEpoch epoch = current;
        if (epoch == null) {
            return null;
        }

        // Read without the monitor, because the disk may be slow.
        long logStart = log.start();
        long from = Math.max(call.from(), logStart); // a secondary without the trimmed entries starts there
        OptionalLong previousEpoch = from == 0 ? OptionalLong.of(0) : log.epochAt(from - 1);
        Records records =
                call.maxEntries() == 0 ? Records.empty(from) : log.read(from, call.maxEntries(), call.maxBytes());
        Identity own = identity.load();

        synchronized (this) {
            if (epoch != current || previousEpoch.isEmpty()) {
                return null;
            }
            boolean isTrusted = epoch.election().isTrusted();
            // Only a complete primary confirms refills; an established epoch makes it complete.
            long confirmedRefill =
                    epoch.isEstablished() || isTrusted ? rounds.confirmedRefill(secondary, isTrusted) : 0;
            // A secondary that stopped following or was emptied receives the members again.
            boolean knowsMembers = epoch.hasStoredMembers(secondary) && isFollowedBy(secondary);
            return new Batch(
                    epoch.id(),
                    previousEpoch.getAsLong(),
                    pending.committed(),
                    epoch.start(),
                    log.end(),
                    logStart,
                    acknowledged(epoch),
                    confirmedRefill,
                    own.node(),
                    settings.url(),
                    knowsMembers ? Optional.empty() : Optional.of(epoch.members()),
                    RecordFormat.VERSION,
                    records,
                    own.lineage());
        }
    }

    /**
     * By node id, the acknowledged offset, rounded down to a whole append, because a candidate truncates an incomplete
     * one.
     */
    private Map<UUID, Long> acknowledged(PrimaryEpoch epoch) {
        Map<UUID, Long> ends = new HashMap<>();
        epoch.nodes().forEach((member, node) -> ends.put(node, pending.appendBoundaryAtOrBefore(held(member))));
        return ends;
    }

    /** The traces of the appends whose last entry is in the batch. Traces from before a restart are lost. */
    public synchronized List<SpanContext> traces(Batch batch) {
        return isCurrent(batch.currentEpoch())
                ? current.traced().in(batch.records().first(), batch.records().end())
                : List.of();
    }

    /** The round of the calls that are sent now. Pass it to {@link #acknowledge} with the answer of such a call. */
    public long round() {
        return rounds.current();
    }

    /**
     * Records the acknowledgement of a secondary that follows the epoch.
     *
     * @param answered the epoch of the call; an answer to another epoch is ignored
     * @param round of the call
     * @return the offset that the secondary had acknowledged before
     */
    public synchronized long acknowledge(Member secondary, Epoch answered, long round, Acknowledgement answer) {
        if (!isCurrent(answered)) {
            return pending.heldBy(secondary);
        }
        rounds.answered(secondary, round, answer);
        current.acknowledged(secondary, answer);
        long before = pending.acknowledge(secondary, answer.end(), answer.isComplete());
        reads.advance(rounds);
        return before;
    }

    /**
     * Lowers the acknowledged offset of a secondary whose log differs from this one from {@code end} on.
     *
     * @param answered the epoch of the call; an answer to another epoch is ignored
     */
    public synchronized void differs(Member secondary, Epoch answered, long end) {
        if (isCurrent(answered) && end < pending.heldBy(secondary)) {
            pending.acknowledge(secondary, end, pending.counts(secondary));
        }
    }

    /** The offset to try next for a secondary whose log does not match before a call's first entry. */
    public long stepBack(ReplicationProgress.Call call, MismatchException differs) {
        return log.stepBack(Math.min(differs.end(), call.from() - 1), differs.epoch());
    }

    /** Excludes a secondary that refused to follow this epoch. */
    public synchronized void refused(Member secondary, Epoch by) {
        if (isCurrent(by)) {
            rounds.forget(secondary);
            pending.refused(secondary);
        }
    }

    /** The offset that a secondary has acknowledged in this epoch. */
    public long held(Member secondary) {
        return pending.heldBy(secondary);
    }

    /** Returns whether a secondary follows the epoch and counts, according to its last answer. */
    public boolean isFollowedBy(Member secondary) {
        return pending.counts(secondary);
    }

    /**
     * Stores the committed offset for the next start. Call it regularly, and before the node stops.
     *
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public void noteCommitted() {
        PrimaryEpoch epoch = current;
        if (epoch != null) {
            long known = pending.committed();
            identity.update(before -> before.isOf(epoch.id()) ? before.committed(known) : before);
        }
    }

    // --- Linearizable reads, and other confirmations

    /**
     * Finds the offset that a linearizable read must include: the present committed offset, once a majority has
     * answered calls that are sent from now on. This is the ReadIndex of Raft.
     *
     * @param timeoutMs the longest wait in milliseconds; must be the same for all reads
     * @return fails with a {@link NotConfirmedException} if the epoch ends, or if {@link #expireReads} finds that the
     *     time is up
     * @throws NotConfirmedException if no epoch is established, or this log is closed
     * @throws io.replicatedlog.reading.TooManyReadersException if the limit of waiting reads is reached
     */
    public synchronized CompletionStage<ReadIndex> readIndex(long timeoutMs) {
        if (closed || !isEstablished()) {
            throw new NotConfirmedException("This node is not the primary");
        }
        if (isHandedOver) {
            throw new NotConfirmedException(HANDED_OVER);
        }
        CompletionStage<ReadIndex> index =
                reads.await(new ReadIndex(current.id(), pending.committed()), rounds, clock.nowMs() + timeoutMs);
        reads.advance(rounds);
        return index;
    }

    /**
     * Waits until the present entries cannot be lost.
     *
     * @param needsCommit false if it is enough that this node has forced them
     * @param deadlineMs on the clock of {@link PendingAppends#expire}
     * @return fails if the time is up, or the epoch ends
     * @throws NotConfirmedException unless this epoch is the established one
     */
    synchronized CompletionStage<Void> awaitEntries(Optional<Epoch> epoch, boolean needsCommit, long deadlineMs) {
        if (closed || !isEstablished() || !currentEpoch().equals(epoch)) {
            throw new NotConfirmedException("This node is not the primary");
        }
        long end = log.end();
        if (end <= pending.committed()) {
            return CompletableFuture.completedStage(null);
        }
        WriteQuorum w = WriteQuorum.majority(pending.nodes());
        return pending.await(end - 1, needsCommit ? w : new WriteQuorum(1), deadlineMs)
                .handle((outcome, failure) -> {
                    if (failure != null || !outcome.satisfied() || needsCommit && pending.committed() < end) {
                        throw new NotConfirmedException("Its last entries were not committed in time");
                    }
                    return null;
                });
    }

    /** Ends the wait of every linearizable read whose time is up. */
    public synchronized void expireReads() {
        reads.expire(clock.nowMs());
        reads.advance(rounds);
    }

    /** Returns whether linearizable reads are waiting. */
    synchronized boolean hasReads() {
        return !reads.isEmpty();
    }

    // --- Trims

    /**
     * Trims everything below an offset. This is durable here on return; each later batch sends the new start to the
     * secondaries.
     *
     * @param before the new start; at or below the present start, nothing is trimmed
     * @return the start of the log
     * @throws RequestRefusedException if the offset is above the committed one, no epoch is established, or the rules
     *     have changed since the mark; nothing was trimmed
     * @throws io.replicatedlog.log.LogFullException if the disk has no space to store the new start; nothing was
     *     trimmed
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public long trim(long before, RulesMark checked) {
        changing.lock(); // keeps another epoch from starting, and the rules from changing
        try {
            requireEstablished();
            requireRules(checked);
            long committed = pending.committed(); // never falls, also under the next primary
            if (before > committed) {
                throw RequestRefusedException.notCommitted(committed, "be trimmed up to offset " + before);
            }
            tails.beforeTrim();
            log.trim(before);
            return log.start();
        } finally {
            changing.unlock();
        }
    }

    // --- Members

    /** The members of the log; empty without an epoch. */
    public Optional<Members> members() {
        return Optional.ofNullable(current).map(PrimaryEpoch::members);
    }

    /** 1 without an epoch. */
    public int memberCount() {
        return members().map(all -> all.list().size()).orElse(1);
    }

    /**
     * Changes the members by one node, if {@link #requireChangeable} allows it now. The new list is stored before it
     * counts.
     *
     * @param change returns the next list for the present one; the same list if there is nothing to change
     * @return the list that counts now
     * @throws RequestRefusedException if the list cannot be changed now; it has not changed
     * @throws InDoubtException if the epoch ended while the list was stored
     * @throws io.replicatedlog.log.StorageException if the list could not be stored; whether it counts is known later
     */
    public Members changeMembers(UnaryOperator<Members> change) {
        changing.lock();
        try {
            PrimaryEpoch epoch;
            Members next;
            synchronized (this) {
                epoch = current;
                requireChangeable(epoch);
                next = change.apply(epoch.members());
            }
            if (next.equals(epoch.members())) {
                return next;
            }
            Identity now = identity.update(known -> known.isOf(epoch.id()) ? known.changed(next) : known);
            synchronized (this) {
                if (!now.members().equals(Optional.of(next))) {
                    throw RequestRefusedException.membersUnchanged("This node is no longer the primary");
                }
                if (epoch != current) {
                    throw InDoubtException.ofMembers();
                }
                epoch.change(next);
                rounds.change(epoch.others());
                pending.change(epoch.others(), List.copyOf(next.learners().keySet()));
            }
            return next;
        } finally {
            changing.unlock();
        }
    }

    /**
     * The rule for changes of the members. The list changes by one node at a time, and only if a majority of the
     * present members has stored the present list and holds what is committed in this epoch. So any two lists that can
     * elect a primary or commit share a node that knows the newer one (Schultz, Dardik and Tripakis, "Design and
     * Analysis of a Logless Dynamic Reconfiguration Protocol", 2021). With two changes at once, from ABC to ABCDE, the
     * majorities AB and CDE could each elect a primary. Called under the monitor.
     *
     * @param epoch {@code null} if this node is not the primary
     */
    private void requireChangeable(PrimaryEpoch epoch) {
        if (epoch == null || !epoch.isEstablished()) {
            throw RequestRefusedException.membersUnchanged("This node is not the primary");
        }
        if (!epoch.isInstalled()) {
            throw RequestRefusedException.membersUnchanged(
                    "The last change of the members is still in progress: a majority of "
                            + epoch.members().list() + " has not stored it yet");
        }
        if (pending.heldByMajority() < pending.committed()) {
            throw RequestRefusedException.membersUnchanged("Too few of "
                    + epoch.members().list() + " hold all committed entries; wait until they have caught up");
        }
    }

    /** Returns whether a majority of the members has stored the present list, which completes the last change. */
    public synchronized boolean areMembersInstalled() {
        return current != null && current.isInstalled();
    }

    /** Returns whether a receiver has stored the present list. */
    synchronized boolean hasStoredMembers(Member receiver) {
        return current != null && current.hasStoredMembers(receiver);
    }

    /** The learners that surely hold everything that is committed, and so can become members. */
    List<Member> caughtUpLearners() {
        PrimaryEpoch epoch = current;
        if (epoch == null || !epoch.isEstablished()) {
            return List.of();
        }
        return epoch.members().learners().keySet().stream()
                .filter(learner -> isFollowedBy(learner) && held(learner) >= pending.committed())
                .toList();
    }

    // --- Epochs

    /**
     * Starts an epoch with the present entries of the log, whichever epoch wrote them. They are forced first, because
     * an interrupted copy may have left some that are not durable. An earlier epoch ends first.
     *
     * <p>Meanwhile the caller keeps other writers away from the log. It has already truncated an incomplete append.
     *
     * @throws io.replicatedlog.log.StorageException if forcing the log or storing the epoch failed; then there is no
     *     epoch
     * @throws IllegalStateException if this node has meanwhile voted in a higher epoch, has voted for another node in
     *     this one, or has already been the primary in it
     */
    public void start(ElectionResult next) {
        changing.lock();
        try {
            stepDown("This primary started another epoch while this append waited");
            long incarnation = log.incarnation();
            log.force();
            Records last = log.read(Math.max(log.start(), log.end() - 1), 1, 1);
            boolean endsWithSwitch = RulesEntry.Switch.before(
                            log.end(), log, next.currentEpoch().logId())
                    .filter(entry -> Members.parse(entry.members()).turn()
                            > next.members().turn())
                    .isPresent();
            identity.update(before -> started(before, next));
            start(next, incarnation, last.isEmpty() ? 0 : last.timestampAt(last.first()), endsWithSwitch);
        } finally {
            changing.unlock();
        }
    }

    private Identity started(Identity before, ElectionResult next) {
        long epoch = next.currentEpoch().number();
        boolean isUsed = before.currentEpoch()
                .filter(currentEpoch -> currentEpoch.number() >= epoch)
                .isPresent();
        boolean isOthers =
                before.epoch() == epoch && !before.vote().equals(Optional.of(new Vote(epoch, before.node())));
        if (isUsed || isOthers || before.epoch() > epoch) {
            throw new IllegalStateException(
                    "Cannot start epoch " + epoch + ": this node has voted in or followed epoch " + before.epoch());
        }
        Identity started = before.leading(next.currentEpoch(), settings.url(), next.members())
                .withRecords(RecordFormat.VERSION);
        // A node without a log id has no entries, or restored ones. Those count as committed.
        boolean keepsEntries = before.currentEpoch().isEmpty()
                || before.isOf(next.currentEpoch().logId());
        return keepsEntries ? started.committed(pending.committed()) : started;
    }

    private synchronized void start(ElectionResult next, long incarnation, long timestamp, boolean endsWithSwitch) {
        if (!identity.load().isOf(next.currentEpoch())) {
            throw new IllegalStateException(
                    "This node followed another epoch before " + next.currentEpoch() + " started");
        }
        PrimaryEpoch started = new PrimaryEpoch(next, new Member(settings.url()), log.end(), incarnation);
        Members members = next.members();
        // Keys and conditions apply to all entries below the start, whichever epoch wrote them.
        keys.start(started.start());
        lastTimestamp = timestamp;
        rulesEnd = 0;
        isHandedOver = endsWithSwitch;
        tails.start(started.start());
        rounds.start(started.others(), members.version().counter() > 0);
        pending.start(started.others(), List.copyOf(members.learners().keySet()));
        current = started;
        pending.forced(log.durable());
    }

    /** Returns whether enough secondaries follow the epoch, and it is not established yet. */
    public boolean canBeEstablished() {
        PrimaryEpoch epoch = current;
        return epoch != null
                && !epoch.isEstablished()
                && pending.holders(epoch.start()) >= epoch.election().followersNeeded();
    }

    /**
     * Establishes the epoch if enough secondaries have matched the log up to where the epoch started. From now on
     * appends are accepted, and all earlier entries are committed. Before that, this node stores that it surely holds
     * every acknowledged entry.
     *
     * @return whether this call has established the epoch
     * @throws io.replicatedlog.log.StorageException if storing that failed
     */
    public boolean establish() {
        PrimaryEpoch epoch;
        synchronized (this) {
            if (!canBeEstablished()) {
                return false;
            }
            epoch = current;
        }
        Identity now = identity.update(before ->
                before.isOf(epoch.id()) && log.incarnation() == epoch.incarnation() ? before.complete() : before);
        synchronized (this) {
            boolean isNew = epoch == current && !epoch.isEstablished() && now.isOf(epoch.id()) && now.isComplete();
            if (isNew) {
                epoch.establish();
                pending.established(epoch.start());
            }
            return isNew;
        }
    }

    /** Returns whether this node has an established epoch. */
    public boolean isEstablished() {
        PrimaryEpoch epoch = current;
        return epoch != null && epoch.isEstablished();
    }

    /** @throws RequestRefusedException unless this node has an established epoch, in which the log may change */
    private synchronized void requireEstablished() {
        if (isHandedOver) {
            throw new RequestRefusedException(Reason.READ_ONLY, HANDED_OVER + "; try again in a moment");
        }
        if (!isEstablished()) {
            throw new RequestRefusedException(Reason.READ_ONLY, "The primary is recovering; try again in a moment");
        }
    }

    /**
     * Ends the epoch, if there is one. Before this returns, every waiter receives the outcome "unknown".
     *
     * @param why for clients, a sentence without its full stop
     */
    public void stepDown(String why) {
        stepDownBelow(Long.MAX_VALUE, why).ifPresent(Runnable::run);
    }

    /**
     * Ends this epoch, unless it is over; every waiter receives the outcome "unknown".
     *
     * @return whether this call has ended the epoch
     */
    public boolean stepDown(Epoch one, String why) {
        Runnable answers;
        synchronized (this) {
            if (!isCurrent(one)) {
                return false;
            }
            answers = clear(why);
        }
        answers.run();
        return true;
    }

    /**
     * Ends the epoch if it is lower than this one.
     *
     * @return sends every waiter the outcome "unknown", to be run without a lock; empty if there was no such epoch
     */
    public synchronized Optional<Runnable> stepDownBelow(long epoch, String why) {
        return current == null || current.id().number() >= epoch ? Optional.empty() : Optional.of(clear(why));
    }

    private Runnable clear(String why) {
        current = null;
        keys.end();
        return withReads(pending.fail(InDoubtException.ofAppend(why)), "This node is no longer the primary");
    }

    private boolean isCurrent(Epoch epoch) {
        return current != null && current.id().equals(epoch);
    }

    /** Fails the linearizable reads too, once the result is run. */
    private Runnable withReads(Runnable waiters, String why) {
        Runnable readers = reads.fail(new NotConfirmedException(why));
        return () -> {
            waiters.run();
            readers.run();
        };
    }

    /**
     * Starts a new, empty log in a higher epoch, which accepts appends at once. Every waiter receives the outcome
     * "unknown". Meanwhile the caller keeps other writers away from the log.
     *
     * @param list its members
     * @throws io.replicatedlog.log.StorageException if that failed; then there is no epoch
     */
    public Epoch reset(UUID logId, Members list) {
        changing.lock();
        try {
            stepDown("The log was replaced by a new one while this append waited");
            long epoch = identity.load().epoch() + 1;
            ElectionResult next = new ElectionResult(new Epoch(logId, epoch), list.inEpoch(epoch), 0, false);
            log.clear();
            pending.startOver();
            identity.update(before -> started(before.descending(Lineage.NONE), next));
            start(next, log.incarnation(), 0, false);
            establish();
            return next.currentEpoch();
        } finally {
            changing.unlock();
        }
    }

    /**
     * Refuses all further appends. Every waiter receives the outcome "unknown". The acknowledgements stay, because a
     * transfer of leadership may still need them.
     *
     * @return how many appends were waiting
     */
    public int close() {
        int waiting;
        Runnable answers;
        synchronized (this) {
            closed = true;
            waiting = pending.size();
            answers = withReads(
                    pending.failWaiters(InDoubtException.ofAppend("The node stopped while this append waited")),
                    "The node is stopping");
        }
        answers.run();
        keys.close();
        return waiting;
    }

    /** The present epoch; empty while this node is not the primary. */
    public Optional<Epoch> currentEpoch() {
        return Optional.ofNullable(current).map(PrimaryEpoch::id);
    }

    /** The id of the log on this node, also on a secondary; empty before the node has a log. */
    public Optional<UUID> logId() {
        return identity.load().logId();
    }

    public long end() {
        return log.end();
    }

    /** Everything below this offset is committed, according to this node. */
    public long committed() {
        return pending.committed();
    }
}
