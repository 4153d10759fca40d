package io.replicatedlog.api.ingest;

import io.replicatedlog.settings.NodeConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Divides events into as few appends as the limits allow. A secondary forwards each part as JSON, so sizes are those of that
 * JSON. The same events give the same parts on every node, so a repeated request repeats its appends. Not thread-safe.
 */
final class EventParts {

    static final int ESCAPE_BYTES = 6;

    /** The size at which the next part starts. */
    private static final int ENOUGH_BYTES = 4 << 20;

    private static final int START_BYTES = "{\"messages\":[".length();

    /** Two quotes and a comma. */
    private static final int PUNCTUATION_BYTES = 3;

    private final NodeConfig.Bounds bounds;

    /** The most bytes of JSON up to the last message of a part. */
    private final int most;

    private final LongConsumer heap;
    private final List<Part> parts = new ArrayList<>();

    /** The messages of the present part, each after its length. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    private long jsonBytes = START_BYTES;
    private int messages;

    /** The messages of one append. They share one array, because an array for each would multiply the heap of short events. */
    record Part(byte[] packed) {

        List<byte[]> messages() {
            List<byte[]> all = new ArrayList<>();
            ByteBuffer rest = ByteBuffer.wrap(packed);
            while (rest.hasRemaining()) {
                byte[] message = new byte[rest.getInt()];
                rest.get(message);
                all.add(message);
            }
            return all;
        }
    }

    /**
     * @param frameBytes the size of an append's JSON without its messages
     * @param heap reserves bytes until the request is answered
     */
    EventParts(NodeConfig.Bounds bounds, int frameBytes, LongConsumer heap) {
        this.bounds = bounds;
        this.most = bounds.maxRequestBytes() - (frameBytes - START_BYTES);
        this.heap = heap;
    }

    int maxMessageBytes() {
        return bounds.maxMessageBytes();
    }

    /** The limit of a message once it is escaped for the JSON of an append. */
    int maxQuotedBytes() {
        return most - START_BYTES - PUNCTUATION_BYTES;
    }

    /** Returns whether an append can have this message. Reads no byte of one that is too long. */
    boolean fits(byte[] text, int from, int bytes) {
        return START_BYTES + size(text, from, bytes) <= most;
    }

    /** Adds a message if it {@link #fits}, and returns whether it did. */
    boolean offer(byte[] text, int from, int bytes) {
        long size = size(text, from, bytes);
        if (START_BYTES + size > most) {
            return false;
        }
        if (messages == bounds.maxBatchEntries() || jsonBytes + size > Math.min(most, ENOUGH_BYTES)) {
            finishPart();
        }
        int needed = buffer.position() + Integer.BYTES + bytes;
        if (needed > buffer.capacity()) {
            int larger = (int) Math.max(needed, Math.min(2L * buffer.capacity(), ENOUGH_BYTES));
            heap.accept(larger - buffer.capacity());
            buffer = ByteBuffer.allocate(larger).put(buffer.flip());
        }
        buffer.putInt(bytes).put(text, from, bytes);
        jsonBytes += messages++ == 0 ? size - 1 : size; // no comma precedes the first message
        return true;
    }

    /** The bytes that a message adds to the JSON, at most. */
    private long size(byte[] text, int from, int bytes) {
        if (bytes > bounds.maxMessageBytes()) {
            return most;
        }
        long size = PUNCTUATION_BYTES;
        for (int i = from; i < from + bytes; i++) {
            size += quotedSize(text[i]);
        }
        return size;
    }

    /** The most bytes that one byte of a text takes in a JSON string. */
    static int quotedSize(byte next) {
        if (next == '"' || next == '\\') {
            return 2;
        }
        return next >= 0 && next < ' ' ? ESCAPE_BYTES : 1;
    }

    private void finishPart() {
        if (messages > 0) {
            heap.accept(buffer.position());
            parts.add(new Part(Arrays.copyOf(buffer.array(), buffer.position())));
            buffer.clear();
            jsonBytes = START_BYTES;
            messages = 0;
        }
    }

    /** Ends the last part, and returns all of them. */
    List<Part> finish() {
        finishPart();
        return parts;
    }
}
