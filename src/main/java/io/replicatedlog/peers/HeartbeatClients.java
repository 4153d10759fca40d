package io.replicatedlog.peers;

import static io.replicatedlog.tracing.Tracing.untraced;

import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.identity.Member;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.settings.NodeConfig;
import jakarta.json.JsonObject;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends heartbeats to other nodes with MicroProfile REST clients. Thread-safe. */
public final class HeartbeatClients implements AutoCloseable {

    private final NodeConfig config;

    /** A client for each member that was ever called; it keeps its connection. */
    private final Map<Member, HeartbeatClient> clients = new ConcurrentHashMap<>();

    private final BiConsumer<Member, Map<String, String>> reported;

    /** @param reported receives the data of each liveness check that is up */
    public HeartbeatClients(NodeConfig config, BiConsumer<Member, Map<String, String>> reported) {
        this.config = config;
        this.reported = reported;
    }

    @Override
    public void close() {
        clients.values().forEach(HeartbeatClient::close);
    }

    /**
     * Creates the probe of a member.
     *
     * @param identify returns a miss if a node id is that of another member
     */
    public Heartbeats.Probe probe(Member member, Function<UUID, Optional<Miss>> identify) {
        client(member);
        return () -> CompletableFuture.completedFuture(untraced(() -> ask(member, identify)));
    }

    private HeartbeatClient client(Member member) {
        return clients.computeIfAbsent(
                member,
                any -> RestClients.open(
                        HeartbeatClient.class,
                        member.url(),
                        config.requestTimeoutMs(),
                        config.access().tls()));
    }

    /** Empty if the member is alive. A status other than 503 may be that of a proxy whose call timed out. */
    private Optional<Miss> ask(Member member, Function<UUID, Optional<Miss>> identify) {
        HeartbeatClient client = client(member);
        try {
            Optional<JsonObject> ofNode = client.live().getJsonArray("checks").getValuesAs(JsonObject.class).stream()
                    .filter(check -> Liveness.CHECK_NAME.equals(check.getString("name", "")))
                    .findAny();
            if (ofNode.isEmpty()) {
                return Optional.of(new Miss("no node of a replicated log answers at this URL yet", true));
            }
            Map<String, String> data = data(ofNode.get());
            Optional<Miss> wrongNode = Optional.ofNullable(data.get(Liveness.NODE_ID))
                    .map(UUID::fromString)
                    .flatMap(identify);
            if (wrongNode.isEmpty()) {
                reported.accept(member, data);
            } else if (clients.remove(member, client)) {
                client.close();
            }
            return wrongNode;
        } catch (WebApplicationException e) {
            try (Response answer = e.getResponse()) {
                boolean isDown = answer.getStatus() == Response.Status.SERVICE_UNAVAILABLE.getStatusCode();
                return Optional.of(new Miss("liveness check failed with status " + answer.getStatus(), isDown));
            }
        } catch (RuntimeException e) {
            return Optional.of(Miss.of(e));
        }
    }

    private static Map<String, String> data(JsonObject check) {
        return check.get("data") instanceof JsonObject data
                ? data.keySet().stream().collect(Collectors.toMap(name -> name, name -> data.getString(name, "")))
                : Map.of();
    }
}
