package io.replicatedlog.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.search.CompactJson;
import io.replicatedlog.settings.BodyHeap;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.stream.JsonLocation;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import jakarta.json.stream.JsonParserFactory;
import jakarta.json.stream.JsonParsingException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * A streaming reader of untrusted JSON: valid UTF-8, bounded depth, no duplicate members, nothing after the value.
 * Every violation is a {@link BadRequestProblem}.
 */
public final class JsonBody {

    /** The media type of NDJSON: a JSON value on each line. */
    public static final String ND_JSON = "application/x-ndjson";

    /** The limit of the nesting depth of skipped values. */
    private static final int MAX_DEPTH = 64;

    /** The limit of members of an object; their names are kept in memory while the object is read. */
    private static final int MAX_MEMBERS = 64;

    private static final String NOT_AN_OBJECT =
            "The body must be one JSON object and nothing else, such as {\"message\":\"hello\",\"w\":2}";

    private static final Pattern WHOLE_NUMBER = Pattern.compile("[0-9]{1,18}");

    /** The length from which {@link #utf8} saves memory, in characters. */
    private static final int LARGE = 256 * 1024;

    private static final char REPLACEMENT = '\uFFFD';

    /** The node limits a body itself; newer releases of Parsson would refuse more than 15 million characters. */
    private static final JsonParserFactory PARSERS =
            Json.createParserFactory(Map.of("org.eclipse.parsson.maxParsingLimit", Integer.MAX_VALUE));

    private JsonBody() {}

    /** The heap that parsing this body, or its lines, needs beside the body itself. */
    static long heapBytes(byte[] body) {
        int longest = 0;
        int value = 0; // characters since the last unescaped quotation mark, which may be one value
        int characters = 0;
        boolean isWide = false;
        for (int i = 0; i < body.length; i++) {
            byte next = body[i];
            if (next == '"') {
                longest = Math.max(longest, value);
                value = 0;
                characters++;
            } else if (next == '\\') {
                boolean isCode = i + 1 < body.length && body[i + 1] == 'u';
                isWide |= isCode;
                i += isCode ? 5 : 1;
                value++;
                characters += isCode ? 6 : 2;
            } else if ((next & 0xC0) != 0x80) { // other bytes continue the character before them
                isWide |= (next & 0xFF) > 0xC3;
                int units = (next & 0xFF) < 0xF0 ? 1 : 2;
                value += units;
                characters += units;
            }
        }
        return BodyHeap.toParse(body.length, characters, Math.max(longest, value), isWide);
    }

    /**
     * Reads one member of an object. The parser is at the first event of its value, which must be consumed completely.
     */
    public interface Member {
        void read(String name, Event value, JsonParser parser);
    }

    /** Reads a body that is one object. */
    public static void parse(byte[] body, Member member) {
        parse(ByteBuffer.wrap(body), NOT_AN_OBJECT, (first, parser) -> {
            if (first != Event.START_OBJECT) {
                throw new BadRequestProblem(ProblemType.BAD_REQUEST, NOT_AN_OBJECT);
            }
            readObject(parser, member);
        });
    }

    /**
     * Reads a text that is one value. Skips a byte-order mark.
     *
     * @param json must have a backing array
     * @param otherwise the detail of the problem if the text is anything else
     * @param value receives the first event of the value, and must consume the value completely
     */
    public static void parse(ByteBuffer json, String otherwise, BiConsumer<Event, JsonParser> value) {
        String text = decode(json);
        try (JsonParser parser = PARSERS.createParser(new StringReader(text))) {
            value.accept(parser.next(), parser);
            if (parser.hasNext()) {
                throw new BadRequestProblem(ProblemType.BAD_REQUEST, otherwise);
            }
        } catch (JsonParsingException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, place(text, e.getLocation()) + otherwise);
        } catch (JsonException | NoSuchElementException | IllegalStateException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, otherwise);
        }
    }

    /** Describes where a text stops to be JSON, for the start of a message. */
    private static String place(String text, JsonLocation at) {
        if (text.isBlank()) {
            return "";
        }
        if (at.getColumnNumber() > text.length()) { // the parser has read to the end
            return "Incomplete JSON: ";
        }
        String line = text.indexOf('\n') < 0 ? "" : "line " + at.getLineNumber() + ", ";
        return "Invalid JSON at " + line + "column " + at.getColumnNumber() + ": ";
    }

    /** Reads the members and the end of an object whose start has been consumed. Returns the names of the members. */
    public static Set<String> readObject(JsonParser parser, Member member) {
        Set<String> seen = new HashSet<>();
        for (Event event = parser.next(); event != Event.END_OBJECT; event = parser.next()) {
            String name = parser.getString();
            if (seen.size() == MAX_MEMBERS) {
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST,
                        "An object in the body has more than " + MAX_MEMBERS
                                + " members; send only the documented ones");
            }
            if (!seen.add(name)) {
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST, "An object in the body has a duplicate member; send each member once");
            }
            member.read(name, parser.next(), parser);
        }
        return seen;
    }

    /** Reads a body with exactly one member, the URL of a node. The URL is not validated. */
    public static String url(byte[] body, String member) {
        String[] url = {null};
        parse(body, (name, value, parser) -> {
            if (!name.equals(member)) {
                throw BadRequestProblem.unread(name, "the body has only \"" + member + "\"");
            }
            url[0] = value == Event.VALUE_STRING ? parser.getString() : "";
            skip(value, parser);
        });
        if (url[0] == null) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "Send {\"" + member + "\":\"http://host:port\"}");
        }
        return url[0];
    }

    /** Skips a value. */
    public static void skip(Event value, JsonParser parser) {
        int depth = 0;
        for (Event event = value; ; event = parser.next()) {
            if (event == Event.START_OBJECT || event == Event.START_ARRAY) {
                depth++;
            } else if (event == Event.END_OBJECT || event == Event.END_ARRAY) {
                depth--;
            }
            if (depth == 0) {
                return;
            }
            if (depth > MAX_DEPTH) {
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST, "The JSON of the body is nested deeper than " + MAX_DEPTH + " levels");
            }
        }
    }

    /** Reads a message: text that can be encoded in UTF-8, in at most {@code maxBytes}. */
    public static String message(Event value, JsonParser parser, int maxBytes) {
        if (value != Event.VALUE_STRING) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_MESSAGE, "A message must be a JSON string; send any other value as \"data\"");
        }
        return checked(parser.getString(), maxBytes);
    }

    /** Reads any value as a message: its JSON without white space, with the numbers as they were sent. */
    public static String data(Event first, JsonParser parser, int maxBytes) {
        try {
            return checked(CompactJson.read(first, parser, maxBytes), maxBytes);
        } catch (CompactJson.TooDeepException e) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, e.getMessage());
        }
    }

    private static String checked(String message, int maxBytes) {
        if (hasUnpairedSurrogate(message)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_MESSAGE, "A message contains an unpaired surrogate, which is not a character");
        }
        if (message.length() > maxBytes / 3 && sizeInUtf8(message) > maxBytes) {
            throw tooLarge(maxBytes);
        }
        return message;
    }

    /** The problem for a message above {@code maxBytes}. */
    public static BadRequestProblem tooLarge(int maxBytes) {
        return new BadRequestProblem(
                ProblemType.TOO_LARGE, "The limit of a message is " + maxBytes + " bytes in UTF-8; split it");
    }

    /** Checks the text without an encoder, which would take a third of the primary's time for a bulk append. */
    private static boolean hasUnpairedSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !Character.isSupplementaryCodePoint(text.codePointAt(i++))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Encodes a text in UTF-8. For a large text this avoids {@link String#getBytes}, which briefly takes up to four
     * times as much memory.
     */
    public static byte[] utf8(String text) {
        if (text.length() < LARGE) {
            return text.getBytes(UTF_8);
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) sizeInUtf8(text));
        UTF_8.newEncoder().encode(CharBuffer.wrap(text), bytes, true);
        return bytes.array();
    }

    /** The length in UTF-8, computed without encoding, which would need as much memory as a large message. */
    private static long sizeInUtf8(String text) {
        long size = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            size += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3; // a surrogate pair takes four
        }
        return size;
    }

    /**
     * Reads a whole number in plain digits.
     *
     * @return -1 if the value is anything else, or larger than {@code max}
     */
    public static long number(Event value, JsonParser parser, long max) {
        if (value != Event.VALUE_NUMBER
                || !WHOLE_NUMBER.matcher(parser.getString()).matches()) {
            return -1;
        }
        long number = Long.parseLong(parser.getString());
        return number <= max ? number : -1;
    }

    /** Advances the buffer behind a byte-order mark. */
    private static String decode(ByteBuffer json) {
        char first = json.remaining() < 2 ? 0 : json.getChar(json.position());
        if (first == 0xFEFF || first == 0xFFFE) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The body is encoded in UTF-16; send it in UTF-8");
        }
        json.position(json.position() + markLength(json));
        // This constructor needs a third of a decoder's memory, but replaces malformed bytes with U+FFFD.
        String text = new String(json.array(), json.arrayOffset() + json.position(), json.remaining(), UTF_8);
        return text.indexOf(REPLACEMENT) < 0 ? text : decodeStrictly(json);
    }

    /**
     * The length of the UTF-8 byte-order mark at the start of a text; 0 if there is none. This runs for every line of an append, so
     * it avoids the stream that {@code TextEncoding} allocates.
     */
    public static int markLength(ByteBuffer text) {
        int at = text.position();
        boolean isMarked = text.remaining() >= 3
                && text.get(at) == (byte) 0xEF
                && text.get(at + 1) == (byte) 0xBB
                && text.get(at + 2) == (byte) 0xBF;
        return isMarked ? 3 : 0;
    }

    private static String decodeStrictly(ByteBuffer json) {
        try {
            return UTF_8.newDecoder().decode(json).toString();
        } catch (CharacterCodingException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The body is not valid UTF-8");
        }
    }

    /** @throws BadRequestProblem unless the value of this member is a boolean */
    public static boolean isTrue(String name, Event value) {
        if (value != Event.VALUE_TRUE && value != Event.VALUE_FALSE) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, '"' + name + "\" must be true or false");
        }
        return value == Event.VALUE_TRUE;
    }
}
