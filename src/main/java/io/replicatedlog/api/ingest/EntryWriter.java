package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.LongConsumer;

/** Writes the JSON of one entry after another. Of an entry that is too large, it keeps only the start. Not thread-safe. */
final class EntryWriter {

    private static final JsonFactory GENERATORS = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build()
            .setRootValueSeparator(null);

    private final int keptBytes;
    private final LongConsumer heap;
    private final JsonGenerator json;
    private byte[] start = {};
    private long length;

    /** Writes one JSON value. */
    interface Value {
        void writeTo(EntryWriter entry) throws IOException;
    }

    /** @param heap reserves bytes until the request is answered */
    EntryWriter(int keptBytes, LongConsumer heap) throws IOException {
        this.keptBytes = keptBytes;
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
     * @return the length of the whole entry
     */
    long write(Value entry) throws IOException {
        length = 0;
        entry.writeTo(this);
        json.flush();
        return length;
    }

    /** The kept bytes of the entry, followed by unused ones. */
    byte[] start() {
        return start;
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
        int kept = (int) Math.min(count, keptBytes - length);
        if (kept > 0) {
            if (length + kept > start.length) {
                int larger = (int) Math.min(2 * (length + kept), keptBytes);
                heap.accept(larger - start.length);
                start = Arrays.copyOf(start, larger);
            }
            System.arraycopy(bytes, from, start, (int) length, kept);
        }
        length += count;
    }
}
