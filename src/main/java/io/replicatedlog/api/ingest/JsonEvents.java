package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonText;
import io.replicatedlog.http.ProblemType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Finds the events in a sequence of JSON values. Each event keeps the characters of its sender. */
final class JsonEvents {

    private final byte[] text;
    private final JsonParser parser;

    /** The position in the text at which the parser starts. */
    private final int base;

    /** Receives the place of each event in a text. */
    interface Sink {
        void add(byte[] text, int from, int until);
    }

    private interface Reading<T> {
        T read(JsonEvents events) throws IOException;
    }

    private JsonEvents(byte[] text, JsonParser parser, int base) {
        this.text = text;
        this.parser = parser;
        this.base = base;
    }

    /**
     * Adds each value. An array at the top is split by one level, and so are the items of a Kubernetes audit list.
     *
     * @throws BadRequestProblem if the text is not a sequence of JSON values
     */
    static void split(byte[] text, Sink sink) {
        read(text, 0, text.length, events -> events.split(sink));
    }

    /**
     * Returns whether a text has JSON objects, and nothing else.
     *
     * @param refusesDamage whether whole objects before a line with a broken one are damaged JSON lines, and no text
     */
    static boolean areObjects(byte[] text, boolean refusesDamage) {
        boolean[] isInLaterLine = {false};
        try {
            return read(text, 0, text.length, events -> {
                JsonToken next = events.parser.nextToken();
                boolean hasOne = next != null;
                for (boolean isFirst = true; next == JsonToken.START_OBJECT; isFirst = false) {
                    isInLaterLine[0] = !isFirst && text[events.start() - 1] == '\n';
                    events.parser.skipChildren();
                    isInLaterLine[0] = false;
                    next = events.parser.nextToken();
                }
                return hasOne && next == null;
            });
        } catch (BadRequestProblem e) {
            if (refusesDamage && isInLaterLine[0]) {
                throw e;
            }
            return false;
        }
    }

    /** @throws BadRequestProblem unless the text is one JSON value */
    static void requireOneValue(byte[] text) {
        if (!read(
                text,
                0,
                text.length,
                events -> events.parser.nextToken() != null
                        && events.parser.skipChildren().nextToken() == null)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The data of a CloudEvent must be one JSON value");
        }
    }

    /** The members {@code source} and {@code id} of a text that is one object; otherwise none. */
    static Map<String, String> identity(byte[] text) {
        return read(text, 0, text.length, events -> {
            JsonParser json = events.parser;
            Map<String, String> found = new HashMap<>();
            if (json.nextToken() == JsonToken.START_OBJECT) {
                for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                    if (json.nextToken() == JsonToken.VALUE_STRING && ("id".equals(name) || "source".equals(name))) {
                        found.put(name, json.getText());
                    }
                    json.skipChildren();
                }
            }
            return json.nextToken() == null ? found : Map.of();
        });
    }

    private static <T> T read(byte[] text, int from, int until, Reading<T> reading) {
        try (JsonParser parser = JsonText.parser(text, from, until)) {
            try {
                return reading.read(new JsonEvents(text, parser, from));
            } catch (JsonProcessingException e) {
                throw refusal(e, e.getLocation() == null ? parser.currentLocation() : e.getLocation());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Quotes nothing of the body, because the refusal is logged. */
    private static BadRequestProblem refusal(JsonProcessingException e, JsonLocation at) {
        String cause = "Invalid JSON";
        if (e instanceof StreamConstraintsException) {
            cause = "The JSON is nested deeper than " + JsonText.MAX_DEPTH + " levels, or has a very long name,";
        } else if (e instanceof JsonEOFException
                || String.valueOf(e.getOriginalMessage()).contains("end-of-input")) {
            cause = "The JSON is cut off";
        }
        return new BadRequestProblem(
                ProblemType.BAD_REQUEST, cause + " at line " + at.getLineNr() + ", column " + at.getColumnNr());
    }

    private Void split(Sink sink) throws IOException {
        for (JsonToken first = parser.nextToken(); first != null; first = parser.nextToken()) {
            switch (first) {
                case START_ARRAY -> {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        sink.add(text, start(), skip());
                    }
                }
                case START_OBJECT -> addObject(sink);
                default -> sink.add(text, start(), skip());
            }
        }
        return null;
    }

    private void addObject(Sink sink) throws IOException {
        int start = start();
        boolean isList = false;
        boolean isAudit = false;
        int items = -1;
        int itemsEnd = -1;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken value = parser.nextToken();
            isList |= "kind".equals(name) && "EventList".equals(parser.getText());
            isAudit |= "apiVersion".equals(name) && parser.getText().startsWith("audit.k8s.io/");
            if (value == JsonToken.START_ARRAY && "items".equals(name)) {
                items = start();
                itemsEnd = skip();
            } else {
                parser.skipChildren();
            }
        }
        if (isList && isAudit && items >= 0) {
            read(text, items, itemsEnd, events -> events.split(sink));
        } else {
            sink.add(text, start, start() + 1);
        }
    }

    /** The position of the present token. */
    private int start() {
        return base + (int) parser.currentTokenLocation().getByteOffset();
    }

    /** Skips the present value, and returns the position after it. */
    private int skip() throws IOException {
        if (parser.currentToken().isStructStart()) {
            parser.skipChildren();
            return start() + 1;
        }
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            return start() + parser.getTextLength();
        }
        parser.finishToken();
        return base + (int) parser.currentLocation().getByteOffset();
    }
}
