package io.replicatedlog.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * The charset that a byte-order mark names, or UTF-8 if there is none. A module that uses this class must depend on Commons IO.
 *
 * @param markBytes the length of the mark; 0 for none
 */
public record TextEncoding(Charset charset, int markBytes) {

    public static TextEncoding of(byte[] text) {
        try (BOMInputStream in = BOMInputStream.builder()
                .setInputStream(new ByteArrayInputStream(text))
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get()) {
            return in.hasBOM()
                    ? new TextEncoding(
                            Charset.forName(in.getBOMCharsetName()), in.getBOM().length())
                    : new TextEncoding(UTF_8, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The length of the mark for a reader that accepts only UTF-8. Another mark counts as 0, so that the reader rejects it. */
    public int utf8MarkBytes() {
        return UTF_8.equals(charset) ? markBytes : 0;
    }

    /** Reads a file of settings or keys, {@linkplain #withoutMarks without marks}. */
    public static String decode(byte[] file) throws CharacterCodingException {
        return withoutMarks(
                of(file).charset.newDecoder().decode(ByteBuffer.wrap(file)).toString());
    }

    /** As {@link #decode}, but invalid bytes become U+FFFD. For formats such as PEM, where only a comment can contain them. */
    public static String decodeLeniently(byte[] file) {
        return withoutMarks(new String(file, of(file).charset));
    }

    /** Removes all marks, because a file that {@code cat} has joined has one for each part. Not for messages. */
    public static String withoutMarks(String text) {
        return text.replace("\uFEFF", "");
    }
}
