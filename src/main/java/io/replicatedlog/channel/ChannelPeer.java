package io.replicatedlog.channel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import io.replicatedlog.time.Scheduler;
import io.replicatedlog.tracing.Tracing;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The primary's end of the channel to one secondary. A small batch goes through the channel if that is open and free.
 * All other calls are single calls, and none of them waits for the channel.
 *
 * <p>The channel carries only successes. A secondary ends the channel instead of refusing a batch, and the batch is then
 * repeated in a single call, which has the cause. So the channel adds no outcome to those of {@link Peer}.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during input and output.
 */
final class ChannelPeer implements Peer {

    /** The socket's buffer takes this much, so a write never waits for a secondary that has stopped reading. */
    static final int MAX_RECORD_BYTES = 16 * 1024;

    /** The time from a successful single call to the opening, which thus is no part of a fail-over. */
    static final long OPEN_AFTER_MS = 1_000;

    /** A channel is closed once it was not used for a whole period: this node no longer leads that secondary. */
    static final int IDLE_PERIOD_MS = 15_000;

    /** A channel that ends earlier has cost more than it has saved. */
    static final long SHORT_LIFE_MS = 5_000;

    private static final long MAX_PAUSE_MS = 5 * 60_000;

    private static final Logger LOG = Logger.getLogger(ChannelPeer.class.getName());

    private final Member member;
    private final Peer single;
    private final Supplier<ChannelClient> clients;
    private final Scheduler scheduler;
    private final Clock clock;

    /** Follows a failed opening, an early end or a time-out, because a proxy may cause those every time. */
    private final RetryPause pause;

    /** The present channel and its id; {@code null} in the state {@code NONE}. */
    private Channel channel;

    private UUID id;
    private State state = State.NONE;
    private boolean wasUsed;
    private volatile long openedMs;

    /** The last outcome of an opening, with its cause. Only a change is logged. */
    private final AtomicReference<String> reported = new AtomicReference<>("");

    private enum State {
        NONE,
        OPENING,
        CALLED_BACK,
        FREE,
        BUSY
    }

    /**
     * @param clients creates a client of the secondary, with the time-out of a single call
     * @param scheduler its tasks may block
     */
    ChannelPeer(Member member, Peer single, Supplier<ChannelClient> clients, Scheduler scheduler, Clock clock) {
        this.member = member;
        this.single = single;
        this.clients = clients;
        this.scheduler = scheduler;
        this.clock = clock;
        this.pause = new RetryPause(clock, 0, MAX_PAUSE_MS);
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        // Only the headers of a single call take a trace to the secondary.
        boolean fits = batch.records().sizeInBytes() <= MAX_RECORD_BYTES
                && !Tracing.current().isSampled();
        Channel taken = fits ? take() : null;
        if (taken != null) {
            try {
                taken.send(batch.encode());
                Acknowledgement answer = Frames.acknowledgement(taken.receive());
                release(taken);
                return CompletableFuture.completedFuture(answer);
            } catch (IOException | RuntimeException | Error e) {
                end(taken);
                if (Failure.isTimeout(e)) {
                    pause.failed();
                    return CompletableFuture.failedFuture(e);
                }
                if (clock.nowMs() - openedMs < SHORT_LIFE_MS) {
                    endedEarly();
                }
                LOG.log(FINE, e, () -> "The channel to " + member + " has ended; the batch goes in a single call");
            }
        }
        return single.replicate(batch).thenApply(answer -> {
            openSoon();
            return answer;
        });
    }

    private void endedEarly() {
        if (pause.isInSeries()) {
            reportSingleCalls("each one ends within seconds");
        }
        pause.failed();
    }

    /** @return {@code null} unless the channel is open and free */
    private synchronized Channel take() {
        wasUsed |= state == State.FREE;
        return move(channel, State.FREE, State.BUSY) ? channel : null;
    }

    private void release(Channel taken) {
        move(taken, State.BUSY, State.FREE);
    }

    /** @return false if the channel has ended meanwhile, or has another state */
    private synchronized boolean move(Channel expected, State from, State to) {
        boolean moves = channel == expected && state == from;
        if (moves) {
            state = to;
        }
        return moves;
    }

    private synchronized void openSoon() {
        if (state == State.NONE && pause.isOver()) {
            Channel next = new Channel();
            UUID nextId = UUID.randomUUID();
            scheduler.after(OPEN_AFTER_MS, () -> open(next, nextId));
            channel = next;
            id = nextId;
            state = State.OPENING;
        }
    }

    /** An empty frame travels to the secondary and back, so a proxy that buffers answers delays no batch. */
    private void open(Channel next, UUID nextId) {
        try {
            next.call(clients.get(), client -> client.acknowledgements(nextId));
            String cause = new String(next.receive(), UTF_8);
            openedMs = clock.nowMs();
            if (!cause.isEmpty() || !move(next, State.CALLED_BACK, State.FREE)) {
                throw new NotAcknowledgedException("the secondary cannot call this node: " + cause, false);
            }
            scheduler.after(IDLE_PERIOD_MS, () -> endIfIdle(next));
            report("a channel");
        } catch (IOException | RuntimeException | Error e) {
            pause.failed();
            if (end(next)) {
                reportSingleCalls(Failure.describeOpening(e));
            }
            LOG.log(FINE, e, () -> "Cannot open a channel to " + member);
        }
    }

    private void reportSingleCalls(String cause) {
        report("single calls, which are slower; no channel: " + cause);
    }

    private void report(String outcome) {
        if (!outcome.equals(reported.getAndSet(outcome))) {
            LOG.info(() -> "Replication to " + member + " uses " + outcome);
        }
    }

    /**
     * Accepts the secondary's call back, once.
     *
     * @param answer begins the answer, into which the batches are written
     * @return false if no channel with this id is being opened
     */
    boolean calledBack(UUID called, Channels.Answer answer) throws IOException {
        Channel opening;
        synchronized (this) {
            if (!called.equals(id) || !move(channel, State.OPENING, State.CALLED_BACK)) {
                return false;
            }
            opening = channel;
        }
        OutputStream batches = answer.begin();
        opening.answer(batches);
        opening.send(new byte[0]);
        return true;
    }

    private void endIfIdle(Channel watched) {
        if (isInUse(watched)) {
            scheduler.after(IDLE_PERIOD_MS, () -> endIfIdle(watched));
        } else {
            end(watched);
        }
    }

    private synchronized boolean isInUse(Channel watched) {
        if (channel != watched) {
            return false;
        }
        boolean isInUse = wasUsed || state == State.BUSY;
        wasUsed = false;
        return isInUse;
    }

    /** @return false if the channel had ended before */
    private boolean end(Channel ended) {
        boolean wasPresent;
        synchronized (this) {
            wasPresent = channel == ended;
            if (wasPresent) {
                channel = null;
                id = null;
                state = State.NONE;
            }
        }
        ended.close();
        return wasPresent;
    }

    /** Ends the channel. A batch that is under way in it is repeated in a single call. */
    void endChannel() {
        present().ifPresent(this::end);
    }

    private synchronized Optional<Channel> present() {
        return Optional.ofNullable(channel);
    }

    @Override
    public void abort() {
        single.abort();
        endChannel();
    }

    @Override
    public CompletionStage<LogPosition> requestVote(VoteRequest request) {
        return single.requestVote(request);
    }

    @Override
    public CompletionStage<LogPosition> requestPreVote(PreVoteRequest request) {
        return single.requestPreVote(request);
    }

    @Override
    public CompletionStage<Void> startElection(Epoch over) {
        return single.startElection(over);
    }

    @Override
    public CompletionStage<ReadIndex> readIndex() {
        return single.readIndex();
    }

    @Override
    public CompletionStage<Records> records(long from, long previousEpoch, int maxBytes) {
        return single.records(from, previousEpoch, maxBytes);
    }

    @Override
    public CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes) {
        return single.committed(log, from, previousEpoch, maxBytes);
    }
}
