package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Hosts for any programs, each a network namespace with an {@link Uplink} to one switch. The kernel forwards their packets, so no
 * relay adds latency, except in a network {@link #withDelays}. The test reaches each host over a separate link, even while its
 * uplink is cut. Needs root.
 */
public final class Network implements AutoCloseable {

    static final String BRIDGE = "switch";

    /**
     * A congestion control that does not remember the shortest round trip. BBR does for 10 s, and meanwhile sends about 1 MB/s on a
     * connection whose round trip has grown to 30 ms.
     */
    private static final String RENO = "congctl reno";

    /** The switch's, then those of the hosts. */
    private final List<NodeNamespace> namespaces = new ArrayList<>();

    private final List<Uplink> uplinks = new ArrayList<>();

    private Optional<PacketDelay> delay = Optional.empty();

    private Network() {
        // Cleans up if the test run is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Empty if the machine does not allow namespaces. */
    public static Optional<Network> of(int hosts) {
        Optional<Network> network = withoutRoutes(hosts);
        network.ifPresent(created -> created.route(Uplink::macAddress, ""));
        return network;
    }

    /** A network of up to nine hosts with a {@link #roundTrip} that can be set. Also empty without gcc or tap devices. */
    public static Optional<Network> withDelays(int hosts) {
        return withoutRoutes(hosts).flatMap(Network::routeThroughDelay);
    }

    private static Optional<Network> withoutRoutes(int hosts) {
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
    }

    private Optional<Network> routeThroughDelay() {
        delay = PacketDelay.plugInto(namespaces.get(0).name());
        if (delay.isEmpty()) {
            close();
            return Optional.empty();
        }
        route(PacketDelay::aliasOf, RENO);
        return Optional.of(this);
    }

    private void route(Function<Uplink, String> macAddress, String options) {
        for (Uplink from : uplinks) {
            uplinks.stream()
                    .filter(to -> !to.equals(from))
                    .forEach(to -> from.routeTo(to, macAddress.apply(to), options));
        }
    }

    /** Delays the packets between two hosts by half of this time in each direction. */
    public void roundTrip(Uplink one, Uplink other, Duration time) {
        PacketDelay packets = delay.orElseThrow(() -> new IllegalStateException("this network has no delays"));
        packets.set(one, other, time.dividedBy(2));
        packets.set(other, one, time.dividedBy(2));
    }

    /** One for each host. */
    public List<Uplink> uplinks() {
        return List.copyOf(uplinks);
    }

    /** Must be called after the programs on the hosts have ended. */
    @Override
    public synchronized void close() {
        List<AutoCloseable> open = new ArrayList<>();
        delay.ifPresent(open::add);
        open.addAll(namespaces);
        namespaces.clear();
        Closing.all(open);
    }
}
