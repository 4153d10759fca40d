package io.replicatedlog.channel;

import static io.replicatedlog.peers.IdleConnections.MAX_IDLE_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.FINE;

import io.replicatedlog.age.Ages;
import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import io.replicatedlog.tracing.Tracing;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The primary's end of the channel to one secondary. A small batch goes through the channel if that is open, has room,
 * and has passed its {@link SpeedCheck}. All other calls are single calls, and none of them waits for the channel.
 *
 * <p>The channel carries only successes. A secondary ends the channel instead of refusing a batch, and the batch is then
 * repeated in a single call, which has the cause. So the channel adds no outcome to those of {@link Peer}.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during calls.
 */
final class ChannelPeer implements Peer {

    /** The limit of all batches in a channel together. The socket's buffer takes this much, so a write never waits for a secondary that has stopped reading. */
    static final int MAX_RECORD_BYTES = 16 * 1024;

    /** The time from a successful single call to the opening, which thus is no part of a fail-over. */
    static final long OPEN_AFTER_MS = 1_000;

    private static final String SINGLE_CALLS = "single calls, which are slower; no channel: ";

    private static final Logger LOG = Logger.getLogger(ChannelPeer.class.getName());

    private final Member member;
    private final Peer single;
    private final Supplier<ChannelClient> clients;
    private final Scheduler scheduler;
    private final Clock clock;

    private final OpeningPause pause;

    /** The present channel and its id; {@code null} in the state {@code NONE}. */
    private Channel channel;

    private UUID id;
    private State state = State.NONE;
    private SpeedCheck speed;

    /** The batches that await their answers in the present channel, and the size of their records. */
    private int batches;

    private int bytes;

    /** The time at which the present channel first passed its check. */
    private OptionalLong inServiceSinceMs = OptionalLong.empty();

    /** The time of the last frame from the secondary. */
    private long usedMs;

    /** The way of small batches in the last log line, with its cause. Only a change is logged. */
    private String reported = "";

    private enum State {
        NONE,
        OPENING,
        CALLED_BACK,
        /** Open; the next acknowledged batch starts a round of the check. */
        UNCHECKED,
        CHECKING,
        IN_SERVICE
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
        this.pause = new OpeningPause(clock);
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        // Only the headers of a single call take a trace to the secondary.
        int size = batch.records().sizeInBytes();
        boolean fits = size <= MAX_RECORD_BYTES && !Tracing.current().isSampled();
        Channel taken = fits ? take(size) : null;
        if (taken != null) {
            try {
                long startMs = clock.nowMs();
                Acknowledgement answer = exchange(taken, batch);
                release(taken, size, clock.nowMs() - startMs);
                return CompletableFuture.completedFuture(answer);
            } catch (IOException | RuntimeException | Error e) {
                BrokenClasses.check(e);
                failed(taken, Failure.describe(e), e);
                if (Failure.isTimeout(e)) {
                    return CompletableFuture.failedFuture(e);
                }
            }
        }
        return single.replicate(batch).thenApply(answer -> {
            if (fits) {
                prepareChannel(batch);
            }
            return answer;
        });
    }

    /** Returns whether small batches travel in a channel. */
    synchronized boolean usesChannel() {
        return inServiceSinceMs.isPresent();
    }

    private static Acknowledgement exchange(Channel through, Batch batch) throws IOException {
        return Frames.acknowledgement(through.exchange(batch.encode()));
    }

    /** @return {@code null} unless the channel is in service, and has room for records of this size */
    private synchronized Channel take(int size) {
        if (state != State.IN_SERVICE || isIdle() || bytes + size > MAX_RECORD_BYTES) {
            return null;
        }
        batches++;
        bytes += size;
        return channel;
    }

    private synchronized void release(Channel taken, int size, long batchMs) {
        if (channel == taken) {
            batches--;
            bytes -= size;
            usedMs = clock.nowMs();
            if (state == State.IN_SERVICE && speed.isDueAfter(batchMs)) {
                state = State.UNCHECKED;
            }
        }
    }

    /** @return false if the channel has ended meanwhile, or has another state */
    private synchronized boolean move(Channel expected, State from, State to) {
        boolean moves = channel == expected && state == from;
        if (moves) {
            state = to;
        }
        return moves;
    }

    /** Starts the next step towards a channel in service, on another thread. */
    private synchronized void prepareChannel(Batch acknowledged) {
        if (state == State.NONE && pause.isOver()) {
            Channel next = new Channel();
            UUID nextId = UUID.randomUUID();
            scheduler.after(OPEN_AFTER_MS, () -> open(next, nextId));
            channel = next;
            id = nextId;
            speed = new SpeedCheck(clock);
            state = State.OPENING;
        } else if (state == State.UNCHECKED && !isIdle()) {
            Channel checked = channel;
            Batch probe = acknowledged.withoutRecords();
            scheduler.after(0, () -> check(checked, probe));
            state = State.CHECKING;
        }
    }

    /** An empty frame travels to the secondary and back, so a proxy that buffers answers delays no batch. */
    private void open(Channel next, UUID nextId) {
        try {
            next.call(clients.get(), client -> client.acknowledgements(nextId));
            String cause = new String(next.receive(), UTF_8);
            if (!cause.isEmpty() || !opened(next)) {
                throw new NotAcknowledgedException("the secondary cannot call this node: " + cause, false);
            }
            scheduler.after(MAX_IDLE_MS, () -> endIfIdle(next));
        } catch (IOException | RuntimeException | Error e) {
            BrokenClasses.check(e);
            failed(next, OpeningFailure.describe(e), e);
        }
    }

    private synchronized boolean opened(Channel next) {
        boolean isOpen = move(next, State.CALLED_BACK, State.UNCHECKED);
        if (isOpen) {
            usedMs = clock.nowMs();
        }
        return isOpen;
    }

    /** One round of the {@link SpeedCheck}. The probe repeats a call, which {@link Peer} allows. Its answers are not needed. */
    private void check(Channel checked, Batch probe) {
        try {
            CompletableFuture<Long> singleMs = new CompletableFuture<>();
            scheduler.after(0, () -> timeSingleCall(probe).thenAccept(singleMs::complete));
            long startMs = clock.nowMs();
            exchange(checked, probe);
            long endMs = clock.nowMs();
            singleMs.thenAccept(ms -> {
                if (!keeps(checked, endMs, endMs - startMs, ms)) {
                    checked.close();
                }
            });
        } catch (IOException | RuntimeException | Error e) {
            BrokenClasses.check(e);
            failed(checked, Failure.describe(e), e);
        }
    }

    private CompletionStage<Long> timeSingleCall(Batch probe) {
        long startMs = clock.nowMs();
        return Failure.staged(() -> Tracing.untraced(() -> single.replicate(probe)))
                .handle((answer, failure) -> failure == null ? clock.nowMs() - startMs : Long.MAX_VALUE);
    }

    /** Counts a round of the check. Returns false if the channel has ended, or must end. */
    private synchronized boolean keeps(Channel checked, long answeredMs, long channelMs, long singleMs) {
        if (!move(checked, State.CHECKING, State.UNCHECKED)) {
            return false;
        }
        usedMs = answeredMs;
        SpeedCheck.Verdict verdict = speed.round(channelMs, singleMs);
        if (verdict == SpeedCheck.Verdict.PASSED) {
            state = State.IN_SERVICE;
            inServiceSinceMs = OptionalLong.of(inServiceSinceMs.orElse(clock.nowMs()));
            report("a channel", "");
        } else if (verdict == SpeedCheck.Verdict.FAR_SLOWER) {
            pause.ended(0, false);
            forget();
            report(
                    "single calls; the channel is far slower",
                    ": " + speed.times() + ". A proxy may delay small writes; HAProxy needs 'option http-no-delay'");
        }
        return channel == checked;
    }

    private void failed(Channel broken, String cause, Throwable failure) {
        synchronized (this) {
            if (channel == broken) {
                long lifeMs = usesChannel() ? clock.nowMs() - inServiceSinceMs.getAsLong() : 0;
                pause.ended(lifeMs, usesChannel() && Failure.isTimeout(failure));
                forget();
                report(SINGLE_CALLS + cause, "");
            }
        }
        broken.close();
        LOG.log(FINE, failure, () -> "The channel to " + member + " has failed");
    }

    /** Called under the monitor, so that the last line is true. */
    private void report(String way, String details) {
        if (!way.equals(reported)) {
            reported = way;
            LOG.info(() -> "Replication to " + member + " uses " + way + details);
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

    /** This node no longer leads the secondary, or sends only large batches. A firewall may forget the channel. */
    private synchronized boolean isIdle() {
        return (state == State.IN_SERVICE || state == State.UNCHECKED)
                && batches == 0
                && clock.nowMs() - usedMs >= MAX_IDLE_MS;
    }

    private void endIfIdle(Channel watched) {
        synchronized (this) {
            if (channel != watched) {
                return;
            }
            if (!isIdle()) {
                long leftMs = usedMs + MAX_IDLE_MS - clock.nowMs();
                scheduler.after(leftMs > 0 ? leftMs : MAX_IDLE_MS, () -> endIfIdle(watched));
                return;
            }
            forget();
            report("no channel: no small batch was sent for " + MAX_IDLE_MS / 1_000 + " s", "");
        }
        watched.close();
    }

    /** Called under the monitor. The caller closes the channel after leaving the monitor. */
    private void forget() {
        channel = null;
        id = null;
        batches = 0;
        bytes = 0;
        inServiceSinceMs = OptionalLong.empty();
        state = State.NONE;
    }

    /** Ends the channel. A batch that is under way in it is repeated in a single call. */
    void endChannel(String cause) {
        Channel ended;
        synchronized (this) {
            if (channel == null) {
                return;
            }
            ended = channel;
            forget();
            report("no channel: " + cause, "");
        }
        ended.close();
    }

    @Override
    public CompletionStage<SiteReport> site(SiteCall call) {
        return single.site(call);
    }

    @Override
    public void abort() {
        single.abort();
        endChannel("a call was aborted");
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
    public CompletionStage<NodeReport> ping(Ping ping) {
        return single.ping(ping);
    }

    @Override
    public CompletionStage<Void> startElection(Handover handover) {
        return single.startElection(handover);
    }

    @Override
    public CompletionStage<ReadIndex> readIndex() {
        return single.readIndex();
    }

    @Override
    public CompletionStage<Ages> ages(LogPrefix entries) {
        return single.ages(entries);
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
