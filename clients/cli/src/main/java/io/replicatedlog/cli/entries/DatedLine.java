package io.replicatedlog.cli.entries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.backup.Import;
import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.search.CompactJson;
import io.replicatedlog.syntax.StreamName;
import jakarta.json.JsonException;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.io.StringReader;
import java.util.NoSuchElementException;

/** One line in the input of {@code import}: the members of an NDJSON append or of an export, with a {@code timestamp}. */
final class DatedLine {

    private static final int MAX_SHOWN_CHARS = 60;

    private final int maxMessageBytes;
    private long timestamp = -1;
    private String stream = "";
    private String writer = "";
    private byte[] message;
    private boolean hasNullData;
    private boolean isErased;

    private DatedLine(int maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
    }

    /** @throws IllegalArgumentException with a sentence about the line */
    static DatedLine parse(String text, int maxMessageBytes) {
        DatedLine line = new DatedLine(maxMessageBytes);
        try (JsonParser parser = ExportedEntry.PARSERS.createParser(new StringReader(text))) {
            if (parser.next() != Event.START_OBJECT) {
                throw noObject(text, null);
            }
            while (parser.next() == Event.KEY_NAME) {
                line.read(parser.getString(), parser.next(), parser);
            }
            if (parser.hasNext()) {
                throw noObject(text, null);
            }
        } catch (JsonException | NoSuchElementException e) {
            throw noObject(text, e);
        }
        line.requireComplete();
        return line;
    }

    Import.Event event() {
        return new Import.Event(timestamp, stream, writer, message);
    }

    boolean isErased() {
        return isErased;
    }

    private static IllegalArgumentException noObject(String text, RuntimeException cause) {
        return new IllegalArgumentException(
                text.indexOf('\0') >= 0
                        ? "It has zero bytes, as text in UTF-16 does; convert the input to UTF-8"
                        : "It is not one JSON object; if objects span or share lines, pipe the input through jq -c",
                cause);
    }

    private void read(String name, Event value, JsonParser parser) {
        switch (name) {
            case "timestamp" -> timestamp = time(value, parser);
            case "stream" -> stream = value == Event.VALUE_NULL ? "" : stream(string(name, value, parser));
            case "by" -> writer = value == Event.VALUE_NULL ? "" : writer(string(name, value, parser));
            case "message" -> set(string(name, value, parser));
            case "data" -> {
                hasNullData = value == Event.VALUE_NULL;
                if (!hasNullData) {
                    set(json(value, parser));
                }
            }
            case "erased" -> isErased = "true".equals(json(value, parser));
            case "offset", "epoch", "erasure" -> json(value, parser);
            default ->
                throw new IllegalArgumentException("It has the unknown field " + shown(name)
                        + "; a line has \"timestamp\", \"message\" or \"data\", \"stream\" and \"by\"");
        }
    }

    private void requireComplete() {
        if (message == null && hasNullData) {
            set("null");
        }
        if (message == null || timestamp < 0) {
            throw new IllegalArgumentException(
                    "It has no " + (message == null ? "\"message\" or \"data\"" : "\"timestamp\""));
        }
    }

    private void set(String text) {
        if (message != null) {
            throw new IllegalArgumentException("It has more than one \"message\" or \"data\"");
        }
        message = utf8("message", text, maxMessageBytes, " (--max-line-bytes)");
    }

    private String json(Event value, JsonParser parser) {
        try {
            return CompactJson.read(value, parser, Integer.MAX_VALUE);
        } catch (CompactJson.TooDeepException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String string(String name, Event value, JsonParser parser) {
        if (value != Event.VALUE_STRING) {
            throw new IllegalArgumentException("Its \"" + name + "\" is not a string"
                    + ("message".equals(name) ? "; give any other value as \"data\"" : ""));
        }
        return parser.getString();
    }

    private static String stream(String name) {
        if (!StreamName.isValid(name)) {
            throw new IllegalArgumentException(
                    "Its stream is " + shown(name) + ", but a name has " + StreamName.ALLOWED);
        }
        return name;
    }

    private static String writer(String name) {
        utf8("\"by\"", name, Leaf.MAX_WRITER_BYTES, "");
        return name;
    }

    private static byte[] utf8(String what, String text, int maxBytes, String option) {
        byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException("Its " + what + " is longer than " + maxBytes + " bytes" + option);
        }
        if (!text.equals(new String(bytes, UTF_8))) {
            throw new IllegalArgumentException("Its " + what + " has an unpaired surrogate, which is not a character");
        }
        return bytes;
    }

    private static long time(Event value, JsonParser parser) {
        String text = value == Event.VALUE_NUMBER || value == Event.VALUE_STRING ? parser.getString() : "";
        try {
            return value == Event.VALUE_NUMBER ? TimeText.ofNumber(text) : TimeText.ofString(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Its timestamp " + (text.isEmpty() ? "" : shown(text) + " ") + e.getMessage(), e);
        }
    }

    private static String shown(String text) {
        return '"' + (text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text) + '"';
    }
}
