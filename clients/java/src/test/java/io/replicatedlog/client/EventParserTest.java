package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.internal.events.EventParser;
import io.replicatedlog.client.internal.events.EventParser.Event;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventParserTest {

    private static final String STREAM = """
            retry: 1000
            : end 7

            event: entry
            id: 5
            data: {"message":"größer: 2"}

            : alive

            event: later
            data:a
            data: b

            event: no data

            id: 6

            data: {"end":3}

            """;

    private final EventParser parser = new EventParser();

    /** @param part the number of bytes in a part */
    private List<Event> read(String text, int part) {
        byte[] bytes = text.getBytes(UTF_8);
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < bytes.length; i += part) {
            events.addAll(parser.read(ByteBuffer.wrap(bytes, i, Math.min(part, bytes.length - i))));
        }
        return events;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 10_000})
    void shouldParseAStreamInPartsOfAnySize(int part) {
        assertThat(read(STREAM, part))
                .containsExactly(
                        new Event("entry", "{\"message\":\"größer: 2\"}"),
                        new Event("later", "a\nb"),
                        new Event("", "{\"end\":3}"));
    }

    @Test
    void shouldParseAStreamThatAProxyHasRewritten() {
        String proxied = "\uFEFF" + STREAM.substring(STREAM.indexOf("event:")).replace("\n", "\r\n");

        assertThat(read(proxied, 3)).hasSize(3).first().isEqualTo(new Event("entry", "{\"message\":\"größer: 2\"}"));
    }

    /** The time must grow with the length of the line, not with the number of its parts. */
    @Test
    void shouldParseALongLineInLinearTime() {
        String data = "x".repeat(32 * 1024 * 1024);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();

        assertThat(read("data: " + data + "\n\n", 1_000))
                .singleElement()
                .satisfies(event -> assertThat(event.data()).hasSameSizeAs(data));

        // Not the clock, which also counts other processes. A copy of the line for each piece would take minutes.
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - startNanos))
                .isLessThan(Duration.ofSeconds(15));
    }
}
