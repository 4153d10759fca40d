package io.replicatedlog.reading;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;

/** Parses JSON that is stored and returned as it is. Unlike JSON-P, Jackson says at which byte a value starts. */
public final class JsonText {

    /** The deepest nesting of an event. Common parsers of answers accept a little more. */
    public static final int MAX_DEPTH = 200;

    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE) // numbers are never converted
                    .build())
            .build();

    /** A factory keeps the names that its parsers have seen, which senders choose. This one keeps none, and cannot parse bytes. */
    private static final JsonFactory TEXT_PARSERS = PARSERS.rebuild()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private JsonText() {}

    /** A parser of a part of a text in UTF-8, whose locations count from {@code from}. */
    public static JsonParser parser(byte[] text, int from, int until) throws IOException {
        return PARSERS.copy().createParser(text, from, until - from); // the copy takes the names with it
    }

    /** Returns whether a text is one valid object or array, and nothing else. */
    public static boolean isStructure(String text) {
        String start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[")) {
            return false;
        }
        try (JsonParser parser = TEXT_PARSERS.createParser(text)) {
            JsonToken first = parser.nextToken();
            return first != null
                    && first.isStructStart()
                    && parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }
}
