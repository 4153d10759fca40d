package io.replicatedlog.api.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.api.FromNodes;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.LogPrefix;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PingJson;
import io.replicatedlog.protocol.SiteJson;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.sites.Site;
import io.replicatedlog.tls.CertificateWatch;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** {@code /api/v1/internal}: calls between nodes, for replication, elections and repair. */
@Path("/v1/internal")
@FromNodes
@ApplicationScoped
public class ReplicateResource {

    @Inject
    private NodeConfig config;

    @Inject
    private RequestBodies bodies;

    @Inject
    private Replica replica;

    @Inject
    private Leadership leadership;

    @Inject
    private LinearizableReads linearizable;

    @Inject
    private MeasuredAges ages;

    @Inject
    private Site site;

    @Inject
    private CertificateWatch certificate;

    @Inject
    private ReplicationBlock testingBlock;

    /** The call of the primary. {@link #entries(InputStream)} takes JSON, which no primary sends. */
    @POST
    @Path("/replicate")
    @Consumes(Batch.MEDIA_TYPE)
    public CompletionStage<Response> batch(InputStream body, @Context HttpServletRequest http) throws IOException {
        InputStream arriving = new ArrivingBatch(body, http.getContentLengthLong(), replica.work()::arriving);
        return testingBlock
                .pass(() -> bodies.readRecords(arriving, ReplicateResource::batch)
                        .thenApply(batch -> acknowledge(replica.receive(batch))))
                .exceptionally(ProblemMapper::answer);
    }

    static Batch batch(byte[] body) {
        try {
            return Batch.decode(body);
        } catch (CorruptRecordException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The batch is corrupt: " + e.getMessage());
        }
    }

    @POST
    @Path("/replicate")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> entries(InputStream body) throws IOException {
        return testingBlock
                .pass(() -> bodies.readCall(body, bytes -> ReplicateRequest.parse(bytes, NodeConfig.MAX_MESSAGE_BYTES))
                        .thenApply(this::entries))
                .exceptionally(ProblemMapper::answer);
    }

    private Response entries(ReplicateRequest request) {
        long followed = replica.status()
                .currentEpoch()
                .map(currentEpoch -> currentEpoch.number())
                .orElse(0L);
        return acknowledge(replica.receive(request.sender(), request.entries(followed)));
    }

    /** A vote request. The answer is this node's position: {@link WireJson}. */
    @POST
    @Path("/promise")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> vote(InputStream body) throws IOException {
        return bodies.readCall(body, bytes -> understood(bytes, WireJson::voteRequest))
                .thenApply(request -> position(replica.vote(request)))
                .exceptionally(ProblemMapper::answer);
    }

    /**
     * A {@link Ping}, or a pre-vote request: whether this node would vote for the caller. Pings find out whether this node can be
     * called, so they fail with an expired certificate, as they would on a new connection.
     */
    @POST
    @Path("/question")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> preVote(InputStream body) throws IOException {
        if (certificate.hasExpired()) {
            throw new BadRequestProblem(ProblemType.NOT_READY, "The TLS certificate of this node has expired");
        }
        return bodies.readCall(body, bytes -> bytes)
                .thenCompose(bytes -> understood(bytes, PingJson::ping)
                        .map(this::answerPing)
                        .orElseGet(() -> leadership
                                .receivePreVote(understood(bytes, WireJson::preVoteRequest))
                                .thenApply(ReplicateResource::position)))
                .exceptionally(ProblemMapper::answer);
    }

    private CompletionStage<Response> answerPing(Ping ping) {
        return leadership.receivePing(ping).thenApply(report -> {
            byte[] body = PingJson.write(report, ping).toString().getBytes(UTF_8);
            return Response.ok(new ShortBody(body), MediaType.APPLICATION_JSON_TYPE)
                    .build();
        });
    }

    /** A transfer of leadership: the primary of the epoch in the body asks this node to start an election. */
    @POST
    @Path("/stand")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> startElection(InputStream body) throws IOException {
        return bodies.readCall(body, bytes -> understood(bytes, WireJson::handover))
                .thenCompose(handover -> leadership.startElection(Optional.of(handover)))
                .thenApply(
                        _ -> Response.ok("{}", MediaType.APPLICATION_JSON_TYPE).build())
                .exceptionally(ProblemMapper::answer);
    }

    /** An exchange of reports between the nodes of two sites: {@link SiteJson}. */
    @POST
    @Path("/site")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<Response> site(InputStream body) throws IOException {
        return bodies.readCall(body, bytes -> understood(bytes, SiteJson::call))
                .thenCompose(site::receive)
                .thenApply(report -> Response.ok(SiteJson.write(report).toString(), MediaType.APPLICATION_JSON_TYPE)
                        .build())
                .exceptionally(ProblemMapper::answer);
    }

    /** The read index of the primary, up to which a linearizable read must return entries: {@link WireJson}. */
    @POST
    @Path("/read-index")
    public CompletionStage<Response> readIndex() {
        return linearizable
                .index()
                .thenApply(index -> Response.ok(WireJson.write(index).toString(), MediaType.APPLICATION_JSON_TYPE)
                        .build())
                .exceptionally(ProblemMapper::answer);
    }

    private static Response position(LogPosition position) {
        return Response.ok(WireJson.write(position).toString(), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }

    private static <T> T understood(byte[] body, Function<byte[], T> read) {
        try {
            return read.apply(body);
        } catch (NotAcknowledgedException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "Invalid request: " + e.getMessage());
        }
    }

    /** Committed records, for a standby node, or one that repairs its own log. */
    @GET
    @Path("/committed")
    public Response committed(
            @QueryParam("log") String log,
            @QueryParam("from") String from,
            @QueryParam("previousEpoch") String previousEpoch,
            @QueryParam("maxBytes") String maxBytes) {
        return records(replica.committed(
                Query.uuid("log", log, "a log"),
                Query.number("from", Objects.requireNonNullElse(from, ""), 0, 0, Query.MAX_OFFSET),
                Query.number("previousEpoch", previousEpoch, 0, 0, Query.MAX_OFFSET),
                bytes(maxBytes, Site.BATCHES_PER_FETCH)));
    }

    /** The measured ages of the caller's entries. */
    @GET
    @Path("/ages")
    public Response ages(
            @QueryParam("log") String log,
            @QueryParam("end") String end,
            @QueryParam("previousEpoch") String previousEpoch) {
        LogPrefix entries = new LogPrefix(
                Query.uuid("log", log, "a log"),
                Query.number("end", Objects.requireNonNullElse(end, ""), 0, 0, Query.MAX_OFFSET),
                Query.number("previousEpoch", previousEpoch, 0, 0, Query.MAX_OFFSET));
        return Response.ok(ages.of(entries).text(), MediaType.TEXT_PLAIN_TYPE).build();
    }

    /** The requested size, limited to what this node sends in one call. */
    private int bytes(String asked, int batches) {
        int most = batches * config.bounds().maxBatchBytes();
        return (int) Math.min(most, Query.number("maxBytes", asked, most, 1, Integer.MAX_VALUE));
    }

    @GET
    @Path("/records")
    public Response records(
            @QueryParam("from") String from,
            @QueryParam("previousEpoch") String previousEpoch,
            @QueryParam("maxBytes") String maxBytes) {
        return records(replica.read(
                Query.number("from", Objects.requireNonNullElse(from, ""), 0, 0, Query.MAX_OFFSET),
                Query.number("previousEpoch", previousEpoch, 0, 0, Query.MAX_OFFSET),
                bytes(maxBytes, 1)));
    }

    private static Response records(Records found) {
        ByteBuffer records = found.bytes();
        byte[] body = new byte[records.remaining()];
        records.get(body);
        return Response.ok(body, Batch.RECORDS_MEDIA_TYPE).build();
    }

    static Response acknowledge(Acknowledgement acknowledgement) {
        return Response.ok(
                        new ShortBody(WireJson.write(acknowledgement).getBytes(UTF_8)), MediaType.APPLICATION_JSON_TYPE)
                .build();
    }
}
