package io.replicatedlog.peers;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import java.lang.reflect.Method;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * Closes the idle connections of a REST client before each call. A firewall may have forgotten such a connection without
 * telling either side. A call on it would wait for its whole time-out, which is longer than that of an election.
 *
 * <p>The REST client has no setting for this. Its {@code connectionTTL} also ends busy connections, so replication would
 * depend on new handshakes all the time. Its pool has the right method, but the platform hides the pool's
 * classes from applications; hence the reflection. Thread-safe.
 */
public final class IdleConnections implements ClientRequestFilter {

    /** No connection between nodes is used again after this much silence. {@code jvm.options} has it for {@link HttpClients}. */
    public static final int MAX_IDLE_MS = 5_000;

    private static final Logger LOG = Logger.getLogger(IdleConnections.class.getName());

    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    /** Found by the first call. */
    private volatile Pool pool;

    private record Pool(Object connections, Method closeIdle) {}

    @Override
    public void filter(ClientRequestContext request) {
        closeIn(request.getClient());
    }

    /** @param client the same in each call */
    void closeIn(Object client) {
        try {
            if (pool == null) {
                Object connections = get(get(get(client, "httpEngine"), "getHttpClient"), "getConnectionManager");
                pool = new Pool(connections, method(connections, "closeIdleConnections", long.class, TimeUnit.class));
            }
            pool.closeIdle().invoke(pool.connections(), MAX_IDLE_MS, MILLISECONDS);
        } catch (ReflectiveOperationException e) {
            if (!HAS_FAILED.getAndSet(true)) {
                LOG.warning("Cannot close idle connections on this version of Open Liberty;"
                        + " a firewall between nodes must keep them for 75 s (" + e + ")");
            }
        }
    }

    private static Object get(Object owner, String getter) throws ReflectiveOperationException {
        return method(owner, getter).invoke(owner);
    }

    private static Method method(Object owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getClass().getMethod(name, parameters);
        method.trySetAccessible(); // the method is public, but its class need not be
        return method;
    }
}
