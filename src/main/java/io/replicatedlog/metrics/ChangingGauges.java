package io.replicatedlog.metrics;

import static io.replicatedlog.metrics.ReplicationMeters.described;

import java.util.Map;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;

/** Gauges whose labels come and go. One task publishes; a scrape only reads the latest values. */
public final class ChangingGauges {

    private final MetricRegistry registry;
    private final Map<String, String> descriptions;

    private volatile Map<MetricID, Number> values = Map.of();

    /** @param descriptions by the name of each metric */
    public ChangingGauges(MetricRegistry registry, Map<String, String> descriptions) {
        this.registry = registry;
        this.descriptions = descriptions;
    }

    /** Replaces all series. */
    public void publish(Map<MetricID, Number> now) {
        Map<MetricID, Number> before = values;
        values = now;
        before.keySet().stream().filter(id -> !now.containsKey(id)).forEach(registry::remove);
        now.keySet().stream()
                .filter(id -> !before.containsKey(id))
                .forEach(id -> registry.gauge(
                        described(id.getName(), descriptions.get(id.getName())),
                        () -> values.getOrDefault(id, Double.NaN),
                        id.getTagsAsArray()));
    }
}
