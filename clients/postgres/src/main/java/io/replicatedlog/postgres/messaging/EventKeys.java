package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Makes event ids and the keys of the inbox. All are UUIDs of version 8. Where possible, their first 48 bits are a time, so that a large
 * index grows at one end. Stored keys and ids depend on these functions, so their results must never change.
 */
final class EventKeys {

    private static final Pattern TIME_ORDERED =
            Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[78][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");

    private EventKeys() {}

    static UUID fresh(long timeMs) {
        return withPrefix(timeMs, UUID.randomUUID());
    }

    /** An id counts within its stream, because it may be a sequence number, or belong to an event that goes to two streams. */
    static UUID ofId(String stream, String id) {

        UUID hash = hash("id " + stream + " " + id);
        return withPrefix(prefixOf(TIME_ORDERED.matcher(id).matches() ? UUID.fromString(id) : hash), hash);
    }

    /** Returns whether an id has the form of those that the outbox makes. */
    static boolean isOfOutbox(String id) {
        return TIME_ORDERED.matcher(id).matches() && UUID.fromString(id).version() == 8;
    }

    static UUID ofEntry(long offset, long timestamp) {
        return withPrefix(timestamp, hash("entry " + offset));
    }

    /** The key of a row that leads from a dropped duplicate to the entry that was handled instead. */
    static UUID ofDuplicate(EntryMark entry) {
        return withPrefix(entry.timestamp(), hash("duplicate " + entry.offset()));
    }

    /** @param ordinal counts the events of this type that one call of the handler writes to this stream */
    static UUID derived(String consumer, UUID cause, String stream, String type, int ordinal) {
        return withPrefix(
                prefixOf(cause), hash("derived " + consumer + " " + cause + " " + ordinal + " " + stream + " " + type));
    }

    private static long prefixOf(UUID key) {
        return key.getMostSignificantBits() >>> 16;
    }

    private static UUID withPrefix(long prefix, UUID bits) {
        return new UUID(
                prefix << 16 | 0x8000 | bits.getMostSignificantBits() & 0xFFF,
                bits.getLeastSignificantBits() << 2 >>> 2 | Long.MIN_VALUE);
    }

    private static UUID hash(String text) {
        try {
            ByteBuffer digest =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
            return new UUID(digest.getLong(), digest.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
