package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The line that is sealed for an entry. It has no epoch, key or id of the log, so a restored entry has the same leaf.
 *
 * @param timestamp in milliseconds since 1970
 * @param messageHash the SHA-256 of the message's UTF-8 bytes, in lower-case hex
 * @param stream empty for none
 * @param writer empty for none
 */
public record Leaf(long offset, long timestamp, String messageHash, String stream, String writer) {

    /** More than two numbers, a hash, a stream and an encoded writer need. */
    static final int MAX_BYTES = 1_280;

    private static final int MAX_STREAM_CHARS = 200;
    private static final int MAX_WRITER_BYTES = 256;
    private static final String BY = "by=";
    private static final Pattern LINE = Pattern.compile(
            "([0-9]{1,19}) (-?[0-9]{1,19}) ([0-9a-f]{64})(?: (?!by=)([!-~]+))?(?: by=([-._~%0-9A-Za-z]+))?\n");

    /** Returns the leaf of an entry without a writer. */
    public static Leaf of(long offset, long timestamp, String stream, String message) {
        return new Leaf(offset, timestamp, hash(message.getBytes(UTF_8)), stream, "");
    }

    /** @param name empty for none */
    public Leaf by(String name) {
        return new Leaf(offset, timestamp, messageHash, stream, name);
    }

    static String hash(byte[] message) {
        return HexFormat.of().formatHex(Merkle.sha256(message));
    }

    byte[] bytes() {
        return (offset + " " + timestamp + " " + messageHash + (stream.isEmpty() ? "" : " ") + stream
                        + (writer.isEmpty() ? "" : " " + BY + encoded(writer)) + "\n")
                .getBytes(UTF_8);
    }

    /** Keeps only the unreserved characters of RFC 3986. */
    private static String encoded(String name) {
        return URLEncoder.encode(name, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    /** Returns whether {@link #parse} can read the name back. A node of this product sends no other names. */
    boolean hasValidStream() {
        return stream.isEmpty()
                || stream.length() <= MAX_STREAM_CHARS
                        && !stream.startsWith(BY)
                        && stream.chars().allMatch(c -> c >= '!' && c <= '~');
    }

    /** As {@link #hasValidStream}, for the writer. */
    boolean hasValidWriter() {
        byte[] name = writer.getBytes(UTF_8);
        return name.length <= MAX_WRITER_BYTES && writer.equals(new String(name, UTF_8));
    }

    static Leaf parse(byte[] bytes) {
        Matcher line = LINE.matcher(new String(bytes, UTF_8));
        if (!line.matches()) {
            throw invalid();
        }
        String stream = line.group(4) == null ? "" : line.group(4);
        return new Leaf(number(line.group(1)), number(line.group(2)), line.group(3), stream, decoded(line.group(5)));
    }

    private static String decoded(String name) {
        try {
            return name == null ? "" : URLDecoder.decode(name, UTF_8);
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
    }

    /** As {@code parse(bytes).offset()}, in a fraction of the time. */
    static long offsetOf(byte[] bytes) {
        int digits = 0;
        while (digits < bytes.length && bytes[digits] != ' ') {
            digits++;
        }
        return number(new String(bytes, 0, digits, UTF_8));
    }

    private static long number(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw invalid();
        }
    }

    private static EvidenceException invalid() {
        return new EvidenceException("A signed leaf is not an entry of a replicated log");
    }
}
