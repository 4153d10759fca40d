package io.replicatedlog.metrics;

import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.annotation.RegistryScope;

/** Registers Open Liberty's two gauges of its thread pool. The server itself would need its agent for them, which slows each start. */
@ApplicationScoped
public class ServerPoolGauges {

    private static final String SIZE = "threadpool.size";
    private static final String ACTIVE = "threadpool.activeThreads";

    @Inject
    private NodeThreads threads;

    @Inject
    @RegistryScope(scope = MetricRegistry.VENDOR_SCOPE)
    private MetricRegistry registry;

    void register(@Observes Startup startup) {
        // A server with another configuration has them already.
        threads.serverPool().filter(any -> !registry.getNames().contains(SIZE)).ifPresent(pool -> {
            gauge(SIZE, "The size of the thread pool.", () -> pool.get().getPoolSize());
            gauge(
                    ACTIVE,
                    "The number of threads that are running tasks.",
                    () -> pool.get().getActiveCount());
        });
    }

    /** In dev mode, this registry outlives the application. */
    @PreDestroy
    void remove() {
        registry.remove(SIZE);
        registry.remove(ACTIVE);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        registry.gauge(
                Metadata.builder().withName(name).withDescription(description).build(),
                value,
                new Tag("pool", "Default_Executor"));
    }
}
