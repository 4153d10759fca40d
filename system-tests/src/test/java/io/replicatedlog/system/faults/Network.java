package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Hosts for any programs, each a network namespace with an {@link Uplink} to one switch. The kernel forwards their packets, so no
 * relay adds latency. The test reaches each host over a separate link, even while its uplink is cut. Needs root.
 */
public final class Network implements AutoCloseable {

    static final String BRIDGE = "switch";

    /** The switch's, then those of the hosts. */
    private final List<NodeNamespace> namespaces = new ArrayList<>();

    private final List<Uplink> uplinks = new ArrayList<>();

    private Network() {
        // Cleans up if the test run is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Empty if the machine does not allow namespaces. */
    public static Optional<Network> of(int hosts) {
        Network network = new Network();
        for (int i = 0; i <= hosts; i++) {
            Optional<NodeNamespace> namespace = NodeNamespace.create();
            if (namespace.isEmpty()) {
                network.close();
                return Optional.empty();
            }
            network.namespaces.add(namespace.orElseThrow());
        }
        network.connect();
        return Optional.of(network);
    }

    private void connect() {
        String ofSwitch = namespaces.get(0).name();
        Command.run("ip", "-n", ofSwitch, "link", "add", BRIDGE, "up", "type", "bridge");
        for (int number = 1; number < namespaces.size(); number++) {
            uplinks.add(new Uplink(namespaces.get(number), ofSwitch, number));
        }
        for (Uplink from : uplinks) {
            uplinks.stream().filter(to -> !to.equals(from)).forEach(from::routeTo);
        }
    }

    /** One for each host. */
    public List<Uplink> uplinks() {
        return List.copyOf(uplinks);
    }

    /** Must be called after the programs on the hosts have ended. */
    @Override
    public synchronized void close() {
        List<NodeNamespace> open = List.copyOf(namespaces);
        namespaces.clear();
        Closing.all(open);
    }
}
