package io.replicatedlog.wiring;

import io.opentelemetry.api.trace.Tracer;
import io.replicatedlog.tracing.Tracing;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Gives the node the platform's tracer, which exists only if telemetry is on. */
@ApplicationScoped
class TracingProducer {

    @Produces
    @Singleton
    Tracing tracing(Instance<Tracer> tracers) {
        return tracers.isResolvable() ? new Tracing(tracers.get()) : Tracing.none();
    }
}
