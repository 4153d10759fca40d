package io.replicatedlog.threads;

import jakarta.enterprise.concurrent.ManagedExecutorService;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Finds the one pool on which Open Liberty runs all requests and all managed tasks. The server blocks these threads on
 * slow clients in code that no application can replace: for files, {@code /metrics} and {@code /openapi}, and to discard
 * a body. It adds only one thread in 1.5 s then, and has no API to add more. Hence the reflection.
 */
final class ServerPool {

    private static final Logger LOG = Logger.getLogger(ServerPool.class.getName());

    private ServerPool() {}

    /** @return the present pool, which the server replaces when its configuration changes; empty in another version of the server */
    static Optional<Supplier<ThreadPoolExecutor>> behind(ManagedExecutorService executor) {
        try {
            Object policy =
                    executor.getClass().getMethod("getNormalPolicyExecutor").invoke(executor);
            Object service = field(policy, "libertyThreadPool").get(policy);
            Field pool = field(service, "threadPool");
            ThreadPoolExecutor.class.cast(pool.get(service)); // another type must fail here, not at each use
            return Optional.of(() -> {
                try {
                    return (ThreadPoolExecutor) pool.get(service);
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            });
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warning("Cannot add threads to this version of Open Liberty: slow clients can delay heartbeats (" + e
                    + ")");
            return Optional.empty();
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
