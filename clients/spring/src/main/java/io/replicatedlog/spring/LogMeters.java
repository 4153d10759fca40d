package io.replicatedlog.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.replicatedlog.client.LogClient;
import java.time.Duration;

/** The meters of the starter. Thread-safe. */
final class LogMeters implements MeterBinder, ListenerObserver {
    /** A registry may come before or after the listeners. */
    private final CompositeMeterRegistry registries = new CompositeMeterRegistry();

    LogMeters(LogLifecycle lifecycle) {
        Gauge.builder("replicatedlog.problems", () -> lifecycle.problems().size())
                .register(registries);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        registries.add(registry);
    }

    @Override
    public void started(String listener, LogClient log) {
        Gauge.builder("replicatedlog.listener.failed", () -> log.failedEntries().getOrDefault(listener, 0L))
                .tag("name", listener)
                .register(registries);
    }

    @Override
    public void called(String listener, Duration time, String exception) {
        registries
                .timer("replicatedlog.listener", "name", listener, "exception", exception)
                .record(time);
    }
}
