package io.replicatedlog.metrics;

import static jakarta.interceptor.Interceptor.Priority.APPLICATION;
import static java.util.stream.Collectors.toMap;

import io.replicatedlog.election.Leadership;
import io.replicatedlog.speed.SlowNode;
import io.replicatedlog.threads.NodeThreads;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.Map;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Publishes a series for each member that the primary finds slow, itself included. Other nodes publish none. */
@ApplicationScoped
public class SlowNodeGauges {

    private static final String NAME = "replicatedlog.slow.node";
    private static final long PERIOD_MS = 1_000;

    @Inject
    private MetricRegistry registry;

    @Inject
    private Leadership leadership;

    @Inject
    private NodeThreads threads;

    void start(@Observes @Priority(APPLICATION) Startup startup) {
        ChangingGauges gauges =
                new ChangingGauges(registry, Map.of(NAME, "1 while the member stays far slower than the others"));
        threads.every(
                PERIOD_MS,
                () -> gauges.publish(leadership.slowNodes().stream().collect(toMap(SlowNodeGauges::id, slow -> 1))));
    }

    private static MetricID id(SlowNode slow) {
        return new MetricID(
                NAME,
                new Tag("member", slow.member().toString()),
                new Tag("cause", slow.cause().label()));
    }
}
