package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.TextEncoding;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** Compares a file with the message of a leaf. */
public final class MessageFile {

    /** The largest message that a node can accept, and room for what an editor adds. */
    private static final int MAX_BYTES = 33 * 1024 * 1024;

    private MessageFile() {}

    /**
     * Returns true if the file is the message byte for byte. Returns false if the file adds a byte-order mark or a last line
     * end, as editors and the command {@code read} do.
     *
     * @throws EvidenceException if the file differs in any other way
     */
    public static boolean compare(Path file, Leaf leaf) {
        if (leaf.isErased()) {
            throw new EvidenceException(
                    "Entry " + leaf.offset() + " was erased before it was sealed, so its receipt proves no message");
        }
        byte[] bytes = SavedText.bytes(file, MAX_BYTES);
        if (isMessage(bytes, leaf)) {
            return true;
        }
        if (hasMessage(bytes, leaf)) {
            return false;
        }
        byte[] plain =
                TextEncoding.decodeLeniently(bytes).replaceAll("\r\n?", "\n").getBytes(UTF_8);
        throw new EvidenceException(file + " is not the message that was sealed as entry " + leaf.offset()
                + (hasMessage(plain, leaf) ? ": save it as UTF-8, with LF in place of CRLF" : ""));
    }

    private static boolean hasMessage(byte[] bytes, Leaf leaf) {
        int markBytes = TextEncoding.of(bytes).utf8MarkBytes();
        return Stream.of("", "\n", "\r\n")
                .map(lineEnd -> lineEnd.getBytes(UTF_8))
                .filter(lineEnd -> isAt(bytes, bytes.length - lineEnd.length, lineEnd))
                .map(lineEnd -> bytes.length - lineEnd.length)
                .anyMatch(to -> Stream.of(0, markBytes)
                        .distinct()
                        .anyMatch(from -> isMessage(Arrays.copyOfRange(bytes, from, to), leaf)));
    }

    private static boolean isAt(byte[] bytes, int from, byte[] part) {
        int to = from + part.length;
        return from >= 0 && to <= bytes.length && Arrays.equals(bytes, from, to, part, 0, part.length);
    }

    private static boolean isMessage(byte[] bytes, Leaf leaf) {
        return Leaf.hash(bytes).equals(leaf.messageHash());
    }
}
