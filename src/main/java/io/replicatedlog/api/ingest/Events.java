package io.replicatedlog.api.ingest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Makes the entries of the events of one request, and counts the invalid events. Not thread-safe. */
final class Events implements JsonEvents.Sink {

    /** The limit of all entries of a request that repeat something: headers, or the resource of OTLP. */
    static final int MAX_WRITTEN_BYTES = 64 << 20;

    private final EventParts appends;
    private final Pieces pieces;
    private final boolean keepsInvalid;
    private final Optional<Map<String, String>> headers;
    private final LongConsumer heap;

    /** {@code null} until an entry differs from its event. */
    private EntryWriter writer;

    private long writtenBytes;
    private int count;
    private int lastBytes;
    private int keptAsText;
    private int inPieces;
    private int rejected;
    private int replacedBytes;

    /** The numbers of invalid events, by their outcome, and of the bytes that were replaced in events. */
    record Invalid(int keptAsText, int inPieces, int rejected, int replacedBytes) {}

    /**
     * @param keepsInvalid whether a broken or oversized event is stored, instead of refusing the request
     * @param headers stored beside each event; empty if an entry is the event alone
     * @param heap reserves bytes until the request is answered
     */
    Events(EventParts appends, boolean keepsInvalid, Optional<Map<String, String>> headers, LongConsumer heap) {
        this.appends = appends;
        this.pieces = new Pieces(appends);
        this.keepsInvalid = keepsInvalid;
        this.headers = headers;
        this.heap = heap;
    }

    boolean keepsInvalid() {
        return keepsInvalid;
    }

    Invalid invalid() {
        return new Invalid(keptAsText, inPieces, rejected, replacedBytes);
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
        int length = write(event);
        store(writer.buffer(), 0, length);
    }

    /** As {@link #add(EntryWriter.Value)}, but rejects an oversized event alone instead of refusing the request. */
    void offer(EntryWriter.Value event) {
        int length = write(event);
        if (keepsInvalid || appends.fits(writer.buffer(), 0, length)) {
            store(writer.buffer(), 0, length);
        } else {
            count(length);
            rejected++;
        }
    }

    /**
     * Returns the appends of all events.
     *
     * @throws BadRequestProblem if the only event is oversized: a rejection then costs no other event, and tells the sender
     */
    List<EventParts.Part> finish() {
        if (count == 1 && inPieces + rejected > 0) {
            throw tooLarge();
        }
        return appends.finish();
    }

    private int write(EntryWriter.Value event) {
        try {
            writer = writer == null ? new EntryWriter(this::countWritten, heap) : writer;
            return writer.write(headers.isEmpty() ? event : entry -> writeWithHeaders(event, entry));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void countWritten(long bytes) {
        writtenBytes += bytes;
        if (writtenBytes > MAX_WRITTEN_BYTES) {
            throw new BadRequestProblem(
                    ProblemType.TOO_LARGE,
                    "The entries of this body, each with its headers or its resource, exceed " + MAX_WRITTEN_BYTES
                            + " bytes; send smaller batches");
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

    private void store(byte[] text, int from, int length) {
        count(length);
        if (appends.offer(text, from, length)) {
            return;
        }
        if (!keepsInvalid || !pieces.arePossible()) {
            throw tooLarge();
        }
        pieces.add(text, from, from + length);
        inPieces++;
    }

    private void count(int bytes) {
        count++;
        lastBytes = bytes;
    }

    private BadRequestProblem tooLarge() {
        return new BadRequestProblem(
                ProblemType.TOO_LARGE,
                "Event " + count + " has " + lastBytes + " bytes; the limit of a message is "
                        + appends.maxMessageBytes() + " (replicatedlog.max-message-bytes)");
    }
}
