package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;
import java.util.List;

/** One host of a {@link Network}, and its link to the other hosts. Its faults do not affect the test's own calls. Not thread-safe. */
public final class Uplink {

    private static final String DEVICE = "uplink";

    private final NodeNamespace host;
    private final String switchNamespace;
    private final int number;
    private final String port;
    private final String macAddress;
    private final RateLimit rate;

    /** Plugs a host into the switch. */
    Uplink(NodeNamespace host, String switchNamespace, int number) {
        this.host = host;
        this.switchNamespace = switchNamespace;
        this.number = number;
        port = "port" + number;
        macAddress = "02:00:00:00:00:%02x".formatted(number);
        rate = new RateLimit(host.name(), DEVICE);
        ip(
                host.name(),
                "link add %s address %s type veth peer name %s netns %s"
                        .formatted(DEVICE, macAddress, port, switchNamespace));
        ip(host.name(), "link set " + DEVICE + " up");
        ip(switchNamespace, "link set " + port + " master " + Network.BRIDGE + " up");
    }

    /** Starts at 1. */
    int number() {
        return number;
    }

    String macAddress() {
        return macAddress;
    }

    /** The neighbour entry is permanent, because a failed ARP request would tell the sender about a cut. */
    void routeTo(Uplink other, String viaMacAddress, String routeOptions) {
        ip(host.name(), "route add %s dev %s src %s %s".formatted(other.address(), DEVICE, address(), routeOptions));
        ip(
                host.name(),
                "neighbour add %s lladdr %s dev %s nud permanent".formatted(other.address(), viaMacAddress, DEVICE));
    }

    /** The address at which the test and the other hosts reach this host. */
    public String address() {
        return host.host();
    }

    /** The command in front of a program's that runs it on this host. */
    public List<String> launcher() {
        return host.launcher();
    }

    /** Limits what this host sends to all others together. */
    public void limit(int mbitPerSecond) {
        rate.set(mbitPerSecond);
    }

    /** Makes the switch drop every packet from and to this host. No sender gets an error. */
    public void cut() {
        ip(switchNamespace, "link set " + port + " nomaster");
    }

    /** Drops the packets above 1,400 bytes that this host receives from another one, as a wrong MTU does. The sender gets no error. */
    public void loseLargePacketsFrom(Uplink sender) {
        host.dropIncoming(DEVICE, "-s " + sender.address() + " " + NodeNamespace.LARGE);
    }

    /** Drops every packet that this host receives from another one. The sender gets no error. */
    public void loseAllFrom(Uplink sender) {
        host.dropIncoming(DEVICE, "-s " + sender.address());
    }

    /** Drops a random share, from 0 to 1, of the packets that this host receives from the others. */
    public void lose(double share) {
        host.dropIncoming(DEVICE, "-m statistic --mode random --probability " + share);
    }

    /** Ends a cut, and keeps the other faults. */
    public void reconnect() {
        ip(switchNamespace, "link set " + port + " master " + Network.BRIDGE);
    }

    /** Ends the cut, the limit and the loss of packets. */
    public void heal() {
        host.heal();
        rate.lift();
        reconnect();
    }

    private static void ip(String namespace, String arguments) {
        Command.run(("ip -n " + namespace + " " + arguments).split(" "));
    }
}
