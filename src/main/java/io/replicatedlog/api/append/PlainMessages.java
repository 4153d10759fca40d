package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The fast parser of {@link JsonFormat} for the list of messages at the beginning of a body, in the form that programs
 * write: {@code {"messages":["a","b"]}, without spaces. It copies each message from the body; a JSON parser takes ten
 * times as long, which is half of the primary's work for a bulk append.
 */
final class PlainMessages {

    private static final byte[] START = "{\"messages\":[\"".getBytes(US_ASCII);

    /** The size limit of the members after the list. */
    private static final int MAX_OPTIONS_BYTES = 200;

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final byte[] ESCAPED = "\"\\/\b\f\n\r\t".getBytes(US_ASCII);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /** A factor that repeats a byte eight times. */
    private static final long EACH = 0x0101010101010101L;

    private static final long HIGHEST = 0x80;

    private final byte[] body;
    private final AppendRequest.Builder messages;
    private int at = START.length;

    private PlainMessages(byte[] body, AppendRequest.Builder messages) {
        this.body = body;
        this.messages = messages;
    }

    /**
     * Reads the list.
     *
     * @param messages receives the messages; may receive some even if the list cannot be read
     * @return the object without its list; empty if the body has any other form, which the JSON parser then reads
     *     or refuses
     */
    static Optional<byte[]> read(byte[] body, AppendRequest.Builder messages) {
        if (body.length < START.length || Arrays.mismatch(body, 0, START.length, START, 0, START.length) >= 0) {
            return Optional.empty();
        }
        try {
            PlainMessages plain = new PlainMessages(body, messages);
            return plain.read() ? plain.options() : Optional.empty();
        } catch (ArrayIndexOutOfBoundsException | BadRequestProblem e) {
            return Optional.empty();
        }
    }

    /** @return whether the whole list was read */
    private boolean read() {
        while (true) {
            byte[] message = message();
            if (message == null) {
                return false;
            }
            messages.add(message);
            boolean isEnd = body[at] == ']';
            if (isEnd || body[at] != ',' || body[at + 1] != '"') {
                at++;
                return isEnd;
            }
            at += 2;
        }
    }

    private Optional<byte[]> options() {
        if (body.length - at > MAX_OPTIONS_BYTES) {
            return Optional.empty();
        }
        String rest = new String(body, at, body.length - at, UTF_8);
        boolean isOdd = rest.contains("messages") || rest.contains("\\") || rest.indexOf('\uFFFD') >= 0;
        if (isOdd || !rest.startsWith(",\"") && !rest.startsWith("}")) {
            return Optional.empty();
        }
        return Optional.of(("{" + (rest.startsWith(",") ? rest.substring(1) : rest)).getBytes(UTF_8));
    }

    /**
     * Reads up to and including the closing quotation mark.
     *
     * @return {@code null} if the message needs a JSON parser
     */
    private byte[] message() {
        int start = at;
        int escapes = 0;
        boolean isAscii = true;
        while (at <= body.length - Long.BYTES && isPlain((long) LONGS.get(body, at))) {
            at += Long.BYTES;
        }
        for (; body[at] != '"'; at++) {
            if (body[at] == '\\') {
                escapes++;
                at++;
            } else if (body[at] < 0) {
                isAscii = false;
            } else if (body[at] < ' ') {
                return null;
            }
        }
        int end = at++;
        if (!isAscii && new String(body, start, end - start, UTF_8).indexOf('\uFFFD') >= 0) {
            return null; // U+FFFD itself, or invalid UTF-8
        }
        return escapes == 0 ? Arrays.copyOfRange(body, start, end) : unescaped(start, end, escapes);
    }

    /** Returns whether eight bytes are printable ASCII without quotation marks and backslashes. */
    private static boolean isPlain(long bytes) {
        long noQuote = bytes ^ '"' * EACH;
        long noBackslash = bytes ^ '\\' * EACH;
        long odd = bytes | bytes - ' ' * EACH | noQuote - EACH | noBackslash - EACH;
        return (odd & HIGHEST * EACH) == 0;
    }

    private byte[] unescaped(int start, int end, int escapes) {
        byte[] message = new byte[end - start - escapes];
        int length = 0;
        for (int i = start; i < end; i++) {
            if (body[i] != '\\') {
                message[length++] = body[i];
            } else if (body[++i] == 'u') {
                int code = ascii(i + 1);
                if (code < 0) {
                    return null;
                }
                message[length++] = (byte) code;
                i += 4;
            } else {
                int escape = ESCAPES.indexOf(body[i]);
                if (escape < 0) {
                    return null;
                }
                message[length++] = ESCAPED[escape];
            }
        }
        return length == message.length ? message : Arrays.copyOf(message, length);
    }

    /** The character whose code has these four hexadecimal digits; -1 if it is not in ASCII. */
    private int ascii(int digits) {
        int high = Character.digit(body[digits + 2], 16);
        int low = Character.digit(body[digits + 3], 16);
        boolean isAscii = body[digits] == '0' && body[digits + 1] == '0' && high >= 0 && high < 8 && low >= 0;
        return isAscii ? high << 4 | low : -1;
    }
}
