package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.LongConsumer;

/** Writes the JSON of one entry after another. Not thread-safe. */
final class EntryWriter {

    private static final JsonFactory GENERATORS = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build()
            .setRootValueSeparator(null);

    private final LongConsumer written;
    private final LongConsumer heap;
    private final JsonGenerator json;
    private byte[] buffer = {};
    private int length;

    /** Writes one JSON value. */
    interface Value {
        void writeTo(EntryWriter entry) throws IOException;
    }

    /**
     * @param written is told of all bytes before they are kept, and throws if they are too many
     * @param heap reserves bytes until the request is answered
     */
    EntryWriter(LongConsumer written, LongConsumer heap) throws IOException {
        this.written = written;
        this.heap = heap;
        this.json = GENERATORS.createGenerator(new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) {
                append(bytes, from, count);
            }
        });
    }

    /**
     * Replaces the previous entry.
     *
     * @return the length of the entry
     */
    int write(Value entry) throws IOException {
        length = 0;
        entry.writeTo(this);
        json.flush();
        return length;
    }

    /** The bytes of the entry, followed by unused ones. */
    byte[] buffer() {
        return buffer;
    }

    JsonGenerator json() {
        return json;
    }

    /** Writes a valid JSON value with the sender's characters. */
    void copy(byte[] text, int from, int until) throws IOException {
        json.writeRawValue("");
        json.flush();
        append(text, from, until - from);
    }

    private void append(byte[] bytes, int from, int count) {
        written.accept(count);
        int needed = length + count;
        if (needed > buffer.length) {
            int larger = Math.max(needed, buffer.length + buffer.length / 2);
            heap.accept(larger - buffer.length);
            buffer = Arrays.copyOf(buffer, larger);
        }
        System.arraycopy(bytes, from, buffer, length, count);
        length = needed;
    }
}
