package io.replicatedlog.simulation;

import java.time.Duration;

/** The ways in which wall clocks are wrong around a snapshot rollback. */
enum WrongClock {
    ONCE_AHEAD,
    ONCE_ABSURDLY_AHEAD,
    BEHIND,
    FROZEN,
    ROLLED_BACK;

    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    void beforeSnapshot(DirectedCluster nodes) {
        if (this == ONCE_AHEAD || this == ONCE_ABSURDLY_AHEAD) {
            long errorMs = this == ONCE_AHEAD ? DAY_MS : 1L << (42 + nodes.run.random.nextInt(20));
            nodes.nodes.forEach(node -> node.machine.jumpClock(errorMs));
            nodes.changePrimary();
            nodes.nodes.forEach(node -> node.machine.jumpClock(-errorMs));
        } else if (this == BEHIND) {
            nodes.nodes.forEach(node -> node.machine.jumpClock(-DAY_MS));
        } else if (this == FROZEN) {
            nodes.nodes.forEach(node -> node.machine.freezeClock(node.machine.wallClockMs() + DAY_MS));
        }
    }

    void atRollback(Node node, long snapshotAgeMs) {
        if (this == ROLLED_BACK) {
            node.machine.jumpClock(-snapshotAgeMs);
        }
    }
}
