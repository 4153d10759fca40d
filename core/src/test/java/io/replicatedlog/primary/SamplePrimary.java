package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.nodeId;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.idempotency.KeyLimits;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.storage.Note;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.tracing.Tracing;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The primary of three nodes with its clock, log and waiting clients. */
public final class SamplePrimary {

    public static final UUID NODE = new UUID(8, 1);
    public static final URI URL = URI.create("http://primary:8080");
    public static final Members MEMBERS = SampleNodes.members(3);
    public static final UUID LOG_ID = new UUID(1, 1);
    public static final Epoch FIRST = new Epoch(LOG_ID, 1);
    public static final Epoch SECOND = new Epoch(LOG_ID, 2);
    static final int MAX_WAITING = 3;
    static final int MAX_READS = 4;
    static final KeyLimits REMEMBERED = new KeyLimits(4, 1_000);

    public final ManualTime time = new ManualTime();
    public final MeasuredAges ages;
    private final KeyLimits limits;
    private final Note measured;
    final PendingAppends pending;

    /** Runs the callbacks of linearizable reads. */
    final ManualExecutor answers = new ManualExecutor();

    final NodeIds ids = new NodeIds(new Member(URL), NODE);
    public final Log log;
    public final IdentityStore identity;
    public final CommittedOffset committed;
    public final PrimaryLog primary;

    /** The number of calls that replicators have handed to the executor for overlapping calls. */
    int handedOver;

    public SamplePrimary(Log log) {
        this(log, IdentityStore.inMemory(NODE));
    }

    /** Creates the primary like a node that starts with this storage. */
    public SamplePrimary(Log log, IdentityStore identity) {
        this(log, identity, REMEMBERED);
    }

    public SamplePrimary(Log log, IdentityStore identity, KeyLimits keys) {
        this(log, identity, keys, MAX_WAITING);
    }

    SamplePrimary(Log log, IdentityStore identity, KeyLimits keys, int maxWaiting) {
        this(log, identity, new MemoryStore(), keys, maxWaiting, Note.inMemory());
    }

    public SamplePrimary(
            Log log, IdentityStore identity, SortedStore keyIndex, KeyLimits keys, int maxWaiting, Note measured) {
        this.limits = keys;
        this.measured = measured;
        this.log = log;
        this.identity = identity;
        this.committed = new CommittedOffset(identity.load().committed());
        this.pending = SampleNodes.pending(3, committed);
        this.ages = new MeasuredAges(
                new MeasuredAges.Source(
                        log,
                        committed::get,
                        () -> identity.load().currentEpoch().map(Epoch::logId)),
                measured,
                List.of(),
                time);
        this.primary = new PrimaryLog(
                log,
                identity,
                pending,
                new PendingReads(MAX_READS, answers),
                SampleStreams.of(log, committed),
                new UsedKeys.Place(keyIndex, keys, ages, Runnable::run),
                new PrimaryLog.Settings(URL, maxWaiting, SampleStreams.MOST),
                time);
    }

    /**
     * The replicator of this primary to a secondary.
     *
     * @param to receives its calls
     */
    SecondaryReplicator replicator(
            Member secondary,
            Peer to,
            Executor executor,
            SecondaryReplicator.Listener listener,
            SecondaryReplicator.Meters meters) {
        return new SecondaryReplicator(
                secondary,
                to,
                primary,
                new ReplicationProgress(
                        new ReplicationProgress.Limits(100, 100_000, 1_000, 6_000),
                        new Backoff(50, 2_000),
                        new Random(1)),
                0,
                1_000,
                new SecondaryReplicator.Services(executor, this::handOver, time, time, ids, Tracing.none(), listener),
                meters);
    }

    private void handOver(Runnable call) {
        handedOver++;
        call.run();
    }

    /** Another node with the same log and stored ages, whose wall clock is so far ahead of this one's when it starts. */
    public SamplePrimary another(long aheadMs) {
        SamplePrimary other = new SamplePrimary(
                log, IdentityStore.inMemory(new UUID(8, 2)), new MemoryStore(), limits, MAX_WAITING, measured);
        other.time.setWallClock(time.wallClockMs() + aheadMs);
        return other;
    }

    /** Starts an epoch that needs no followers, and establishes it. */
    public SamplePrimary establish(Epoch currentEpoch) {
        start(currentEpoch, 0);
        primary.establish();
        return this;
    }

    /** Starts an epoch without establishing it. */
    void start(Epoch currentEpoch, int followersNeeded) {
        primary.start(new ElectionResult(currentEpoch, MEMBERS, followersNeeded, false));
    }

    /** Starts a new log. */
    public Epoch reset(UUID log) {
        return primary.reset(log, MEMBERS);
    }

    public CompletableFuture<Outcome> append(String message, int w) {
        return append(keyed("", w, message));
    }

    public CompletableFuture<Outcome> append(Append append) {
        return append(append, Long.MAX_VALUE);
    }

    public CompletableFuture<Outcome> append(Append append, long deadlineMs) {
        return primary.append(append, deadlineMs, Optional.empty()).outcome().toCompletableFuture();
    }

    /** @param secondary its number, from 1 */
    public long acknowledge(int secondary, Epoch currentEpoch, long end) {
        return answer(secondary, currentEpoch, end, 0);
    }

    /**
     * Acknowledges as a secondary that may lack acknowledged entries.
     *
     * @param secondary its number, from 1
     * @param refill the number of its refill
     */
    long answerIncomplete(int secondary, Epoch currentEpoch, long end, long refill) {
        return answer(secondary, currentEpoch, end, refill);
    }

    private long answer(int secondary, Epoch currentEpoch, long end, long refill) {
        long held = primary.acknowledge(
                secondary(secondary),
                currentEpoch,
                primary.round(),
                new Acknowledgement(nodeId(secondary), end, refill));
        ages.observe();
        return held;
    }

    /** The batch for the first secondary. */
    Batch read(ReplicationProgress.Call call) {
        return primary.read(secondary(1), call);
    }

    /** @param key empty for none */
    public static Append keyed(String key, int w, String... messages) {
        return new Append(
                key,
                Stream.of(messages).map(message -> message.getBytes(UTF_8)).toList(),
                new WriteQuorum(w),
                OptionalLong.empty());
    }

    /** Repeats an append, from a client that knew this end before the first attempt. */
    public static Append repeated(Append first, long since) {
        return new Append(
                first.key(), OptionalLong.of(since), first.messages(), first.w(), first.expectedEnds(), first.trace());
    }

    static Append expecting(long end, String message) {
        return new Append("", List.of(message.getBytes(UTF_8)), new WriteQuorum(1), OptionalLong.of(end));
    }
}
