package io.replicatedlog.postgres.cdi;

import io.opentelemetry.api.OpenTelemetry;
import io.replicatedlog.client.cdi.ApplicationBeans;
import io.replicatedlog.postgres.messaging.OpenTelemetryTracing;
import io.replicatedlog.postgres.messaging.Tracing;

/** Finds the application's OpenTelemetry. Load this class only if that API is present. */
final class TelemetryBean {
    private TelemetryBean() {}

    static Tracing tracing(ApplicationBeans beans) {
        return beans.find(OpenTelemetry.class)
                .<Tracing>map(OpenTelemetryTracing::new)
                .orElse(Tracing.NONE);
    }
}
