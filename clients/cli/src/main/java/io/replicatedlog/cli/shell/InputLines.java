package io.replicatedlog.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.TextEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.util.Optional;

/** Reads lines of UTF-8 with bounded memory. Ignores a byte-order mark at the start, and a CR at the end of a line. */
public final class InputLines {

    /** A byte-order mark and a CR, which do not count towards the length of a line. */
    private static final int MAX_IGNORED_BYTES = 4;

    private static final int BUFFER_BYTES = 64 * 1024;

    private final InputStream in;
    private final int maxBytes;
    private final CharsetDecoder decoder = UTF_8.newDecoder();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int position;
    private int end;
    private long number;
    private boolean hasEnd;
    private boolean isTooLong;

    public InputLines(InputStream in, int maxBytes) {
        this.in = in;
        this.maxBytes = maxBytes;
    }

    /**
     * @return {@code null} at the end of the input
     * @throws CommandFailure if the line is too long, or not UTF-8
     */
    public String next() throws IOException {
        number++;
        hasEnd = gather();
        byte[] bytes = line.toByteArray();
        int from = number == 1 ? TextEncoding.of(bytes).utf8MarkBytes() : 0;
        if (!hasEnd && bytes.length == from) {
            return null;
        }
        int to = bytes.length > from && bytes[bytes.length - 1] == '\r' ? bytes.length - 1 : bytes.length;
        if (to - from > maxBytes) {
            throw tooLong();
        }
        String text = new String(bytes, from, to - from, UTF_8);
        if (text.indexOf('\uFFFD') >= 0) { // stands for invalid bytes, or for itself
            try {
                decoder.decode(ByteBuffer.wrap(bytes));
            } catch (CharacterCodingException e) {
                throw new CommandFailure("Line " + number + " is not valid UTF-8");
            }
        }
        return text;
    }

    /** Returns whether a line feed followed the last line. */
    public boolean hasLineEnd() {
        return hasEnd;
    }

    /** The beginning of the line that {@link #next} has refused for its length. */
    public Optional<String> tooLongLine() {
        return isTooLong ? Optional.of(TextEncoding.decodeLeniently(line.toByteArray())) : Optional.empty();
    }

    /** Collects the bytes of the next line, and returns whether a line feed follows them. */
    private boolean gather() throws IOException {
        line.reset();
        while (end >= 0) {
            int start = position;
            while (position < end && buffer[position] != '\n') {
                position++;
            }
            line.write(buffer, start, position - start);
            if (line.size() - MAX_IGNORED_BYTES > maxBytes) {
                throw tooLong();
            }
            if (position < end) {
                position++;
                return true;
            }
            position = 0;
            end = in.read(buffer);
        }
        return false;
    }

    private CommandFailure tooLong() {
        isTooLong = true;
        return new CommandFailure("Line " + number + " is longer than " + maxBytes + " bytes (--max-line-bytes)");
    }
}
