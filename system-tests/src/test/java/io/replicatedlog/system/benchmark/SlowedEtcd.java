package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.Contender.NODES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.system.faults.Network;
import io.replicatedlog.system.faults.SlowDisk;
import io.replicatedlog.system.faults.Uplink;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.LogClient;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** etcd with TLS and default settings. An append creates a key unless it exists, and a stream is a prefix of keys. */
final class SlowedEtcd implements SlowedCluster {

    private static final String CREATE = """
            {"compare":[{"key":"%1$s","target":"CREATE","create_revision":0}],\
            "success":[{"request_put":{"key":"%1$s","value":"%2$s"}}]}""";
    private static final String VALUE = base64("x".repeat(100));
    private static final String LEADER_CHANGES = "etcd_server_leader_changes_seen_total ";

    private final List<SlowDisk> disks =
            Stream.generate(() -> SlowDisk.create().orElseThrow()).limit(NODES).toList();
    private final Network network = Network.withDelays(NODES).orElseThrow();
    private final List<AutoCloseable> opened = new ArrayList<>(disks);

    private EtcdCluster members;
    private List<LogClient> clients = List.of();

    SlowedEtcd() {
        opened.add(network);
    }

    @Override
    public void start() {
        try {
            members = new EtcdCluster(
                    true, IntStream.range(0, NODES).mapToObj(this::place).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        opened.add(0, members); // they must end before their disks and their network
        clients = IntStream.range(0, NODES)
                .mapToObj(node -> members.caller(node, ATTEMPT_LIMIT))
                .toList();
        members.awaitPuts();
    }

    private Place place(int node) {
        Uplink host = network.uplinks().get(node);
        List<String> launcher = Stream.concat(host.launcher().stream(), disk(node).launcher().stream())
                .toList();
        return new Place(host.address(), launcher, Map.of());
    }

    @Override
    public int primary() {
        members.awaitPuts();
        return members.leader();
    }

    @Override
    public int awaitSettledPrimary(Duration untilFault) {
        return primary();
    }

    @Override
    public AppendTarget target(int node, int messageBytes) {
        return members.target(node, messageBytes);
    }

    @Override
    public void discardMessages() {
        members.compact();
    }

    @Override
    public int primariesSeenBy(int node) {
        return clients.get(node)
                .get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(LEADER_CHANGES))
                .map(line -> Integer.valueOf(line.substring(LEADER_CHANGES.length())))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public boolean append(int node, String stream, String key) {
        try {
            return clients.get(node)
                            .post("/v3/kv/txn", CREATE.formatted(base64(stream + "/" + key), VALUE))
                            .status()
                    == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** A key's version counts its puts. */
    @Override
    public List<String> storedKeys(String stream) {
        // "0" is the character after "/".
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\",\"keys_only\":true}"
                .formatted(base64(stream + "/"), base64(stream + "0"));
        JsonObject found = members.caller(awaitSettledPrimary(Duration.ZERO), Duration.ofMinutes(1))
                .post("/v3/kv/range", range)
                .json();
        List<String> keys = new ArrayList<>();
        for (JsonValue each : found.getJsonArray("kvs")) {
            JsonObject pair = each.asJsonObject();
            String name = new String(Base64.getDecoder().decode(pair.getString("key")), UTF_8);
            keys.addAll(Collections.nCopies(
                    Integer.parseInt(pair.getString("version")), name.substring(stream.length() + 1)));
        }
        return keys;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public List<String> diagnosis() {
        return List.of();
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public SlowDisk disk(int node) {
        return disks.get(node);
    }

    @Override
    public long pid(int node) {
        return members.pids().get(node);
    }

    @Override
    public void close() {
        Closing.all(opened);
    }

    @Override
    public String toString() {
        return "etcd";
    }
}
