package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The line that is sealed for an entry. It has no epoch, key or id of the log, so a restored entry has the same leaf.
 *
 * @param timestamp in milliseconds since 1970
 * @param messageHash the SHA-256 of the message's UTF-8 bytes, in lower-case hex
 * @param stream empty for none
 */
public record Leaf(long offset, long timestamp, String messageHash, String stream) {

    /** More than two numbers, a hash and a name need. */
    static final int MAX_BYTES = 512;

    private static final int MAX_STREAM_CHARS = 200;
    private static final Pattern LINE = Pattern.compile("([0-9]{1,19}) (-?[0-9]{1,19}) ([0-9a-f]{64})(?: ([!-~]+))?\n");

    public static Leaf of(long offset, long timestamp, String stream, String message) {
        return new Leaf(offset, timestamp, hash(message.getBytes(UTF_8)), stream);
    }

    static String hash(byte[] message) {
        return HexFormat.of().formatHex(Merkle.sha256(message));
    }

    byte[] bytes() {
        return (offset + " " + timestamp + " " + messageHash + (stream.isEmpty() ? "" : " ") + stream + "\n")
                .getBytes(UTF_8);
    }

    /** Returns whether {@link #parse} can read the name back. A node of this product sends no other names. */
    boolean hasValidStream() {
        return stream.isEmpty()
                || stream.length() <= MAX_STREAM_CHARS && stream.chars().allMatch(c -> c >= '!' && c <= '~');
    }

    static Leaf parse(byte[] bytes) {
        Matcher line = LINE.matcher(new String(bytes, UTF_8));
        if (!line.matches()) {
            throw invalid();
        }
        String stream = line.group(4) == null ? "" : line.group(4);
        return new Leaf(number(line.group(1)), number(line.group(2)), line.group(3), stream);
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
