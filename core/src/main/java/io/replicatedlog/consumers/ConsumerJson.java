package io.replicatedlog.consumers;

import jakarta.json.Json;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads and builds the JSON of positions and failed records. Any writer can store those, so no value is trusted. */
final class ConsumerJson {

    private static final JsonParserFactory PARSERS = Json.createParserFactory(Map.of());
    private static final JsonBuilderFactory BUILDERS = Json.createBuilderFactory(Map.of());

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]+");

    private ConsumerJson() {}

    /** Empty unless the text is one JSON object. */
    static Optional<JsonObject> object(String text) {
        try (JsonParser parser = PARSERS.createParser(new StringReader(text))) {
            parser.next();
            JsonObject object = parser.getObject();
            return parser.hasNext() ? Optional.empty() : Optional.of(object);
        } catch (RuntimeException e) { // the parser has several kinds
            return Optional.empty();
        }
    }

    /** @return -1 unless the value is a whole number from 0; also for {@code null} */
    static long number(JsonValue value) {
        String digits = String.valueOf(value);
        return DIGITS.matcher(digits).matches() ? Long.parseLong(digits) : -1;
    }

    /** The start of a text, without control characters and unpaired surrogates. */
    static String oneLine(String text, int characters) {
        return UNPRINTABLE
                .matcher(text.substring(0, Math.min(text.length(), characters)))
                .replaceAll(" ");
    }

    static JsonObjectBuilder copyOf(JsonObject object) {
        return BUILDERS.createObjectBuilder(object);
    }

    static JsonArrayBuilder arrayOf(Collection<Long> numbers) {
        JsonArrayBuilder array = BUILDERS.createArrayBuilder();
        numbers.forEach(number -> array.add(number.longValue()));
        return array;
    }
}
