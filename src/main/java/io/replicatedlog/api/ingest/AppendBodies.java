package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.runtime.NodeConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Collects events in the JSON bodies of as few appends as the limits allow. The same events give the same bodies on every
 * node, so a repeated request has the same parts. Not thread-safe.
 */
final class AppendBodies {

    /** The size at which the next append starts. */
    private static final int ENOUGH_BYTES = 4 << 20;

    private static final byte[] START = "{\"messages\":[".getBytes(US_ASCII);
    private static final int ESCAPE_BYTES = 6;

    /** Two quotes and a comma. */
    private static final int PUNCTUATION_BYTES = 3;

    private final NodeConfig.Bounds bounds;
    private final byte[] end;

    /** The most bytes of a body before its end. */
    private final int most;

    private final LongConsumer heap;
    private final List<byte[]> bodies = new ArrayList<>();
    private byte[] buffer = START.clone();
    private int length = START.length;
    private int messages;

    /**
     * @param members the JSON of the stream and the options, each after a comma
     * @param heap reserves bytes until the request is answered
     */
    AppendBodies(NodeConfig.Bounds bounds, String members, LongConsumer heap) {
        this.bounds = bounds;
        this.end = ("]" + members + "}").getBytes(UTF_8);
        this.most = bounds.maxRequestBytes() - end.length;
        this.heap = heap;
    }

    int maxMessageBytes() {
        return bounds.maxMessageBytes();
    }

    /** Returns whether an append can have this message. Reads no byte of one that is too long. */
    boolean fits(byte[] text, int from, long bytes) {
        return START.length + size(text, from, bytes) <= most;
    }

    /**
     * The number of bytes of the longest start of a message that fits, and ends between two characters.
     *
     * @param text a message that does not fit
     * @param moreBytes follow the start, and need no escapes
     */
    int fittingBytes(byte[] text, int from, int moreBytes) {
        long room = most - START.length - PUNCTUATION_BYTES - moreBytes - quotedSize(text[from]);
        int at = from;
        while (room >= 0 && at - from < bounds.maxMessageBytes() - moreBytes) {
            room -= quotedSize(text[++at]);
        }
        while ((text[at] & 0xC0) == 0x80) {
            at--;
        }
        return at - from;
    }

    /** Adds a message if it {@link #fits}, and returns whether it did. */
    boolean offer(byte[] text, int from, long bytes) {
        long size = size(text, from, bytes);
        if (START.length + size > most) {
            return false;
        }
        if (messages == bounds.maxBatchEntries() || length + size > Math.min(most, ENOUGH_BYTES)) {
            finishBody();
        }
        if (length + size > buffer.length) {
            int larger = (int) Math.max(length + size, Math.min(2L * buffer.length, ENOUGH_BYTES));
            heap.accept(larger - buffer.length);
            buffer = Arrays.copyOf(buffer, larger);
        }
        if (messages++ > 0) {
            buffer[length++] = ',';
        }
        quote(text, from, from + (int) bytes);
        return true;
    }

    /** The bytes that a message adds to a body. */
    private long size(byte[] text, int from, long bytes) {
        if (bytes > bounds.maxMessageBytes()) {
            return most;
        }
        long size = PUNCTUATION_BYTES;
        for (int i = from; i < from + (int) bytes; i++) {
            size += quotedSize(text[i]);
        }
        return size;
    }

    private static int quotedSize(byte next) {
        if (next == '"' || next == '\\') {
            return 2;
        }
        return next >= 0 && next < ' ' ? ESCAPE_BYTES : 1;
    }

    private void quote(byte[] text, int from, int until) {
        byte[] into = buffer;
        int at = length;
        into[at++] = '"';
        for (int i = from; i < until; i++) {
            byte next = text[i];
            if (next >= 0 && next < ' ') {
                System.arraycopy(
                        ("\\u00" + HexFormat.of().toHexDigits(next)).getBytes(US_ASCII), 0, into, at, ESCAPE_BYTES);
                at += ESCAPE_BYTES;
                continue;
            }
            if (next == '"' || next == '\\') {
                into[at++] = '\\';
            }
            into[at++] = next;
        }
        into[at] = '"';
        length = at + 1;
    }

    private void finishBody() {
        if (messages > 0) {
            heap.accept(length + end.length);
            byte[] body = Arrays.copyOf(buffer, length + end.length);
            System.arraycopy(end, 0, body, length, end.length);
            bodies.add(body);
            length = START.length;
            messages = 0;
        }
    }

    /** Ends the last body, and returns all of them. */
    List<byte[]> finish() {
        finishBody();
        return bodies;
    }
}
