package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonGenerator;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Makes the entries of the events of one request, and counts the invalid events. Not thread-safe. */
final class Events implements JsonEvents.Sink {

    /** The limit of all entries of a request that repeat something: headers, or the resource of OTLP. */
    static final int MAX_WRITTEN_BYTES = 64 << 20;

    private final EventParts appends;
    private final boolean keepsInvalid;
    private final Optional<Map<String, String>> headers;
    private final LongConsumer heap;

    /** {@code null} until an entry differs from its event. */
    private EntryWriter writer;

    private long writtenBytes;
    private int count;
    private int keptAsText;
    private int shortened;
    private int rejected;
    private int replacedBytes;

    /** The numbers of invalid events, by their outcome, and of the bytes that were replaced in events. */
    record Invalid(int keptAsText, int shortened, int rejected, int replacedBytes) {}

    /**
     * @param keepsInvalid whether a broken or oversized event is stored, instead of refusing the request
     * @param headers stored beside each event; empty if an entry is the event alone
     * @param heap reserves bytes until the request is answered
     */
    Events(EventParts appends, boolean keepsInvalid, Optional<Map<String, String>> headers, LongConsumer heap) {
        this.appends = appends;
        this.keepsInvalid = keepsInvalid;
        this.headers = headers;
        this.heap = heap;
    }

    boolean keepsInvalid() {
        return keepsInvalid;
    }

    Invalid invalid() {
        return new Invalid(keptAsText, shortened, rejected, replacedBytes);
    }

    /** Adds an event that is valid JSON. */
    @Override
    public void add(byte[] text, int from, int until) {
        if (headers.isEmpty()) {
            store(text, from, until - from);
        } else {
            add(entry -> entry.copy(text, from, until));
        }
    }

    void addText(byte[] text, int from, int until) {
        if (headers.isEmpty()) {
            store(text, from, until - from);
        } else {
            add(entry -> entry.json().writeUTF8String(text, from, until - from));
        }
    }

    /** Counts an event that should be JSON, and is stored as text. */
    void countAsText() {
        keptAsText++;
    }

    /** Counts bytes that are not UTF-8, and are not stored. */
    void countReplaced(int bytes) {
        replacedBytes += bytes;
    }

    void add(EntryWriter.Value event) {
        long length = write(event);
        store(writer.start(), 0, length);
    }

    /** As {@link #add(EntryWriter.Value)}, but rejects an oversized event alone instead of refusing the request. */
    void offer(EntryWriter.Value event) {
        long length = write(event);
        if (keepsInvalid || appends.fits(writer.start(), 0, length)) {
            store(writer.start(), 0, length);
        } else {
            rejected++;
        }
    }

    private long write(EntryWriter.Value event) {
        try {
            writer = writer == null ? new EntryWriter(appends.maxMessageBytes() + 1, heap) : writer;
            long length = writer.write(headers.isEmpty() ? event : entry -> writeWithHeaders(event, entry));
            writtenBytes += length;
            if (writtenBytes > MAX_WRITTEN_BYTES) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE,
                        "The entries of this body, each with its headers or its resource, exceed " + MAX_WRITTEN_BYTES
                                + " bytes; send smaller batches");
            }
            return length;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeWithHeaders(EntryWriter.Value event, EntryWriter entry) throws IOException {
        JsonGenerator json = entry.json();
        json.writeStartObject();
        json.writeObjectFieldStart("headers");
        for (Map.Entry<String, String> header : headers.orElseThrow().entrySet()) {
            json.writeStringField(header.getKey(), header.getValue());
        }
        json.writeEndObject();
        json.writeFieldName("body");
        event.writeTo(entry);
        json.writeEndObject();
    }

    /** @param text has at least one byte more than a message of an entry that is longer */
    private void store(byte[] text, int from, long length) {
        count++;
        if (appends.offer(text, from, length)) {
            return;
        }
        byte[] mark = (" [shortened from " + length + " bytes]").getBytes(US_ASCII);
        if (!keepsInvalid || !appends.fits(mark, 0, mark.length)) {
            throw new BadRequestProblem(
                    ProblemType.TOO_LARGE,
                    "Event " + count + " has " + length + " bytes; the limit of a message is "
                            + appends.maxMessageBytes() + " (replicatedlog.max-message-bytes)");
        }
        int kept = appends.fittingBytes(text, from, mark.length);
        byte[] entry = Arrays.copyOfRange(text, from, from + kept + mark.length);
        System.arraycopy(mark, 0, entry, kept, mark.length);
        if (!appends.offer(entry, 0, entry.length)) {
            throw new IllegalStateException("A shortened event does not fit");
        }
        shortened++;
    }
}
