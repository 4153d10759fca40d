package io.replicatedlog.postgres.messaging;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import java.util.Optional;

/** Records a consumer span for each event. Only this class needs {@code opentelemetry-api}. Thread-safe. */
public final class OpenTelemetryTracing implements Tracing {
    private final Tracer tracer;

    public OpenTelemetryTracing(OpenTelemetry telemetry) {
        tracer = telemetry.getTracer("io.replicatedlog");
    }

    @Override
    public Optional<String> traceparent() {
        return Optional.of(Span.current().getSpanContext())
                .filter(SpanContext::isValid)
                .map(span -> String.join(
                        "-",
                        "00",
                        span.getTraceId(),
                        span.getSpanId(),
                        span.getTraceFlags().asHex()));
    }

    @Override
    public void inSpan(String consumer, Delivery entry, EntryHandler handler) throws Exception {
        Context parent =
                Tracing.traceparentOf(entry).map(OpenTelemetryTracing::remote).orElseGet(Context::root);
        Span span = tracer.spanBuilder("process " + consumer)
                .setParent(parent)
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute("messaging.system", "replicated-log")
                .setAttribute("messaging.operation.type", "process")
                .setAttribute("messaging.consumer.group.name", consumer)
                .setAttribute("messaging.destination.name", entry.stream())
                .setAttribute("messaging.message.id", Long.toString(entry.offset()))
                .startSpan();
        Scope scope = span.makeCurrent();
        try (scope) {
            handler.handle(entry);
        } catch (Exception | Error e) {
            // The exception's message may quote the event, and no erasure reaches a tracing backend.
            span.setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", e.getClass().getName());
            throw e;
        } finally {
            span.end();
        }
    }

    /** The field has the W3C format, whichever propagators the application uses for HTTP. */
    private static Context remote(String traceparent) {
        String[] parts = traceparent.split("-");
        return Context.root()
                .with(Span.wrap(SpanContext.createFromRemoteParent(
                        parts[1], parts[2], TraceFlags.fromHex(parts[3], 0), TraceState.getDefault())));
    }
}
