package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.postgres.messaging.Tracing;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class MicrometerTracingTest {
    private static final String TRACE = "00-1234567890abcdef1122334455667788-";
    private static final String PARENT = "aabbccddeeff0011";

    @ParameterizedTest
    @ValueSource(strings = {"-00", "-01"})
    void shouldContinueATraceWithBrave(String flags) throws Exception {
        try (brave.Tracing spans = brave.Tracing.newBuilder().build()) {
            assertContinues(
                    new BraveTracer(spans.tracer(), new BraveCurrentTraceContext(spans.currentTraceContext())), flags);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-00", "-01"})
    void shouldContinueATraceWithOpenTelemetry(String flags) throws Exception {
        // Without a processor, the SDK creates no spans.
        SpanProcessor discarding = SimpleSpanProcessor.create(SpanExporter.composite());
        try (SdkTracerProvider spans =
                SdkTracerProvider.builder().addSpanProcessor(discarding).build()) {
            assertContinues(new OtelTracer(spans.get("test"), new OtelCurrentTraceContext(), event -> {}), flags);
        }
    }

    @Test
    void shouldMarkAFailureWithoutQuotingTheEvent() {
        List<MutableSpan> ended = new ArrayList<>();
        SpanHandler collector = new SpanHandler() {
            @Override
            public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                return ended.add(span);
            }
        };
        Exception failure = new IllegalStateException("Alice", new IllegalArgumentException("Alice"));
        try (brave.Tracing spans =
                brave.Tracing.newBuilder().addSpanHandler(collector).build()) {
            Tracing tracing = new MicrometerTracing(
                    new BraveTracer(spans.tracer(), new BraveCurrentTraceContext(spans.currentTraceContext())));
            assertThatThrownBy(() -> tracing.inSpan("billing", entry("Alice"), any -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }

        assertThat(ended).singleElement().satisfies(span -> {
            assertThat(span.tags()).containsEntry("error.type", "java.lang.IllegalStateException");
            assertThat(span.toString()).doesNotContain("Alice");
            assertThat(span.error())
                    .hasMessage("java.lang.IllegalStateException")
                    .hasNoCause();
        });
    }

    @Test
    void shouldTraceUnlessTheApplicationDeclaresNone() {
        try (SdkTracerProvider spans = SdkTracerProvider.builder().build()) {
            ApplicationContextRunner application = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
                    .withPropertyValues("replicatedlog.client.nodes=http://127.0.0.1:1")
                    .withBean(
                            Tracer.class,
                            () -> new OtelTracer(spans.get("test"), new OtelCurrentTraceContext(), event -> {}));

            application.run(context ->
                    assertThat(context.getBean(Messaging.class).tracing()).isInstanceOf(MicrometerTracing.class));
            application
                    .withBean(Tracing.class, () -> Tracing.NONE)
                    .run(context -> assertThat(context.getBean(Messaging.class).tracing())
                            .isSameAs(Tracing.NONE));
        }
    }

    private static void assertContinues(Tracer tracer, String flags) throws Exception {
        Tracing tracing = new MicrometerTracing(tracer);
        List<String> seen = new ArrayList<>();
        for (String message : List.of("{\"traceparent\":\"" + TRACE + PARENT + flags + "\"}", "plain text")) {
            tracing.inSpan(
                    "billing",
                    entry(message),
                    any -> seen.add(tracing.traceparent().orElseThrow()));
        }
        assertThat(seen.get(0)).startsWith(TRACE).endsWith(flags).doesNotContain(PARENT);
        assertThat(seen.get(1)).matches("00-\\p{XDigit}{32}-\\p{XDigit}{16}-01").doesNotStartWith(TRACE);
        assertThat(tracing.traceparent()).isEmpty();
    }

    private static Delivery entry(String message) {
        Map<String, Object> fields = Map.of("message", message, "stream", "order-1", "offset", 7L);
        return (Delivery) Proxy.newProxyInstance(
                Delivery.class.getClassLoader(),
                new Class<?>[] {Delivery.class},
                (proxy, method, arguments) -> fields.get(method.getName()));
    }
}
