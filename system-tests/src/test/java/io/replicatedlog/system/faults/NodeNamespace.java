package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network namespace for one node, joined to the test's namespace by a pair of interfaces, whose packets can be dropped, repeated and
 * limited. The addresses are in the range for benchmarks (RFC 2544); the test routes no packets beyond the pair. Not thread-safe.
 */
final class NodeNamespace implements AutoCloseable {

    private static final AtomicInteger NEXT = new AtomicInteger();
    private static final String INTERFACE = "node";

    /** Matches the packets above 1,400 bytes, which a wrong MTU loses while small ones pass. */
    static final String LARGE = "-m length --length 1401:65535";

    private final String name;
    private final String gateway;
    private final String host;
    private final RateLimit rate;

    private NodeNamespace(long process, int number) {
        name = "rl" + process + "-" + number;
        String network = "198.18." + process % 256 + ".";
        gateway = network + (4 * number + 1);
        host = network + (4 * number + 2);
        rate = new RateLimit(name, INTERFACE);
    }

    /** Empty if the machine does not allow namespaces or packet filters. */
    static Optional<NodeNamespace> create() {
        NodeNamespace namespace = new NodeNamespace(ProcessHandle.current().pid(), NEXT.getAndIncrement() % 64);
        if (!Command.succeeds("ip", "netns", "add", namespace.name)) {
            return Optional.empty();
        }
        if (namespace.join() && namespace.canFilter()) {
            return Optional.of(namespace);
        }
        namespace.close();
        return Optional.empty();
    }

    private boolean join() {
        return Command.succeeds("ip", "link", "add", name, "type", "veth", "peer", "name", INTERFACE, "netns", name)
                && Command.succeeds("ip", "address", "add", gateway + "/30", "dev", name)
                && Command.succeeds("ip", "link", "set", name, "up")
                && Command.succeeds("ip", "-n", name, "address", "add", host + "/30", "dev", INTERFACE)
                && Command.succeeds("ip", "-n", name, "link", "set", INTERFACE, "up")
                && Command.succeeds("ip", "-n", name, "link", "set", "lo", "up")
                && Command.succeeds("ip", "-n", name, "route", "add", "198.18.0.0/15", "via", gateway);
    }

    /** Tries every kind of rule that this class uses. */
    private boolean canFilter() {
        try {
            partition();
            lose();
            loseLargeIncoming();
            repeat();
            limit(1);
            heal();
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    String name() {
        return name;
    }

    /** The address of the node. */
    String host() {
        return host;
    }

    /** The address at which the node reaches the test. */
    String gateway() {
        return gateway;
    }

    /** The command that starts a program in the namespace. */
    List<String> launcher() {
        return List.of("ip", "netns", "exec", name);
    }

    /** Drops every packet in both directions. */
    void partition() {
        dropBothWays();
    }

    /** Drops the packets between the node and a TCP port outside. */
    void block(int port) {
        drop("OUTPUT", "-o", "-p", "tcp", "--dport", Integer.toString(port));
        drop("INPUT", "-i", "-p", "tcp", "--sport", Integer.toString(port));
    }

    /** Drops one packet in a hundred in each direction. */
    void lose() {
        dropBothWays("-m", "statistic", "--mode", "random", "--probability", "0.01");
    }

    /** Drops the large packets that the node receives. */
    void loseLargeIncoming() {
        dropIncoming(INTERFACE, LARGE);
    }

    /** Drops the large packets that the node sends to a TCP port outside. */
    void loseLargeTo(int port) {
        drop("OUTPUT", "-o", ("-p tcp --dport " + port + " " + LARGE).split(" "));
    }

    /** Drops the packets that arrive at a device of this namespace, and match these options of iptables. */
    void dropIncoming(String device, String match) {
        filter(("-A INPUT -i " + device + " " + match + " -j DROP").split(" "));
    }

    /** Sends one packet in ten twice. */
    void repeat() {
        filter(
                "-t",
                "mangle",
                "-A",
                "POSTROUTING",
                "-o",
                INTERFACE,
                "-m",
                "statistic",
                "--mode",
                "random",
                "--probability",
                "0.1",
                "-j",
                "TEE",
                "--gateway",
                gateway);
    }

    /** Limits what the node sends. */
    void limit(int mbitPerSecond) {
        rate.set(mbitPerSecond);
    }

    void heal() {
        rate.lift();
        filter("-F");
        filter("-t", "mangle", "-F");
    }

    private void dropBothWays(String... which) {
        drop("INPUT", "-i", which);
        drop("OUTPUT", "-o", which);
    }

    private void drop(String chain, String way, String... which) {
        List<String> rule = new ArrayList<>(List.of("-A", chain, way, INTERFACE));
        rule.addAll(List.of(which));
        rule.addAll(List.of("-j", "DROP"));
        filter(rule.toArray(String[]::new));
    }

    private void filter(String... rule) {
        List<String> command = new ArrayList<>(launcher());
        command.addAll(List.of("iptables", "-w", "10"));
        command.addAll(List.of(rule));
        Command.run(command.toArray(String[]::new));
    }

    @Override
    public void close() {
        // Deleting the namespace deletes the pair of interfaces.
        Command.run("ip", "netns", "delete", name);
    }
}
