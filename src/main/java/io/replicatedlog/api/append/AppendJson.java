package io.replicatedlog.api.append;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.replicatedlog.primary.AppendStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Encodes an append for the primary. {@link JsonFormat} and {@link AppendLine} decode it. */
public final class AppendJson {

    private static final JsonFactory WRITERS = new JsonFactory();
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    private AppendJson() {}

    /** The body of {@code /api/v1/append}. The key and the conditions on the log are headers there. */
    public static byte[] body(AppendRequest request) {
        return encode(request, AppendCondition.NONE);
    }

    /** A line of {@code /api/v1/appends}, without its line end; empty if a line cannot say the same. */
    static Optional<byte[]> line(AppendRequest request) {
        Set<Long> ends = request.condition().expectedEnds();
        boolean isExpressible = ends.size() <= 1
                && !ends.contains(AppendCondition.NO_END)
                && hasAdjacentMessages(request.streams().names());
        return isExpressible ? Optional.of(encode(request, request.condition())) : Optional.empty();
    }

    /** Only NDJSON can return to a stream after a message of another one. */
    private static boolean hasAdjacentMessages(List<String> streams) {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < streams.size(); i = endOfRun(streams, i)) {
            if (!streams.get(i).isEmpty() && !seen.add(streams.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** The index behind the messages that follow this one in the same stream. */
    private static int endOfRun(List<String> streams, int first) {
        int end = first;
        while (end < streams.size() && streams.get(end).equals(streams.get(first))) {
            end++;
        }
        return end;
    }

    private static byte[] encode(AppendRequest request, AppendCondition condition) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator json = WRITERS.createGenerator(bytes)) {
            json.writeStartObject();
            writeMessages(request, json);
            writeExpected(request.streams().expected(), json);
            writeOptions(request, json);
            writeCondition(condition, json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeMessages(AppendRequest request, JsonGenerator json) throws IOException {
        List<String> streams = request.streams().names();
        if (endOfRun(streams, 0) == streams.size()) {
            writeRun(request.messages(), request.isBulk(), streams.isEmpty() ? "" : streams.get(0), json);
            return;
        }
        json.writeArrayFieldStart("entries");
        for (int first = 0; first < streams.size(); first = endOfRun(streams, first)) {
            json.writeStartObject();
            writeRun(request.messages().subList(first, endOfRun(streams, first)), true, streams.get(first), json);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeRun(List<byte[]> messages, boolean isBulk, String stream, JsonGenerator json)
            throws IOException {
        json.writeFieldName(isBulk ? "messages" : "message");
        if (isBulk) {
            json.writeStartArray();
        }
        for (byte[] message : messages) {
            json.writeUTF8String(message, 0, message.length);
        }
        if (isBulk) {
            json.writeEndArray();
        }
        if (!stream.isEmpty()) {
            json.writeStringField("stream", stream);
        }
    }

    private static void writeExpected(Map<String, Long> expected, JsonGenerator json) throws IOException {
        if (expected.isEmpty()) {
            return;
        }
        json.writeObjectFieldStart("expect");
        for (Map.Entry<String, Long> stream : expected.entrySet()) {
            if (stream.getValue() == AppendStreams.EMPTY) {
                json.writeNullField(stream.getKey());
            } else {
                json.writeNumberField(stream.getKey(), stream.getValue());
            }
        }
        json.writeEndObject();
    }

    private static void writeOptions(AppendRequest request, JsonGenerator json) throws IOException {
        if (request.w().isPresent()) {
            String w = request.w().get();
            if (NUMBER.matcher(w).matches()) {
                json.writeNumberField("w", Integer.parseInt(w));
            } else {
                json.writeStringField("w", w);
            }
        }
        if (request.timeoutMs().isPresent()) {
            json.writeNumberField("timeoutMs", request.timeoutMs().getAsInt());
        }
    }

    private static void writeCondition(AppendCondition condition, JsonGenerator json) throws IOException {
        if (!condition.key().isEmpty()) {
            json.writeStringField("key", condition.key());
        }
        if (condition.since().isPresent()) {
            json.writeNumberField("since", condition.since().getAsLong());
        }
        for (long end : condition.expectedEnds()) {
            json.writeNumberField("expectEnd", end);
        }
        if (condition.logId().isPresent()) {
            json.writeStringField("logId", condition.logId().get().toString());
        }
    }
}
