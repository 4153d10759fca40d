package io.replicatedlog.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry.Kind;
import io.replicatedlog.syntax.Erasure;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The line that is sealed for an entry. It has no epoch, key or id of the log, so a restored entry has the same leaf.
 *
 * @param timestamp in milliseconds since 1970
 * @param messageHash the SHA-256 of the message's UTF-8 bytes, in lower-case hex; zeros for an erased entry
 * @param stream empty for none
 * @param writer empty for none
 * @param erases empty unless the entry is an erasure; then {@code STREAMS<BEFORE}, {@code #OFFSET} or {@code nothing}
 */
public record Leaf(long offset, long timestamp, String messageHash, String stream, String writer, String erases) {

    public static final int MAX_WRITER_BYTES = 256;

    /** More than two numbers, a hash, a stream, an encoded writer and a selection need. */
    static final int MAX_BYTES = 1_536;

    private static final int MAX_STREAM_CHARS = 200;
    private static final String BY = "by=";
    private static final String ERASES = "erases=";
    private static final byte[] ERASES_BYTES = ERASES.getBytes(UTF_8);

    /** No message is known to have this hash, so any message in the place of the entry is a difference. */
    private static final String NO_MESSAGE = "0".repeat(64);

    private static final Pattern SELECTION = Pattern.compile("(.+)<([0-9]{1,18})|#([0-9]{1,18})");
    private static final Pattern LINE = Pattern.compile(
            "([0-9]{1,19}) (-?[0-9]{1,19}) ([0-9a-f]{64})(?: (?!by=)([!-~]+))?(?: by=([-._~%0-9A-Za-z]+))?"
                    + "(?: erases=([!-~]+))?\n");

    /** Returns the leaf of an entry without a writer. */
    public static Leaf of(long offset, long timestamp, String stream, String message) {
        return new Leaf(offset, timestamp, hash(message.getBytes(UTF_8)), stream, "", "");
    }

    /** Returns the leaf of any entry. An entry that has a message or a writer is not erased, whatever its kind says. */
    public static Leaf of(long offset, long timestamp, String stream, String message, String writer, Kind kind) {
        if (kind == Kind.ERASED && message.isEmpty() && writer.isEmpty()) {
            return new Leaf(offset, timestamp, NO_MESSAGE, stream, "", "");
        }
        String erases = kind == Kind.ERASURE ? selectionOf(offset, message) : "";
        return new Leaf(offset, timestamp, hash(message.getBytes(UTF_8)), stream, writer, erases);
    }

    private static String selectionOf(long offset, String message) {
        return Erasure.parse(offset, message)
                .filter(erasure -> erasure.isOfOneEntry() || Erasure.isSelection(erasure.streams()))
                .map(erasure -> erasure.isOfOneEntry()
                        ? "#" + (erasure.before() - 1)
                        : erasure.streams() + "<" + erasure.before())
                .orElse("nothing");
    }

    /** Returns whether the entry had lost its message when this leaf was made. */
    public boolean isErased() {
        return messageHash.equals(NO_MESSAGE);
    }

    public boolean isErasure() {
        return !erases.isEmpty();
    }

    /** Empty unless the entry is an erasure that selects entries. */
    public Optional<Erasure> selection() {
        Matcher parts = SELECTION.matcher(erases);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                parts.group(1) == null
                        ? Erasure.ofEntry(Long.parseLong(parts.group(3)))
                        : new Erasure(parts.group(1), Long.parseLong(parts.group(2))));
    }

    /** Returns whether this is the leaf of a sealed entry after its erasure. An erasure cannot be erased. */
    boolean isRemainderOf(Leaf sealed) {
        return isErased() && !sealed.isErasure() && hasTimeAndStreamOf(sealed);
    }

    boolean hasTimeAndStreamOf(Leaf other) {
        return timestamp == other.timestamp && stream.equals(other.stream);
    }

    /** The leaf that release 0.3.0 sealed for the same message, with neither writers nor erasures. */
    Leaf plain() {
        return new Leaf(offset, timestamp, messageHash, stream, "", "");
    }

    /** @param name empty for none */
    public Leaf by(String name) {
        return new Leaf(offset, timestamp, messageHash, stream, name, erases);
    }

    static String hash(byte[] message) {
        return HexFormat.of().formatHex(Merkle.sha256(message));
    }

    byte[] bytes() {
        return (offset + " " + timestamp + " " + messageHash + (stream.isEmpty() ? "" : " ") + stream
                        + (writer.isEmpty() ? "" : " " + BY + encoded(writer))
                        + (isErasure() ? " " + ERASES + erases : "") + "\n")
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
        // The selection of an erasure without a stream would be read as a name.
        return stream.isEmpty() && !isErasure()
                || !stream.isEmpty()
                        && stream.length() <= MAX_STREAM_CHARS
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
        return new Leaf(
                number(line.group(1)),
                number(line.group(2)),
                line.group(3),
                stream,
                decoded(line.group(5)),
                line.group(6) == null ? "" : line.group(6));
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

    /** As {@code parse(bytes).isErasure()}, in a fraction of the time for other leaves. */
    static boolean isErasure(byte[] bytes) {
        int word = bytes.length;
        while (word > 0 && bytes[word - 1] != ' ') {
            word--;
        }
        int end = Math.min(bytes.length, word + ERASES_BYTES.length);
        return Arrays.equals(bytes, word, end, ERASES_BYTES, 0, ERASES_BYTES.length)
                && parse(bytes).isErasure();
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
