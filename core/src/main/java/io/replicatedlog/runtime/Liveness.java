package io.replicatedlog.runtime;

import java.util.Optional;

/**
 * The liveness of this node, and the reasons if it is not alive. A node is alive from its start; only its own failures
 * change that, never another node's or a lost quorum. Thread-safe.
 */
public class Liveness {

    /** The name of the health check. Heartbeats look for the name, so that other applications do not count as nodes. */
    public static final String CHECK_NAME = "replicated-log";

    /** The field of that check with the node's id. */
    public static final String NODE_ID = "node";

    /** The possible failures. */
    public enum Cause {
        /** The storage has failed: the node stores nothing, and if the log is damaged, it serves no reads. */
        STORAGE,
        /** The disk does not respond. */
        DISK,
        /** The testing API has set the failure. */
        TESTING
    }

    private final Reasons<Cause> reasons = new Reasons<>(Cause.class);

    /** The reasons why this node is not alive; empty while it is alive. */
    public Optional<String> failure() {
        return reasons.text();
    }

    /** The failure with this cause; empty if there is none. */
    public Optional<String> failure(Cause cause) {
        return reasons.of(cause);
    }

    /** @return whether this cause had no failure before */
    public boolean fail(Cause cause, String why) {
        return reasons.put(cause, why);
    }

    /** @return whether this cause had a failure before */
    public boolean recover(Cause cause) {
        return reasons.remove(cause);
    }
}
