package io.replicatedlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.Erasure;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * A message with its position in the log.
 *
 * @param offset the position in the log, from 0
 * @param epoch of the primary that appended the entry, from 0
 * @param timestamp when the primary accepted the entry, in milliseconds since 1970-01-01T00:00Z
 * @param group the position among the entries of one append, encoded as in {@link RecordFormat}; 0 for an append of
 *     one message
 * @param key the client's idempotency key, or {@code ""} for none
 * @param stream the name of the stream that the entry belongs to, or {@code ""} for none
 * @param previous the previous entry of that stream, as in {@link RecordFormat#label(String, String, long)}
 * @param message the client's text
 * @param writer the name in the client's token, or {@code ""} if it was not recorded
 */
public record Entry(
        long offset,
        long epoch,
        long timestamp,
        int group,
        String key,
        String stream,
        long previous,
        String message,
        Kind kind,
        String writer) {

    private static final String FINGERPRINT = "\u001e";
    private static final int FINGERPRINT_BYTES = 9;

    /** The meaning of a record's flags. */
    public enum Kind {
        MESSAGE,

        /** The message selects entries to erase. */
        ERASURE,

        /** The entry has lost its message, its key and its writer. */
        ERASED,

        /** The message changes the rules of the log. */
        RULES;

        /** Returns whether no erasure takes such an entry, and {@link Log#erasures} lists it. */
        public boolean isListed() {
            return this == ERASURE || this == RULES;
        }
    }

    /** Creates a message without a writer. */
    public Entry(
            long offset,
            long epoch,
            long timestamp,
            int group,
            String key,
            String stream,
            long previous,
            String message) {
        this(offset, epoch, timestamp, group, key, stream, previous, message, Kind.MESSAGE, "");
    }

    /** Creates an entry without a stream. */
    public Entry(long offset, long epoch, long timestamp, int group, String key, String message) {
        this(offset, epoch, timestamp, group, key, "", RecordFormat.UNKNOWN_PREVIOUS, message);
    }

    /** Creates the only entry of an append, without a stream. */
    public Entry(long offset, long epoch, long timestamp, String key, String message) {
        this(offset, epoch, timestamp, 0, key, message);
    }

    /** Returns whether the next entry belongs to the same append. */
    public boolean isContinued() {
        return RecordFormat.isContinued(group);
    }

    /** This entry without its message and its writer. Only a fingerprint of its key remains. */
    public Entry erased() {
        return new Entry(offset, epoch, timestamp, group, fingerprint(key), stream, previous, "", Kind.ERASED, "");
    }

    /** The key of an erased entry, by which a repeated append is still recognized. No client's key has its first character. */
    public static String fingerprint(String key) {
        return key.isEmpty() || isFingerprint(key)
                ? key
                : FINGERPRINT + Base64.getEncoder().encodeToString(digest(key));
    }

    /** A hash that a key shares with its fingerprint. */
    public static long keyHash(String key) {
        return ByteBuffer.wrap(
                        isFingerprint(key)
                                ? Base64.getDecoder().decode(key.substring(FINGERPRINT.length()))
                                : digest(key))
                .getLong();
    }

    private static byte[] digest(String key) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)), FINGERPRINT_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java platform has SHA-256", e);
        }
    }

    public static boolean isFingerprint(String key) {
        return key.startsWith(FINGERPRINT);
    }

    /** What this entry erases; empty for an entry of another kind. */
    public Optional<Erasure> asErasure() {
        return kind == Kind.ERASURE ? Erasure.parse(offset, message) : Optional.empty();
    }
}
