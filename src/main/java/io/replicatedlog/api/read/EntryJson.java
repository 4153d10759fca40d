package io.replicatedlog.api.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry;
import io.replicatedlog.reading.LogPages;
import jakarta.json.Json;
import jakarta.json.stream.JsonGenerator;
import jakarta.json.stream.JsonGeneratorFactory;
import java.io.OutputStream;
import java.io.StringWriter;
import java.util.Map;

/** Writes entries as JSON, without binding. Stateless. */
public final class EntryJson {

    static final JsonGeneratorFactory GENERATORS = Json.createGeneratorFactory(Map.of());

    private EntryJson() {}

    /** Writes an entry as one object. */
    static void write(JsonGenerator json, Entry entry) {
        json.writeStartObject()
                .write("offset", entry.offset())
                .write("epoch", entry.epoch())
                .write("timestamp", entry.timestamp())
                .write("message", entry.message());
        if (!entry.stream().isEmpty()) {
            json.write("stream", entry.stream());
        }
        json.writeEnd();
    }

    /** Writes entries as NDJSON. */
    static LogPages.Reader lines(OutputStream out) {
        return entry -> out.write((of(entry) + '\n').getBytes(UTF_8));
    }

    /** An entry as one object on one line. */
    public static String of(Entry entry) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = GENERATORS.createGenerator(text)) {
            write(json, entry);
        }
        return text.toString();
    }
}
