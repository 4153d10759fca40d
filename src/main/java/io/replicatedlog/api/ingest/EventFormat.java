package io.replicatedlog.api.ingest;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.List;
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
 * @param cloudEvent in the binary mode
 */
record EventFormat(MediaType type, boolean splitsLines, Optional<CloudEvent> cloudEvent) {

    private static final Pattern JSON =
            Pattern.compile(".*/(.*\\+json|json|(x-)?(ndjson|jsonl|jsonlines)|vnd\\.serilog\\.clef)");
    private static final Pattern TEXT = Pattern.compile("text/.*|.*/(x-www-form-urlencoded|(.*\\+)?xml|(x-)?yaml)");

    /** @throws BadRequestProblem if the headers are those of an invalid CloudEvent */
    static EventFormat of(MediaType type, boolean splitsLines, Map<String, List<String>> headers) {
        boolean isStructured = name(type).startsWith("application/cloudevents");
        return new EventFormat(type, splitsLines, isStructured ? Optional.empty() : CloudEvent.of(headers));
    }

    /**
     * Adds each event.
     *
     * @param heap reserves bytes for a copy of the body
     * @return the id that the sender has given to the body's only event; empty if there is none
     * @throws BadRequestProblem if the body is refused; some events may have been added
     */
    Optional<String> decode(byte[] body, Events events, LongConsumer heap) {
        if (cloudEvent.isPresent()) {
            events.add(structured(cloudEvent.get(), body, events, heap));
            return id(cloudEvent.get().attributes(), events);
        }
        if (!isJson() && !isText()) {
            throw new BadRequestProblem(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE,
                    "Events are JSON or text; send a Content-Type such as application/json or text/plain");
        }
        byte[] text = text(body, events, heap);
        if (!isJson() && !countsAsJson(text)) {
            if (splitsLines) {
                splitLines(text, events);
            } else {
                addUnlessBlank(text, 0, text.length, events);
            }
            return Optional.empty();
        }
        if (events.keepsInvalid() && !JsonEvents.isValid(text)) {
            DamagedJson.split(text, events);
            return Optional.empty();
        }
        JsonEvents.split(text, 0, text.length, events);
        return "application/cloudevents+json".equals(name(type))
                ? id(JsonEvents.identity(text), events)
                : Optional.empty();
    }

    private boolean countsAsJson(byte[] text) {
        JsonEvents.Shape shape = JsonEvents.shape(text);
        return shape == JsonEvents.Shape.OBJECTS || shape == JsonEvents.Shape.DAMAGED_OBJECTS && !splitsLines;
    }

    private static String name(MediaType type) {
        return type == null ? "text/plain" : (type.getType() + "/" + type.getSubtype()).toLowerCase(Locale.ROOT);
    }

    private boolean isJson() {
        return JSON.matcher(name(type)).matches();
    }

    private boolean isText() {
        return TEXT.matcher(name(type)).matches();
    }

    private byte[] text(byte[] body, Events events, LongConsumer heap) {
        String charset = type == null ? null : type.getParameters().get(MediaType.CHARSET_PARAMETER);
        return BodyText.utf8(body, charset, events.keepsInvalid(), heap);
    }

    /** An empty id would make different events look like repeats. */
    private static Optional<String> id(Map<String, String> attributes, Events events) {
        boolean isEmpty = "".equals(attributes.get("id")) || "".equals(attributes.get("source"));
        if (isEmpty && !events.keepsInvalid()) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "The id and the source of a CloudEvent must not be empty");
        }
        return !isEmpty && attributes.containsKey("source") && attributes.containsKey("id")
                ? Optional.of(attributes.get("source") + '\0' + attributes.get("id"))
                : Optional.empty();
    }

    private EntryWriter.Value structured(CloudEvent event, byte[] body, Events events, LongConsumer heap) {
        if (body.length == 0) {
            return event.structured();
        }
        if (type == null || !isJson() && !isText()) {
            return event.structured("data_base64", entry -> entry.json().writeBinary(body));
        }
        byte[] text = text(body, events, heap);
        if (isJson()) {
            if (JsonEvents.isOneValue(text, 0, text.length)) {
                return event.structured("data", entry -> copyStripped(text, entry));
            }
            if (!events.keepsInvalid()) {
                JsonEvents.requireOneValue(text);
            }
            events.countAsText();
        }
        return event.structured("data", entry -> entry.json().writeUTF8String(text, 0, text.length));
    }

    private static void copyStripped(byte[] json, EntryWriter entry) throws IOException {
        int from = 0;
        int until = json.length;
        while (json[from] <= ' ') {
            from++;
        }
        while (json[until - 1] <= ' ') {
            until--;
        }
        entry.copy(json, from, until);
    }

    /** A carriage return alone ends a line only in a text without line feeds. */
    private static void splitLines(byte[] text, Events events) {
        byte lineEnd = indexOf(text, 0, (byte) '\n') < text.length ? (byte) '\n' : (byte) '\r';
        for (int from = 0; from < text.length; ) {
            int until = indexOf(text, from, lineEnd);
            addUnlessBlank(text, from, until, events);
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
    private static void addUnlessBlank(byte[] text, int from, int until, Events events) {
        int end = until;
        while (end > from && (text[end - 1] == '\n' || text[end - 1] == '\r')) {
            end--;
        }
        int first = from;
        while (first < end && (text[first] == ' ' || text[first] == '\t')) {
            first++;
        }
        if (first < end) {
            events.addText(text, from, end);
        }
    }
}
