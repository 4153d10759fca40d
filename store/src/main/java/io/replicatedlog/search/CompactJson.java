package io.replicatedlog.search;

import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.util.HexFormat;

/** The message that the member {@code data} stands for: its JSON without spaces, with each number as it was written. */
public final class CompactJson {

    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String ESCAPES = "\"\\bfnrt";

    private CompactJson() {}

    /**
     * Reads one value.
     *
     * @param maxChars a longer result is incomplete, and the parser is then inside the value
     * @throws TooDeepException if searches could not read the value
     */
    public static String read(Event first, JsonParser parser, int maxChars) throws TooDeepException {
        StringBuilder json = new StringBuilder(128);
        int depth = 0;
        boolean followsValue = false;
        for (Event event = first; ; event = parser.next()) {
            boolean isEnd = event == Event.END_OBJECT || event == Event.END_ARRAY;
            boolean isStart = event == Event.START_OBJECT || event == Event.START_ARRAY;
            write(event, parser, followsValue && !isEnd ? json.append(',') : json);
            followsValue = !isStart && event != Event.KEY_NAME;
            depth += isStart ? 1 : isEnd ? -1 : 0;
            if (depth == 0 || json.length() > maxChars) {
                return json.toString();
            }
            if (depth > JsonValues.MAX_DEPTH) {
                throw new TooDeepException();
            }
        }
    }

    private static void write(Event event, JsonParser parser, StringBuilder json) {
        if (event == Event.KEY_NAME || event == Event.VALUE_STRING) {
            escape(parser.getString(), json.append('"'));
        }
        json.append(
                switch (event) {
                    case START_OBJECT -> "{";
                    case END_OBJECT -> "}";
                    case START_ARRAY -> "[";
                    case END_ARRAY -> "]";
                    case KEY_NAME -> "\":";
                    case VALUE_STRING -> "\"";
                    case VALUE_NUMBER -> parser.getString();
                    case VALUE_TRUE -> "true";
                    case VALUE_FALSE -> "false";
                    case VALUE_NULL -> "null";
                });
    }

    private static void escape(String text, StringBuilder json) {
        int plain = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                int known = ESCAPED.indexOf(c);
                json.append(text, plain, i).append('\\');
                if (known < 0) {
                    json.append('u').append(HexFormat.of().withUpperCase().toHexDigits(c));
                } else {
                    json.append(ESCAPES.charAt(known));
                }
                plain = i + 1;
            }
        }
        json.append(text.substring(plain));
    }

    /** Its message is for the sender of the value. */
    public static final class TooDeepException extends Exception {
        private static final long serialVersionUID = 1L;

        TooDeepException() {
            super("\"data\" is nested deeper than " + JsonValues.MAX_DEPTH + " levels");
        }
    }
}
