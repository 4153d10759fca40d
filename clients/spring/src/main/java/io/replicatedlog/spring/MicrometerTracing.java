package io.replicatedlog.spring;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import io.replicatedlog.postgres.messaging.Tracing;
import java.util.Optional;
import org.springframework.util.StringUtils;

/**
 * Spans of Micrometer Tracing. An observation would add a second timer beside that of {@link LogMeters}, and the application's propagator
 * may use another format than {@code traceparent}, so this class uses the tracer alone. Thread-safe.
 */
final class MicrometerTracing implements Tracing {
    private static final int TRACE_ID_DIGITS = 32;

    private final Tracer tracer;

    MicrometerTracing(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public Optional<String> traceparent() {
        return Optional.ofNullable(tracer.currentSpan())
                .map(Span::context)
                .filter(span -> StringUtils.hasText(span.traceId()))
                .map(MicrometerTracing::format);
    }

    private static String format(TraceContext span) {
        String padding = "0".repeat(Math.max(0, TRACE_ID_DIGITS - span.traceId().length())); // B3 allows 64 bits
        return String.join(
                "-", "00", padding + span.traceId(), span.spanId(), Boolean.TRUE.equals(span.sampled()) ? "01" : "00");
    }

    private TraceContext parse(String traceparent) {
        String[] parts = traceparent.split("-");
        return tracer.traceContextBuilder()
                .traceId(parts[1])
                .spanId(parts[2])
                .sampled((Integer.parseInt(parts[3], 16) & 1) == 1)
                .build();
    }

    @Override
    public void inSpan(String consumer, Delivery entry, EntryHandler handler) throws Exception {
        Span.Builder builder = tracer.spanBuilder();
        Span span = Tracing.traceparentOf(entry)
                .map(this::parse)
                .map(builder::setParent)
                .orElseGet(builder::setNoParent)
                .name("process " + consumer)
                .kind(Span.Kind.CONSUMER)
                .tag("messaging.system", "replicated-log")
                .tag("messaging.operation.type", "process")
                .tag("messaging.consumer.group.name", consumer)
                .tag("messaging.destination.name", entry.stream())
                .tag("messaging.message.id", Long.toString(entry.offset()))
                .start();
        Tracer.SpanInScope scope = tracer.withSpan(span);
        try (scope) {
            handler.handle(entry);
        } catch (Exception | Error e) {
            span.tag("error.type", e.getClass().getName()).error(withoutMessage(e));
            throw e;
        } finally {
            span.end();
        }
    }

    /** A message, or that of a cause, may quote the event, and no erasure reaches a tracing backend. */
    private static Throwable withoutMessage(Throwable failure) {
        Throwable redacted = new Exception(failure.getClass().getName());
        redacted.setStackTrace(failure.getStackTrace());
        return redacted;
    }
}
