package io.replicatedlog.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.List;
import java.util.function.Supplier;

/**
 * Links the calls to secondaries with the traces of the appends that they carry. The platform derives spans from the
 * current thread, but calls to secondaries run on other threads than the appends. Does nothing without telemetry.
 * Thread-safe.
 */
public final class Tracing {

    /**
     * An unsampled parent: a parent-based sampler samples no span below it, on any node. Its trace id is the last one
     * that a ratio-based sampler would sample.
     */
    private static final Context UNTRACED = Context.root()
            .with(Span.wrap(SpanContext.create(
                    TraceId.fromLongs(0, Long.MAX_VALUE),
                    SpanId.fromLong(1),
                    TraceFlags.getDefault(),
                    TraceState.getDefault())));

    private final Tracer tracer;

    public Tracing(Tracer tracer) {
        this.tracer = tracer;
    }

    /** Creates an instance that makes no spans. */
    public static Tracing none() {
        return new Tracing(OpenTelemetry.noop().getTracer(Tracing.class.getPackageName()));
    }

    /** The trace of the calling thread's request. */
    public static SpanContext current() {
        return Span.current().getSpanContext();
    }

    /** Makes a call outside any trace, such as a heartbeat or a probe. */
    public static <T> T untraced(Supplier<T> call) {
        return UNTRACED.wrapSupplier(call).get();
    }

    /**
     * Makes a call to a secondary as a span of the first traced append that it carries, with links to the others,
     * because a span has only one parent. Without a traced append, the call is not traced.
     *
     * @param first the offset of the first entry
     * @param count the number of entries
     */
    public <T> T inReplicationSpan(List<SpanContext> appends, long first, int count, Supplier<T> call) {
        if (appends.isEmpty()) {
            return untraced(call);
        }
        SpanBuilder builder = tracer.spanBuilder("replicate")
                .setParent(Context.root().with(Span.wrap(appends.get(0))))
                .setAttribute("replicated_log.first_offset", first)
                .setAttribute("replicated_log.entries", count);
        appends.subList(1, appends.size()).forEach(builder::addLink);
        Span span = builder.startSpan();
        try {
            return Context.root().with(span).wrapSupplier(call).get();
        } catch (RuntimeException | Error e) {
            span.setStatus(StatusCode.ERROR, e.toString());
            throw e;
        } finally {
            span.end();
        }
    }
}
