package io.replicatedlog.system.faults;

import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Cuts between the nodes of a cluster, which clients can cross. It needs no root: each node takes an address of its own on
 * loopback for {@code localhost}, and has a relay to every node there.
 */
public final class Cuts implements AutoCloseable {

    private final SecuredCluster cluster;
    private final List<Way> ways = new ArrayList<>();

    /** A missing end is the issuer of tokens. */
    private record Way(Member from, Optional<Member> to, FaultyLink link) {}

    /** @param cluster not started yet */
    public Cuts(SecuredCluster cluster) throws IOException {
        this.cluster = cluster;
        for (Member from : cluster.members) {
            String address = "127.0.0." + (10 + cluster.members.indexOf(from));
            Path hosts =
                    Files.writeString(cluster.stores.directory().resolve("hosts-" + address), address + " localhost\n");
            // Look it up only once: after a failed look-up, Java takes 127.0.0.1, which passes no relay.
            // Only this variable wins over the node's own time for that cache.
            String options = "-Djdk.net.hosts.file=" + hosts + " -Dsun.net.inetaddr.ttl=-1";
            from.node().configure(Map.of("_JAVA_OPTIONS", options));
            cluster.members.forEach(to -> ways.add(new Way(from, Optional.of(to), relay(address, to.port()))));
            ways.add(new Way(
                    from,
                    Optional.empty(),
                    relay(address, URI.create(cluster.issuer.url()).getPort())));
        }
    }

    private static FaultyLink relay(String address, int port) {
        return new FaultyLink("http://127.0.0.1:" + port, address, port);
    }

    /** Drops all bytes between this node and the others. */
    public void cutOff(Member node) {
        ways.stream()
                .filter(way -> way.to().isPresent()
                        && way.from().equals(node) != way.to().get().equals(node))
                .forEach(way -> way.link().hold(true));
    }

    /**
     * Cuts the primary off, and waits until another node has stored an append with a majority.
     *
     * @return the successor
     */
    public Member depose(Member primary) {
        cutOff(primary);
        return await("a successor")
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> cluster.members.stream()
                                .filter(other -> !other.equals(primary) && leads(other))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(Member node) {
        return "PRIMARY".equals(node.admin().cluster().getString("role"))
                && node.admin().append("after the cut", "majority", 1_000).status() == 200;
    }

    /** Ends all cuts, and the connections that they have held. */
    public void heal() {
        ways.forEach(way -> way.link().reset());
        ways.forEach(way -> way.link().heal());
    }

    @Override
    public void close() {
        Closing.all(ways.stream().map(Way::link).toList());
    }
}
