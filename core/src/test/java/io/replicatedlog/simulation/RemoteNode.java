package io.replicatedlog.simulation;

import io.replicatedlog.age.Ages;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.VoteRequest;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of one node to another. Checks the invariants of replication and votes in each call. */
class RemoteNode implements Peer {

    private static final Wire.Sizes<Records> RECORDS = new Wire.Sizes<>(0, Records::sizeInBytes);

    private final Node caller;
    private final Node addressed;
    private final Cluster cluster;
    private final WindowInvariants window;

    RemoteNode(Node caller, Node addressed, Cluster cluster, Run run) {
        this.caller = caller;
        this.addressed = addressed;
        this.cluster = cluster;
        this.window = new WindowInvariants(caller, addressed, run);
    }

    /** The node that a call reaches now. */
    private Node called() {
        return cluster.at(addressed);
    }

    private Wire wire() {
        return cluster.wire(caller, called());
    }

    /** Creates the probe that asks whether the other node is alive. */
    Heartbeats.Probe heartbeats(Function<UUID, Optional<Miss>> identify) {
        HeartbeatInvariants.Series series = caller.heartbeatInvariants.watch(addressed);
        return () -> {
            Node called = called();
            series.sent();
            return call(() -> called.disk.liveness().failure().map(why -> new Miss(why, true)), false)
                    .thenApply(miss -> miss.isEmpty() && called.isUp()
                            ? identify.apply(called.identity().node())
                            : miss)
                    .whenComplete((miss, failure) ->
                            series.ended(miss, failure != null && Failure.isRefusedConnection(failure)));
        };
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        Node called = called();
        caller.replicationInvariants.checkPrimary(batch.currentEpoch());
        caller.logInvariants.checkStartOfEpoch(batch);
        caller.streamInvariants.checkSent(batch);
        byte[] bytes = batch.encode();
        return window.watch(
                batch,
                call(
                                () -> {
                                    Acknowledgement acknowledgement = receive(called, decode(bytes));
                                    caller.replicationInvariants.checkSameEntries(called, batch, acknowledgement.end());
                                    return window.number(batch, acknowledgement);
                                },
                                true,
                                new Wire.Sizes<>(
                                        batch.records().sizeInBytes(), any -> 0, () -> arriving(called, batch)))
                        .thenApply(answer -> {
                            caller.heartbeatInvariants.acknowledged(called);
                            return answer;
                        }));
    }

    /** The server reports only batches beyond 16 KiB. */
    private static void arriving(Node called, Batch batch) {
        if (batch.records().sizeInBytes() > PacedCluster.MEGABYTE / 64) {
            called.process().replica().work().arriving();
        }
    }

    private static Batch decode(byte[] bytes) {
        try {
            return Batch.decode(bytes);
        } catch (CorruptRecordException e) {
            throw new AssertionError(e);
        }
    }

    private static Acknowledgement receive(Node called, Batch batch) {
        try {
            Acknowledgement acknowledgement = called.process().replica().receive(batch);
            called.replicationInvariants.checkLossIsReported(batch);
            called.streamInvariants.checkReceived(batch);
            called.replicationInvariants.acknowledged(batch, acknowledgement);
            return acknowledgement;
        } catch (MismatchException e) {
            called.replicationInvariants.checkLossIsReported(batch);
            throw e;
        }
    }

    @Override
    public CompletionStage<LogPosition> requestVote(VoteRequest request) {
        Node called = called();
        return call(
                        () -> {
                            LogPosition position = called.process().replica().vote(request);
                            called.replicationInvariants.voted(request.vote(), position);
                            return position;
                        },
                        // A node that knows of its hung disk rejects the request at once.
                        called.disk.liveness().failure().isEmpty())
                .thenApply(position -> {
                    caller.replicationInvariants.granted(request.vote(), called, position);
                    return position;
                });
    }

    @Override
    public CompletionStage<LogPosition> requestPreVote(PreVoteRequest request) {
        Node called = called();
        return wire().call(() -> called.process().leadership().receivePreVote(request), false);
    }

    @Override
    public CompletionStage<NodeReport> ping(Ping ping) {
        Node called = called();
        int bytes = ping.isPadded() ? Ping.PADDING_BYTES / 20 : 0; // to the scale of a PacedCluster
        return wire().call(
                        () -> called.process().leadership().receivePing(ping),
                        false,
                        new Wire.Sizes<>(bytes, any -> bytes));
    }

    @Override
    public CompletionStage<Void> startElection(Handover handover) {
        Node called = called();
        return wire().call(() -> called.process().leadership().startElection(Optional.of(handover)), true);
    }

    @Override
    public CompletionStage<ReadIndex> readIndex() {
        Node called = called();
        return wire().call(() -> called.process().linearizableReads().index(), false);
    }

    @Override
    public CompletionStage<Records> records(long from, long previousEpoch, int maxBytes) {
        Node called = called();
        return call(() -> called.process().replica().read(from, previousEpoch, maxBytes), true, RECORDS);
    }

    @Override
    public CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes) {
        Node called = called();
        return call(() -> called.process().replica().committed(log, from, previousEpoch, maxBytes), true, RECORDS);
    }

    @Override
    public CompletionStage<Ages> ages(LogPrefix entries) {
        Node called = called();
        return call(() -> called.process().ages().of(entries), false);
    }

    private <T> CompletionStage<T> call(Supplier<T> effect, boolean needsDisk) {
        return call(effect, needsDisk, Wire.Sizes.small());
    }

    <T> CompletionStage<T> call(Supplier<T> effect, boolean needsDisk, Wire.Sizes<T> sizes) {
        return wire().call(() -> CompletableFuture.completedFuture(effect.get()), needsDisk, sizes);
    }

    @Override
    public CompletionStage<SiteReport> site(SiteCall call) {
        Node called = called();
        return wire().call(() -> called.process().site().receive(call), false);
    }

    @Override
    public void abort() {
        cluster.wire(caller, addressed).abort();
    }
}
