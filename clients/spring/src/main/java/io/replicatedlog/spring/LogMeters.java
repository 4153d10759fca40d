package io.replicatedlog.spring;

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
    private final Map<String, Gauge.Builder<?>> failed = new TreeMap<>();

    LogMeters(LogLifecycle lifecycle) {
        problems = Gauge.builder(
                "replicatedlog.problems", () -> lifecycle.problems().size());
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        problems.register(registry);
        failed.values().forEach(gauge -> gauge.register(registry));
    }

    @Override
    public synchronized void started(String listener, LogClient log) {
        Gauge.Builder<?> gauge = Gauge.builder(
                        "replicatedlog.listener.failed",
                        () -> log.failedEntries().getOrDefault(listener, 0L))
                .tag("name", listener);
        if (failed.putIfAbsent(listener, gauge) == null) {
            registries.forEach(gauge::register);
        }
    }

    @Override
    public void called(String listener, Duration time, String exception) {
        registries.forEach(
                registry -> registry.timer("replicatedlog.listener", "name", listener, "exception", exception)
                        .record(time));
    }
}
