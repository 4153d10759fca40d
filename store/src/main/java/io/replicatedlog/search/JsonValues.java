package io.replicatedlog.search;

import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds the strings, numbers and booleans of a JSON message by their paths. A path is the names of the enclosing members, with dots
 * between them. An array adds nothing to a path, so {@code items.sku} has a value for each item. Stateless.
 */
public final class JsonValues {

    /** A message with a deeper nesting counts as text. */
    static final int MAX_DEPTH = 200;

    private static final int MAX_MEMBER_CHARS = 100;

    private static final Pattern INDEX = Pattern.compile("\\[[0-9*]*+]");

    /** Parsson refuses more than 15 million characters by default, and a message may have more. */
    private static final JsonParserFactory PARSERS =
            Json.createParserFactory(Map.of("org.eclipse.parsson.maxParsingLimit", Integer.MAX_VALUE));

    private JsonValues() {}

    /**
     * A value at or below one of the wanted paths.
     *
     * @param wanted the index of that path
     * @param member the rest of the value's own path; empty if the value is at the wanted path
     * @param text of a string without its escapes; of a number as the message has it
     */
    record Value(int wanted, String member, String text, JsonParser.Event type) {

        boolean isNumber() {
            return type == JsonParser.Event.VALUE_NUMBER;
        }

        boolean isString() {
            return type == JsonParser.Event.VALUE_STRING;
        }
    }

    @FunctionalInterface
    interface Visitor {
        /** @param path has a dot behind each name. Like the text, it is valid only during the call */
        void visit(StringBuilder path, JsonParser.Event type, Supplier<String> text);
    }

    /** Returns whether a text can be a path. One that looks like another syntax is none, because it would find nothing. */
    static boolean isPath(String path) {
        return !path.isEmpty()
                && path.equals(path.strip())
                && !path.startsWith(".")
                && !path.startsWith("$.")
                && !path.startsWith("\"")
                && !INDEX.matcher(path).find()
                && ".<>!~".indexOf(path.charAt(path.length() - 1)) < 0;
    }

    /** Returns whether a message is one JSON object or array, so that paths can find its values. */
    public static boolean isJson(String message) {
        return find(List.of(), message, value -> {});
    }

    /**
     * Passes on the values in the order of the message. A list of them could take a thousand times the message's memory.
     *
     * @param paths as {@link Accents#composed}
     * @return whether the message {@link #isJson}; if not, the values do not count
     */
    static boolean find(List<String> paths, String message, Consumer<Value> found) {
        return each(message, (path, type, text) -> add(paths, path, type, text, found));
    }

    /** As {@link #find}, for all values. */
    static boolean each(String message, Visitor visitor) {
        String json = (message.startsWith("\uFEFF") ? message.substring(1) : message).stripLeading();
        if (!json.startsWith("{") && !json.startsWith("[")) {
            return false;
        }
        try (JsonParser parser = PARSERS.createParser(new StringReader(json))) {
            return read(parser, visitor);
        } catch (JsonException e) {
            return false;
        }
    }

    private static boolean read(JsonParser parser, Visitor visitor) {
        StringBuilder path = new StringBuilder(); // each name has a dot behind it
        Deque<Integer> enclosing = new ArrayDeque<>(); // the lengths of the path
        while (parser.hasNext()) {
            JsonParser.Event event = parser.next();
            switch (event) {
                case START_OBJECT, START_ARRAY -> enclosing.push(path.length());
                case END_OBJECT, END_ARRAY -> path.setLength(enclosing.pop());
                case KEY_NAME -> {
                    path.setLength(enclosing.element());
                    path.append(Accents.composed(parser.getString())).append('.');
                }
                case VALUE_STRING, VALUE_NUMBER, VALUE_TRUE, VALUE_FALSE ->
                    visitor.visit(path, event, () -> text(parser, event));
                case VALUE_NULL -> {}
            }
            if (enclosing.size() > MAX_DEPTH) {
                return false;
            }
        }
        return true;
    }

    private static void add(
            List<String> paths,
            StringBuilder path,
            JsonParser.Event type,
            Supplier<String> value,
            Consumer<Value> found) {
        String text = null; // shared by all paths that have the value
        for (int i = 0; i < paths.size(); i++) {
            int length = paths.get(i).length();
            if (path.length() > length
                    && path.charAt(length) == '.'
                    && paths.get(i).equals(path.substring(0, length))) {
                // Only the beginning of a long name, or each value of an array would copy all of it.
                int end = Math.min(path.length() - 1, length + MAX_MEMBER_CHARS);
                text = text == null ? value.get() : text;
                found.accept(new Value(i, end > length ? path.substring(length + 1, end) : "", text, type));
            }
        }
    }

    private static String text(JsonParser parser, JsonParser.Event value) {
        return switch (value) {
            case VALUE_TRUE -> "true";
            case VALUE_FALSE -> "false";
            default -> parser.getString();
        };
    }
}
