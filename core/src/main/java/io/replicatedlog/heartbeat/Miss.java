package io.replicatedlog.heartbeat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;

/**
 * A missed heartbeat.
 *
 * @param why for operators
 * @param isDefinite whether the member answered that it is down, or refused the connection. A slow node or a busy
 *     network causes neither
 */
public record Miss(String why, boolean isDefinite) {

    /** Another member has answered at the address. The caller closes that connection, so that the name is looked up again. */
    public static Miss ofWrongNode(Member other) {
        return new Miss("its address leads to " + other, true);
    }

    /** The miss of a call that failed. */
    public static Miss of(Throwable failure) {
        return new Miss(Failure.describe(failure), Failure.isRefusedConnection(failure));
    }
}
