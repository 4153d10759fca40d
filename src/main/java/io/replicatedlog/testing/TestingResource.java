package io.replicatedlog.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.peer.ReplicationBlock;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.peers.RestClients;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonValue;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ServiceUnavailableException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;

/** The testing API, {@code POST /api/test/…}: empties logs and blocks replication. */
@Path("/test")
@ApplicationScoped
@RolesAllowed(Rights.ADMIN)
public class TestingResource {

    private static final int MAX_BODY_BYTES = 1024;

    /** The shortest time-out for a call to another node, even if the configured one is shorter. */
    private static final int MIN_TIMEOUT_MS = 2_000;

    private static final Logger LOG = Logger.getLogger(TestingResource.class.getName());

    @Inject
    private NodeConfig config;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private Replication replication;

    @Inject
    private Replica replica;

    @Inject
    private Leadership leadership;

    @Inject
    private Liveness liveness;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private ReplicationBlock block;

    @Inject
    private NodeThreads threads;

    /** The role of the emptied node, and the secondaries that could not be reached. */
    public record Cleaned(String role, List<URI> unreachable) {}

    /** The state of the replication block: true while calls to this node are blocked. */
    public record Blocked(boolean enabled) {}

    /** On the primary: starts a new log and empties all reachable secondaries. On a secondary: empties this node. */
    @POST
    @Path("/clean")
    public Response clean(@HeaderParam(HttpHeaders.AUTHORIZATION) String authorization, InputStream body)
            throws IOException {
        Optional<String> guard = node.rules()
                .newest()
                .againstEmptying()
                .or(() -> Optional.of(NodeConfig.NO_NEW_LOG).filter(_ -> config.forbidsEmptyLog()));
        if (guard.isPresent()) {
            return Problem.response(ProblemType.CANNOT_TRIM, "The log cannot be emptied: this node has " + guard.get());
        }
        Cleaned cleaned = new Cleaned(
                leadership.role().name(), leads() ? cleanCluster(authorization) : cleanThisNode(text(body)));
        return Response.ok(cleaned, MediaType.APPLICATION_JSON_TYPE).build();
    }

    /** Blocks replicate calls to this node and reports it as not live, or releases the calls. */
    @POST
    @Path("/replication_block")
    public CompletionStage<Response> block(InputStream body) throws IOException {
        JsonValue enable = object(text(body)).get("enable");
        if (!JsonValue.TRUE.equals(enable) && !JsonValue.FALSE.equals(enable)) {
            throw new BadRequestException();
        }
        if (JsonValue.TRUE.equals(enable)) {
            liveness.fail(Liveness.Cause.TESTING, "replication is blocked by the testing API");
            block.on();
            return CompletableFuture.completedFuture(blocked(true));
        }
        // The callers of the delayed calls do not wait longer for their answers.
        return block.off()
                .completeOnTimeout(null, config.requestTimeoutMs(), MILLISECONDS)
                .thenApplyAsync(
                        answered -> {
                            liveness.recover(Liveness.Cause.TESTING);
                            return blocked(false);
                        },
                        threads.answers());
    }

    private static Response blocked(boolean on) {
        LOG.info("Replication to this node is " + (on ? "blocked" : "released") + " by the testing API");
        return Response.ok(new Blocked(on), MediaType.APPLICATION_JSON_TYPE).build();
    }

    private boolean leads() {
        return leadership.role() == Leadership.Role.PRIMARY;
    }

    private List<URI> cleanCluster(String authorization) {
        Members members = primaryLog.members().orElseThrow(ServiceUnavailableException::new);
        AtomicReference<Epoch> started = new AtomicReference<>();
        replica.exclusively(() -> started.set(replication.reset(UUID.randomUUID(), members)));
        Epoch currentEpoch = started.get();
        LOG.warning(
                "The testing API started a new log: log " + currentEpoch.logId() + ", epoch " + currentEpoch.number());
        String body = Json.createObjectBuilder()
                .add("logId", currentEpoch.logId().toString())
                .add("epoch", currentEpoch.number())
                .build()
                .toString();
        List<URI> unreachable = new ArrayList<>();
        for (Member member : members.receivers(new Member(config.url()))) {
            URI secondary = member.url();
            try (TestingClient client = RestClients.open(
                            TestingClient.class,
                            secondary,
                            Math.max(MIN_TIMEOUT_MS, config.requestTimeoutMs()),
                            config.access().tls());
                    Response answer = client.clean(authorization, body)) {
                LOG.fine(() -> secondary + " was emptied: status " + answer.getStatus());
            } catch (RuntimeException e) {
                unreachable.add(secondary);
            }
        }
        replication.callAgain();
        if (Quorum.of(members.list().size(), config.quorum())
                .isMetWith(members.list().size() - 1 - unreachable.size())) {
            awaitAppends();
        }
        return unreachable;
    }

    /** Waits until the log accepts appends, because test programs append as soon as this call is answered. */
    private void awaitAppends() {
        long startNs = System.nanoTime();
        while (readOnlyMode.reason().isPresent()
                && System.nanoTime() - startNs < MILLISECONDS.toNanos(MIN_TIMEOUT_MS)) {
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
    }

    private List<URI> cleanThisNode(String body) {
        JsonObject currentEpoch = body.isBlank() ? JsonValue.EMPTY_JSON_OBJECT : object(body);
        try {
            if (currentEpoch.containsKey("logId")) {
                replica.reset(new Epoch(
                        UUID.fromString(currentEpoch.getString("logId")),
                        currentEpoch.getJsonNumber("epoch").longValueExact()));
            } else {
                replica.reset();
            }
            LOG.warning("The testing API emptied the log");
        } catch (IllegalArgumentException | ArithmeticException | ClassCastException | NullPointerException e) {
            throw new BadRequestException(e);
        }
        return List.of();
    }

    private static String text(InputStream body) throws IOException {
        return new String(body.readNBytes(MAX_BODY_BYTES), UTF_8);
    }

    private static JsonObject object(String body) {
        try (JsonReader reader = Json.createReader(new StringReader(body))) {
            return reader.readObject();
        } catch (JsonException | IllegalStateException e) {
            throw new BadRequestException(e);
        }
    }
}
