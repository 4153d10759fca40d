package io.replicatedlog.system.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.Tokens;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Three nodes with TLS, tokens and default timeouts, each with a {@link SlowDisk} and an {@link Uplink}. Not thread-safe. */
public final class ThrottledCluster implements AutoCloseable {

    private static final int NODES = 3;
    private static final Duration CLIENT_LIMIT = Duration.ofSeconds(60);
    private static final Duration TOKEN_VALIDITY = Duration.ofDays(1);

    private final List<Host> hosts = new ArrayList<>();

    /** The nodes come first, because they must end before their disks and their network. */
    private final List<AutoCloseable> opened = new ArrayList<>();

    private final Map<Host, NodeDisk> ownDisks = new HashMap<>();
    private final Tokens tokens = new Tokens();
    private final String token = tokens.of("log-admin", Tokens.ISSUER, TOKEN_VALIDITY);
    private final Path files;
    private Network network;
    private SSLContext trust;

    /** @param admin calls the node over TLS, on a link that has no faults */
    public record Host(LibertyNode node, String url, LogClient admin, SlowDisk disk, Uplink uplink) {

        /** The node's {@code /api/v1/cluster}; empty while it is down or starting. */
        public Optional<JsonObject> state() {
            return get("/api/v1/cluster").map(LogClient.Answer::json);
        }

        /** Returns whether a load balancer would send clients to the node. */
        public boolean getsClients() {
            return get("/api/v1/ready").isPresent();
        }

        /** Returns whether the node is the primary, and accepts appends. */
        public boolean leads() {
            return state().filter(state -> "PRIMARY".equals(state.getString("role")))
                    .filter(state -> "READ_WRITE".equals(state.getString("mode")))
                    .isPresent();
        }

        private Optional<LogClient.Answer> get(String path) {
            try {
                return Optional.of(admin.get(path)).filter(response -> response.status() == 200);
            } catch (UncheckedIOException e) {
                return Optional.empty();
            }
        }

        @Override
        public String toString() {
            return node.name();
        }
    }

    private ThrottledCluster(String name) {
        files = Path.of("target", "system-tests", name + "-files").toAbsolutePath();
    }

    /** A cluster whose nodes are not started yet. Skips the test if the machine does not allow the faults. */
    public static ThrottledCluster prepare(String name, Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        return prepare(name, settings, Network.of(NODES));
    }

    /** As {@link #prepare(String, Map)}, on a network whose round trips can be set. */
    public static ThrottledCluster prepareWithDelays(String name, Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        return prepare(name, settings, Network.withDelays(NODES));
    }

    private static ThrottledCluster prepare(String name, Map<String, String> settings, Optional<Network> network)
            throws IOException, GeneralSecurityException {
        ThrottledCluster cluster = new ThrottledCluster(name);
        try {
            cluster.network = cluster.open(network, "network namespaces");
            cluster.addHosts(name, settings);
            return cluster;
        } catch (IOException | GeneralSecurityException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private void addHosts(String name, Map<String, String> more) throws IOException, GeneralSecurityException {
        List<Uplink> uplinks = network.uplinks();
        int port = LibertyCluster.freePort();
        List<String> urls = uplinks.stream()
                .map(uplink -> "https://" + uplink.address() + ":" + port)
                .toList();
        trust = KeyStores.trusting(KeyStores.ofInit(files, urls).trust());
        Map<String, String> settings = LibertyCluster.with(tokens.settings(files.resolve("test-tokens.pem")), more);
        for (int i = 0; i < NODES; i++) {
            Uplink uplink = uplinks.get(i);
            SlowDisk disk = open(SlowDisk.create(), "slow disks");
            List<String> launcher = Stream.concat(uplink.launcher().stream(), disk.launcher().stream())
                    .toList();
            LibertyNode node = LibertyCluster.node(
                    name, "node" + (i + 1), settings, new LibertyNode.Place(uplink.address(), launcher, Map.of()));
            opened.add(0, node);
            node.useFilesOfInit(files, urls.get(i));
            LogClient admin =
                    new LogClient(urls.get(i), CLIENT_LIMIT).with(trust).with(token);
            hosts.add(new Host(node, urls.get(i), admin, disk, uplink));
        }
    }

    private <T extends AutoCloseable> T open(Optional<T> fault, String what) {
        assumeTrue(fault.isPresent(), "this machine allows " + what);
        opened.add(fault.orElseThrow());
        return fault.orElseThrow();
    }

    /** Keeps the files of each node in a file system of its own, in memory. Must be called before the first start. */
    void mountDisks() {
        for (Host host : hosts) {
            NodeDisk disk =
                    open(NodeDisk.mount(files.resolve("disk-" + host.uplink().number())), "mounts");
            // Cleans up if the test run is interrupted.
            Runtime.getRuntime().addShutdownHook(new Thread(disk::close));
            host.node().configure(disk.environment());
            ownDisks.put(host, disk);
        }
    }

    /** The file system of a node, after {@link #mountDisks}. */
    NodeDisk diskOf(Host host) {
        return ownDisks.get(host);
    }

    /** In the order of {@code REPLICATEDLOG_NODES}. */
    public List<Host> hosts() {
        return List.copyOf(hosts);
    }

    public Network network() {
        return network;
    }

    /** An administrator's token. */
    public String token() {
        return token;
    }

    /** A token of another client. */
    public String tokenOf(String name, String role) {
        return tokens.named(name, role);
    }

    /** Accepts the certificates of the nodes. */
    public SSLContext trust() {
        return trust;
    }

    /** The same as a PEM file. */
    public Path authority() {
        return files.resolve("ca.pem");
    }

    public List<Host> others(Host one) {
        return hosts.stream().filter(host -> !host.equals(one)).toList();
    }

    /** Starts the nodes that are not running, and waits until each responds. */
    public void start() {
        List<LibertyNode> down =
                hosts.stream().map(Host::node).filter(node -> !node.isRunning()).toList();
        down.forEach(LibertyNode::launch);
        down.forEach(LibertyNode::awaitReady);
        await("every node responds over TLS")
                .atMost(Duration.ofSeconds(60))
                .until(() -> hosts.stream().allMatch(host -> host.state().isPresent()));
    }

    /** Ends all faults of disks and links. */
    public void heal() {
        hosts.forEach(host -> host.disk().heal());
        ownDisks.values().forEach(NodeDisk::heal);
        hosts.forEach(host -> host.uplink().heal());
    }

    /** Waits until a primary stores an append on all three nodes, and finds both secondaries healthy. */
    public Host awaitPrimary() {
        return await("a primary with two secondaries")
                .atMost(Duration.ofSeconds(60))
                .until(() -> hosts.stream().filter(ThrottledCluster::leadsAll).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leadsAll(Host host) {
        return host.leads()
                && host.admin().append("ready", NODES, 5_000).status() == 200
                && host.admin().leadsAll(seen -> "HEALTHY".equals(seen.get("health")));
    }

    /** The program {@code replicated-log} with these arguments, as an administrator runs it against this node. */
    public Program command(Host host, String... arguments) {
        return Program.jar(arguments)
                .with("REPLICATEDLOG_URL", host.url())
                .with("REPLICATEDLOG_CACERT", authority().toString())
                .with("REPLICATEDLOG_TOKEN", token);
    }

    @Override
    public void close() {
        Closing.all(opened);
    }
}
