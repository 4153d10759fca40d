package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Command;
import java.util.List;

/**
 * Drops the packets of one node on loopback, until it is closed. The packet filter knows the node's own packets by its group, and
 * those for the node by its ports.
 */
final class NetworkCut implements AutoCloseable {

    private static final int FIRST_GROUP = 61_000;

    /** Needs root and iptables. */
    static final boolean IS_POSSIBLE =
            Command.succeeds("sh", "-c", "command -v setpriv && iptables -w 10 -L OUTPUT -n");

    private final String rules;

    /** @param ports comma-separated */
    NetworkCut(int node, String ports) {
        rules =
                "*filter\n-A OUTPUT -o lo -m owner --gid-owner %d -j DROP\n-A OUTPUT -o lo -p tcp -m multiport --dports %s -j DROP\nCOMMIT"
                        .formatted(FIRST_GROUP + node, ports);
        apply(rules);
    }

    /** The command that starts a program as the node with this number. */
    static List<String> launcher(int node) {
        return IS_POSSIBLE ? List.of("setpriv", "--regid=" + (FIRST_GROUP + node), "--keep-groups") : List.of();
    }

    private static void apply(String rules) {
        Command.run("sh", "-c", "echo \"$0\" | iptables-restore --noflush", rules);
    }

    @Override
    public void close() {
        apply(rules.replace("-A", "-D"));
    }
}
