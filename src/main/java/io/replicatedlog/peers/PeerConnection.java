package io.replicatedlog.peers;

import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PingJson;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteJson;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.tracing.Tracing;
import jakarta.json.JsonObject;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The connection to one node: a REST client that is kept, because it holds the sockets. A call blocks the caller's
 * thread. A write to a node that has stopped reading ends neither by a time-out of the client nor by an interrupt;
 * {@link #abort} ends it by closing the client.
 *
 * <p>Thread-safe: the client is replaced and closed under the monitor; calls are made without it.
 */
public final class PeerConnection implements Peer, AutoCloseable {

    private final URI url;
    private final int timeoutMs;
    private final NodeConfig.Access access;
    private volatile PeerClient client;
    private boolean closed;

    /**
     * @param timeoutMs the time-out for connecting, and for each read of an answer, in milliseconds
     * @param access the secret and the TLS settings of this node
     */
    public PeerConnection(URI url, int timeoutMs, NodeConfig.Access access) {
        this.url = url;
        this.timeoutMs = timeoutMs;
        this.access = access;
        this.client = open();
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        byte[] encoded = batch.encode();
        return complete(WireJson.acknowledgement(call(() -> client.replicate(encoded))));
    }

    @Override
    public CompletionStage<LogPosition> requestVote(VoteRequest request) {
        JsonObject json = WireJson.write(request);
        return complete(WireJson.position(Tracing.untraced(() -> call(() -> client.requestVote(json)))));
    }

    @Override
    public CompletionStage<LogPosition> requestPreVote(PreVoteRequest request) {
        JsonObject json = WireJson.write(request);
        return complete(WireJson.position(Tracing.untraced(() -> call(() -> client.requestPreVote(json)))));
    }

    @Override
    public CompletionStage<NodeReport> ping(Ping ping) {
        JsonObject json = PingJson.write(ping);
        return complete(PingJson.response(Tracing.untraced(() -> call(() -> client.ping(json)))));
    }

    @Override
    public CompletionStage<Void> startElection(Handover handover) {
        JsonObject json = WireJson.write(handover);
        Tracing.untraced(() -> call(() -> client.startElection(json)));
        return complete(null);
    }

    @Override
    public CompletionStage<ReadIndex> readIndex() {
        return complete(WireJson.readIndex(Tracing.untraced(() -> call(() -> client.readIndex()))));
    }

    @Override
    public CompletionStage<Records> records(long from, long previousEpoch, int maxBytes) {
        return parse(from, Tracing.untraced(() -> call(() -> client.records(from, previousEpoch, maxBytes))));
    }

    @Override
    public CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes) {
        return parse(from, Tracing.untraced(() -> call(() -> client.committed(log, from, previousEpoch, maxBytes))));
    }

    @Override
    public CompletionStage<Ages> ages(LogPrefix entries) {
        return complete(Ages.parse(
                Tracing.untraced(() -> call(() -> client.ages(entries.logId(), entries.end(), entries.epoch())))));
    }

    private static CompletionStage<Records> parse(long from, byte[] encoded) {
        try {
            return complete(Records.parse(from, ByteBuffer.wrap(encoded)));
        } catch (CorruptRecordException e) {
            throw new NotAcknowledgedException("damaged records in the answer: " + e.getMessage(), false);
        }
    }

    @Override
    public CompletionStage<SiteReport> site(SiteCall call) {
        JsonObject json = SiteJson.write(call);
        return complete(SiteJson.report(Tracing.untraced(() -> call(() -> client.site(json)))));
    }

    @Override
    public synchronized void abort() {
        if (!closed) {
            client.close();
            client = open();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        client.close();
    }

    private PeerClient open() {
        return RestClients.open(PeerClient.class, url, timeoutMs, timeoutMs, access);
    }

    private static <T> CompletionStage<T> complete(T answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (WebApplicationException e) {
            try (Response answer = e.getResponse()) {
                throw failure(answer);
            }
        }
    }

    private static RuntimeException failure(Response answer) {
        boolean isProblem = answer.getMediaType() != null
                && answer.getMediaType().toString().startsWith("application/problem+json");
        return isProblem
                ? WireJson.failure(answer.getStatus(), answer.readEntity(JsonObject.class))
                : new NotAcknowledgedException("status " + answer.getStatus(), answer.getStatus() == 413);
    }
}
