package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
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
final class AppendBodies implements JsonEvents.Sink {

    /** The size at which the next append starts. */
    private static final int ENOUGH_BYTES = 4 << 20;

    private static final byte[] START = "{\"messages\":[".getBytes(US_ASCII);
    private static final int ESCAPE_BYTES = 6;

    private final NodeConfig.Bounds bounds;
    private final byte[] end;
    private final LongConsumer heap;
    private final List<byte[]> bodies = new ArrayList<>();
    private byte[] buffer = START.clone();
    private int length = START.length;
    private int messages;
    private int events;

    /**
     * @param members the JSON of the stream and the options, each after a comma
     * @param heap reserves bytes until the request is answered
     */
    AppendBodies(NodeConfig.Bounds bounds, String members, LongConsumer heap) {
        this.bounds = bounds;
        this.end = ("]" + members + "}").getBytes(UTF_8);
        this.heap = heap;
    }

    @Override
    public void add(byte[] text, int from, int until) {
        events++;
        int most = bounds.maxRequestBytes() - end.length;
        long size = until - from > bounds.maxMessageBytes() ? most : quotedSize(text, from, until) + 1;
        if (START.length + size > most) {
            throw new BadRequestProblem(
                    ProblemType.TOO_LARGE,
                    "Event " + events + " has " + (until - from) + " bytes; the limit of a message is "
                            + bounds.maxMessageBytes() + " (replicatedlog.max-message-bytes)");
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
        quote(text, from, until);
    }

    private static long quotedSize(byte[] text, int from, int until) {
        long size = 2L + until - from;
        for (int i = from; i < until; i++) {
            if (text[i] == '"' || text[i] == '\\') {
                size++;
            } else if (text[i] >= 0 && text[i] < ' ') {
                size += ESCAPE_BYTES - 1;
            }
        }
        return size;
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
