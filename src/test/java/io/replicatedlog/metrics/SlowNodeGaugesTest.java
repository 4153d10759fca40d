package io.replicatedlog.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.election.Leadership;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowNodeGaugesTest {

    private final SampleCluster cluster = new SampleCluster(Map.of());
    private final Map<MetricID, Supplier<?>> gauges = new HashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"http://a:1", "http://b:1", "http://c:1"})
    void shouldHaveASeriesOnlyWhileANodeIsSlow(URI node) {
        cluster.primary
                .beans
                .with(MetricRegistry.class, registry())
                .with(Leadership.class, cluster.primary.node.leadership())
                .get(SlowNodeGauges.class)
                .start(null);
        MetricID series =
                new MetricID("replicatedlog.slow.node", new Tag("member", node.toString()), new Tag("cause", "disk"));

        cluster.measureFsyncs(node, 200);
        assertThat(gauges).containsOnlyKeys(series);
        assertThat(gauges.get(series).get()).isEqualTo(1);

        cluster.measureFsyncs(node, 2);
        assertThat(gauges).isEmpty();
    }

    private MetricRegistry registry() {
        return (MetricRegistry) Proxy.newProxyInstance(
                Thread.currentThread().getContextClassLoader(),
                new Class<?>[] {MetricRegistry.class},
                (stub, method, arguments) -> {
                    if ("remove".equals(method.getName())) {
                        return gauges.remove(arguments[0]) != null;
                    }
                    gauges.put(new MetricID(((Metadata) arguments[0]).getName(), (Tag[]) arguments[2]), (Supplier<?>)
                            arguments[1]);
                    return null;
                });
    }
}
