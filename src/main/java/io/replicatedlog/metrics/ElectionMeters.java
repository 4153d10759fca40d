package io.replicatedlog.metrics;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import io.replicatedlog.election.Leadership;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Counts the elections that this node started, by outcome. Thread-safe. */
@ApplicationScoped
public class ElectionMeters {

    @Inject
    private MetricRegistry registry;

    private final Map<Leadership.Outcome, Counter> counters = new EnumMap<>(Leadership.Outcome.class);

    /** Creates this bean at startup, so that the first election is an increase from 0. */
    void start(@Observes Startup startup) {
        // Observing the event creates the bean.
    }

    @PostConstruct
    void build() {
        for (Leadership.Outcome outcome : Leadership.Outcome.values()) {
            counters.put(
                    outcome,
                    registry.counter(
                            described("replicatedlog.elections", "Elections that this node started, by outcome"),
                            new Tag("outcome", outcome.name().toLowerCase(Locale.ROOT))));
        }
    }

    public void count(Leadership.Outcome outcome) {
        counters.get(outcome).inc();
    }
}
