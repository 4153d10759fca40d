package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.reading.JsonText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Finds the events in a sequence of JSON values. Each event keeps the characters of its sender. */
final class JsonEvents {

    /** The lines after a broken first object in which a whole one is looked for. */
    private static final int MAX_TRIED_LINES = 1_000;

    private final byte[] text;
    private final JsonParser parser;

    /** The position in the text at which the parser starts. */
    private final int base;

    /** Receives the place of each event in a text. */
    interface Sink {
        void add(byte[] text, int from, int until);
    }

    /** The content of a text that is not declared as JSON. */
    enum Shape {
        /** JSON objects, and nothing else. */
        OBJECTS,
        /** It starts with an object; one line starts a whole object, and another one a broken object. */
        DAMAGED_OBJECTS,
        TEXT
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
    static void split(byte[] text, int from, int until, Sink sink) {
        read(text, from, until, events -> events.split(sink));
    }

    static Shape shape(byte[] text) {
        int[] open = {-1}; // the start of the object that is being read
        boolean[] isFirst = {true};
        boolean areObjects = holds(text, 0, text.length, events -> {
            JsonToken next = events.parser.nextToken();
            while (next == JsonToken.START_OBJECT) {
                open[0] = events.start();
                events.parser.skipChildren();
                open[0] = -1;
                isFirst[0] = false;
                next = events.parser.nextToken();
            }
            return !isFirst[0] && next == null;
        });
        if (open[0] < 0) {
            return areObjects ? Shape.OBJECTS : Shape.TEXT;
        }
        boolean isDamaged = isFirst[0] ? hasWholeObjectAfter(text, open[0]) : text[open[0] - 1] == '\n';
        return isDamaged ? Shape.DAMAGED_OBJECTS : Shape.TEXT;
    }

    private static boolean hasWholeObjectAfter(byte[] text, int broken) {
        int from = nextObjectLine(text, broken);
        for (int tried = 0; from < text.length && tried < MAX_TRIED_LINES; tried++) {
            int until = nextObjectLine(text, from);
            if (holds(text, from, until, JsonEvents::skipValue)) {
                return true;
            }
            from = until;
        }
        return false;
    }

    /** The next line that starts with a brace; the length of the text if there is none. */
    private static int nextObjectLine(byte[] text, int after) {
        int at = after + 1;
        while (at < text.length && (text[at] != '{' || text[at - 1] != '\n')) {
            at++;
        }
        return at;
    }

    /** Returns whether a text is a sequence of JSON values. */
    static boolean isValid(byte[] text) {
        return holds(text, 0, text.length, events -> {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = events.skipValue();
            }
            return true;
        });
    }

    static boolean isOneValue(byte[] text, int from, int until) {
        return holds(text, from, until, JsonEvents::skipOnlyValue);
    }

    /** @throws BadRequestProblem unless the text is one JSON value */
    static void requireOneValue(byte[] text) {
        if (!read(text, 0, text.length, JsonEvents::skipOnlyValue)) {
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

    /** Invalid JSON counts as false. */
    private static boolean holds(byte[] text, int from, int until, Reading<Boolean> condition) {
        return read(text, from, until, events -> {
            try {
                return condition.read(events);
            } catch (JsonProcessingException e) {
                return false;
            }
        });
    }

    private static <T> T read(byte[] text, int from, int until, Reading<T> reading) {
        try (JsonParser parser = JsonText.parser(text, from, until)) {
            try {
                return reading.read(new JsonEvents(text, parser, from));
            } catch (JsonProcessingException e) {
                throw refusal(e, parser);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Quotes nothing of the body, because the refusal is logged. */
    static BadRequestProblem refusal(JsonProcessingException e, JsonParser parser) {
        JsonLocation at = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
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

    /** Returns false at the end of the text. */
    private boolean skipValue() throws IOException {
        boolean hasOne = parser.nextToken() != null;
        parser.skipChildren();
        return hasOne;
    }

    private boolean skipOnlyValue() throws IOException {
        return skipValue() && parser.nextToken() == null;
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
