package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;

/** Limits what a device in a test's network namespace sends. Packets queue for up to 100 ms, and are then dropped. Not thread-safe. */
final class RateLimit {

    private final String namespace;
    private final String device;
    private boolean isSet;

    RateLimit(String namespace, String device) {
        this.namespace = namespace;
        this.device = device;
    }

    void set(int mbitPerSecond) {
        // The bucket must hold what the link sends between two timer ticks, or the link would be slower than its rate.
        int burstKb = Math.max(16, mbitPerSecond / 2);
        tc("replace dev %s root tbf rate %dmbit burst %dkb latency 100ms".formatted(device, mbitPerSecond, burstKb));
        isSet = true;
    }

    void lift() {
        if (isSet) {
            tc("delete dev " + device + " root");
            isSet = false;
        }
    }

    private void tc(String change) {
        Command.run(("tc -n " + namespace + " qdisc " + change).split(" "));
    }
}
