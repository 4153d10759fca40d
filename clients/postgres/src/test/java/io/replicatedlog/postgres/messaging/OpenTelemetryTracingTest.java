package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.replicatedlog.client.consumer.Delivery;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenTelemetryTracingTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String WRITER = "b7ad6b7169203331";

    private final Tracing tracing =
            new OpenTelemetryTracing(OpenTelemetrySdk.builder().build());
    private final List<ReadableSpan> spans = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"00", "01"})
    void shouldContinueTheTraceWithItsSamplingDecision(String flags) throws Exception {
        List<String> passedOn = new ArrayList<>();

        tracing.inSpan("billing", event(flags), any -> tracing.traceparent().ifPresent(passedOn::add));

        assertThat(passedOn)
                .singleElement()
                .asString()
                .matches("00-" + TRACE + "-.{16}-" + flags)
                .doesNotContain(WRITER);
        assertThat(tracing.traceparent()).isEmpty();
    }

    @Test
    void shouldRecordAFailureWithoutItsMessage() {
        IOException failure = new IOException("Ada cannot pay");

        assertThatThrownBy(() -> tracing.inSpan("billing", event("01"), any -> {
                    spans.add((ReadableSpan) Span.current());
                    throw failure;
                }))
                .isSameAs(failure);

        SpanData span = spans.get(0).toSpanData();
        assertThat(span.hasEnded()).isTrue();
        assertThat(span.getParentSpanId()).isEqualTo(WRITER);
        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(span.toString()).contains("java.io.IOException").doesNotContain("Ada");
    }

    @Test
    void shouldBeginANewTraceForAnInvalidParentEvenInsideAnotherSpan() throws Exception {
        tracing.inSpan(
                "outer",
                event("01"),
                outer -> tracing.inSpan("billing", event("x"), any -> spans.add((ReadableSpan) Span.current())));

        assertThat(spans.get(0).getParentSpanContext().isValid()).isFalse();
    }

    private static Delivery event(String flags) {
        Map<String, Object> values = Map.of(
                "stream",
                "order-1",
                "offset",
                7L,
                "message",
                "{\"traceparent\":\"00-%s-%s-%s\"}".formatted(TRACE, WRITER, flags));
        return (Delivery) Proxy.newProxyInstance(
                Delivery.class.getClassLoader(),
                new Class<?>[] {Delivery.class},
                (proxy, method, arguments) -> values.get(method.getName()));
    }
}
