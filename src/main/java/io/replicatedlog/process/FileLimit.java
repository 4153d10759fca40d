package io.replicatedlog.process;

import java.util.Optional;

/** Reports how the limit of open files restricts connections. {@code launch.sh} computes the cap, before the server opens a port. */
public final class FileLimit {

    /** A cap of the default deserves no warning while it leaves this many connections. The node's first line still shows it. */
    private static final int AMPLE_CONNECTIONS = 4_000;

    private FileLimit() {}

    /** The warning for an operator; empty if there are enough descriptors for this many connections, or the limit is unknown. */
    public static Optional<String> warning(int connections) {
        return Optional.ofNullable(System.getenv("SAFE_CONNECTIONS"))
                .flatMap(safe ->
                        warning(connections, Long.parseLong(safe), System.getenv("HAS_DEFAULT_CONNECTIONS") != null));
    }

    static Optional<String> warning(int connections, long safe, boolean isDefault) {
        if (connections < safe || isDefault && connections == safe && safe >= AMPLE_CONNECTIONS) {
            return Optional.empty();
        }
        return Optional.of("HTTP_MAX_CONNECTIONS is " + connections
                + (connections == safe
                        ? ", the most that the limit of open files allows. To accept more connections, raise that limit (ulimit -n)"
                        : ", but the limit of open files allows only " + safe
                                + ". Raise the limit (ulimit -n) or lower HTTP_MAX_CONNECTIONS"));
    }
}
