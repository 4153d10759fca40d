package io.replicatedlog.client.internal.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.internal.http.ByteOrderMarks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Parses a stream of server-sent events that arrives in parts of any size. Reads each byte once. Not thread-safe. */
public final class EventParser {

    /** The bytes of the incomplete line. */
    private byte[] line = new byte[512];

    private int length;
    private boolean isFirstLine = true;

    /** The name of the incomplete event. */
    private String name = "";

    /** The data of the incomplete event; {@code null} before its first line of data. */
    private StringBuilder data;

    /** A complete event. The parser ignores events without data. */
    public record Event(String name, String data) {}

    /** @return the events that are complete now */
    public List<Event> read(ByteBuffer bytes) {
        List<Event> events = new ArrayList<>();
        while (bytes.hasRemaining()) {
            int end = bytes.position();
            while (end < bytes.limit() && bytes.get(end) != '\n') {
                end++;
            }
            add(bytes, end - bytes.position());
            if (bytes.hasRemaining()) {
                bytes.get(); // skips the line feed
                parse(line(), events);
            }
        }
        return events;
    }

    private void add(ByteBuffer bytes, int count) {
        if (length + count > line.length) {
            line = Arrays.copyOf(line, Math.max(length + count, 2 * line.length));
        }
        bytes.get(line, length, count);
        length += count;
    }

    private String line() {
        int end = length > 0 && line[length - 1] == '\r' ? length - 1 : length;
        String text = new String(line, 0, end, UTF_8);
        length = 0;
        if (isFirstLine) {
            isFirstLine = false;
            return ByteOrderMarks.without(text);
        }
        return text;
    }

    private void parse(String text, List<Event> events) {
        int colon = text.indexOf(':');
        if (text.isEmpty()) {
            if (data != null) {
                events.add(new Event(name, data.toString()));
            }
            name = "";
            data = null;
        } else if (colon > 0) {
            String value = text.substring(text.startsWith(" ", colon + 1) ? colon + 2 : colon + 1);
            switch (text.substring(0, colon)) {
                case "event" -> name = value;
                case "data" ->
                    data = data == null
                            ? new StringBuilder(value)
                            : data.append('\n').append(value);
                default -> {} // the id, or the retry delay
            }
        }
    }
}
