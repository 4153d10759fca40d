package io.replicatedlog.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.replicatedlog.client.LogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The meters of the starter. A registry may come before or after the listeners. Thread-safe. */
final class LogMeters implements MeterBinder, ListenerObserver {
    private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();
    private final Gauge.Builder<?> problems;
    private final FunctionCounter.Builder<?> rejected;
    private final Map<String, MeterBinder> listeners = new TreeMap<>();

    LogMeters(LogLifecycle lifecycle) {
        problems = Gauge.builder(
                "replicatedlog.problems", () -> lifecycle.problems().size());
        rejected = FunctionCounter.builder("replicatedlog.outbox.rejected", lifecycle, LogLifecycle::rejectedEvents);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        problems.register(registry);
        rejected.register(registry);
        listeners.values().forEach(meters -> meters.bindTo(registry));
    }

    @Override
    public synchronized void started(String listener, LogClient log) {
        MeterBinder meters = registry -> {
            Gauge.builder(
                            "replicatedlog.listener.failed",
                            () -> log.failedEntries().getOrDefault(listener, 0L))
                    .tag("name", listener)
                    .register(registry);
            FunctionCounter.builder(
                            "replicatedlog.listener.duplicates",
                            log,
                            client -> client.droppedDuplicates().getOrDefault(listener, 0L))
                    .tag("name", listener)
                    .register(registry);
        };
        if (listeners.putIfAbsent(listener, meters) == null) {
            registries.forEach(meters::bindTo);
        }
    }

    @Override
    public void called(String listener, Duration time, String exception) {
        registries.forEach(
                registry -> registry.timer("replicatedlog.listener", "name", listener, "exception", exception)
                        .record(time));
    }
}
