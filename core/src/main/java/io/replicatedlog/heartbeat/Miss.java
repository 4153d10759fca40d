package io.replicatedlog.heartbeat;

import io.replicatedlog.protocol.Failure;

/**
 * A missed heartbeat.
 *
 * @param why for operators
 * @param isDefinite whether the member answered that it is down, or refused the connection. A slow node or a busy
 *     network causes neither
 */
public record Miss(String why, boolean isDefinite) {

    /** The miss of a call that failed. */
    public static Miss of(Throwable failure) {
        return new Miss(Failure.describe(failure), Failure.isRefusedConnection(failure));
    }
}
