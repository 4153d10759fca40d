package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import jakarta.json.Json;
import jakarta.ws.rs.core.MediaType;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * Decides which events a body has.
 *
 * @param type of the body; {@code null} counts as text
 * @param splitsLines whether each line of a text is an event
 */
record EventFormat(MediaType type, boolean splitsLines, Optional<CloudEvent> cloudEvent, int maxMessageBytes) {

    private static final Pattern JSON = Pattern.compile(".*/(.*\\+json|json|(x-)?(ndjson|jsonl|jsonlines))");
    private static final Pattern TEXT = Pattern.compile("text/.*|.*/(x-www-form-urlencoded|(.*\\+)?xml|(x-)?yaml)");

    /**
     * Passes each event to a sink.
     *
     * @param heap reserves bytes for a copy of the body
     * @return the id that the sender has given to the body's only event; empty if there is none
     * @throws BadRequestProblem if the body is refused; the sink may have received some events
     */
    Optional<String> decode(byte[] body, JsonEvents.Sink sink, LongConsumer heap) {
        if (cloudEvent.isPresent() && !name().startsWith("application/cloudevents")) {
            byte[] event = structured(cloudEvent.get(), body, heap);
            sink.add(event, 0, event.length);
            return id(cloudEvent.get().attributes());
        }
        if (!isJson() && !isText()) {
            throw new BadRequestProblem(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE,
                    "Events are JSON or text; send a Content-Type such as application/json or text/plain");
        }
        byte[] text = text(body, heap);
        if (isJson() || JsonEvents.areObjects(text, !splitsLines)) {
            JsonEvents.split(text, sink);
        } else if (splitsLines) {
            splitLines(text, sink);
        } else {
            addUnlessBlank(text, 0, text.length, sink);
        }
        return "application/cloudevents+json".equals(name()) ? id(JsonEvents.identity(text)) : Optional.empty();
    }

    private String name() {
        return type == null ? "text/plain" : (type.getType() + "/" + type.getSubtype()).toLowerCase(Locale.ROOT);
    }

    private boolean isJson() {
        return JSON.matcher(name()).matches();
    }

    private boolean isText() {
        return TEXT.matcher(name()).matches();
    }

    private byte[] text(byte[] body, LongConsumer heap) {
        return BodyText.utf8(body, type == null ? null : type.getParameters().get(MediaType.CHARSET_PARAMETER), heap);
    }

    private static Optional<String> id(Map<String, String> attributes) {
        return attributes.containsKey("source") && attributes.containsKey("id")
                ? Optional.of(attributes.get("source") + '\0' + attributes.get("id"))
                : Optional.empty();
    }

    private byte[] structured(CloudEvent event, byte[] body, LongConsumer heap) {
        if (body.length > maxMessageBytes) {
            throw JsonBody.tooLarge(maxMessageBytes);
        }
        if (body.length == 0) {
            return event.structured("data", body);
        }
        if (isJson()) {
            byte[] json = text(body, heap);
            JsonEvents.requireOneValue(json);
            return event.structured("data", new String(json, UTF_8).strip().getBytes(UTF_8));
        }
        if (type != null && isText()) {
            String quoted =
                    Json.createValue(new String(text(body, heap), UTF_8)).toString();
            return event.structured("data", quoted.getBytes(UTF_8));
        }
        return event.structured(
                "data_base64", ('"' + Base64.getEncoder().encodeToString(body) + '"').getBytes(US_ASCII));
    }

    /** A carriage return alone ends a line only in a text without line feeds. */
    private static void splitLines(byte[] text, JsonEvents.Sink sink) {
        byte lineEnd = indexOf(text, 0, (byte) '\n') < text.length ? (byte) '\n' : (byte) '\r';
        for (int from = 0; from < text.length; ) {
            int until = indexOf(text, from, lineEnd);
            addUnlessBlank(text, from, until, sink);
            from = until + 1;
        }
    }

    /** The length of the text if it lacks the byte. */
    private static int indexOf(byte[] text, int from, byte wanted) {
        int at = from;
        while (at < text.length && text[at] != wanted) {
            at++;
        }
        return at;
    }

    /** Leaves out the line ends at the end. */
    private static void addUnlessBlank(byte[] text, int from, int until, JsonEvents.Sink sink) {
        int end = until;
        while (end > from && (text[end - 1] == '\n' || text[end - 1] == '\r')) {
            end--;
        }
        int first = from;
        while (first < end && (text[first] == ' ' || text[first] == '\t')) {
            first++;
        }
        if (first < end) {
            sink.add(text, from, end);
        }
    }
}
