package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.released.Release;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Typed events are read and written with the bytes of each release; see {@code system-tests/released/README.md}. */
@ParameterizedClass
@EnumSource(value = Release.class, from = "WITH_FRAMEWORKS")
public class ReleasedEventsTest {

    public sealed interface OrderEvent {}

    public record Item(String sku, int count) {}

    public record OrderPlaced(String note, List<Item> items, BigDecimal total, long number) implements OrderEvent {}

    @EventType(value = "order.paid", formerly = "payed")
    public record Paid(boolean inFull) implements OrderEvent {}

    public record URLChanged(String url) implements OrderEvent {}

    public record Cancelled() implements OrderEvent {}

    private static final List<OrderEvent> EVENTS = List.of(
            new OrderPlaced(
                    "ß 日本語 🎈 \"quoted\" \\ \n", List.of(new Item("a-1", 2)), new BigDecimal("12.50"), Long.MAX_VALUE),
            new OrderPlaced(null, List.of(), new BigDecimal("1E+3"), -1),
            new Paid(true),
            new URLChanged("https://example.com/?a=<b>"),
            new Cancelled());

    private final LogClientBuilder builder = LogClient.builder("http://127.0.0.1:1");

    @Parameter
    private Release release;

    /** The client prefers Jackson 3 if it is given no mapper. */
    @Test
    void shouldKeepTheBytesWithJackson3() throws IOException {
        assertSameBytes("jackson-3", builder);
    }

    @Test
    void shouldKeepTheBytesWithJackson2() throws IOException {
        var jackson = new com.fasterxml.jackson.databind.ObjectMapper();
        assertSameBytes("jackson-2", builder.mapper(new EventMapper(jackson::writeValueAsString, jackson::readValue)));
    }

    @Test
    void shouldKeepTheBytesWithJsonBinding() throws IOException {
        Jsonb jsonb = JsonbBuilder.create();
        assertSameBytes("json-binding", builder.mapper(new EventMapper(jsonb::toJson, jsonb::fromJson)));
    }

    private void assertSameBytes(String library, LogClientBuilder configured) throws IOException {
        Path file = release.file("events/" + library + ".ndjson");
        try (LogClient log = configured.build()) {
            Events<OrderEvent> events = log.events(OrderEvent.class);
            List<String> written = EVENTS.stream().map(events::toMessage).toList();
            if (release.isBeingRecorded()) {
                Files.createDirectories(file.getParent());
                Files.write(file, written);
            }
            List<String> recorded = Files.readAllLines(file);

            assertThat(written).isEqualTo(recorded);
            assertThat(recorded)
                    .map(message -> events.toEvent(message).orElseThrow())
                    .isEqualTo(EVENTS);
        }
    }
}
