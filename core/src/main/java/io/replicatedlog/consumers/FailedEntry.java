package io.replicatedlog.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Entry;
import io.replicatedlog.syntax.StreamName;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import java.util.Optional;

/**
 * A record in {@code failed:NAME}.
 *
 * @param record the offset of the record
 * @param timestamp of the record
 * @param stream of the entry; empty if the record names no entry
 * @param offset of the entry; -1 if the record names none
 * @param copy of the entry's message
 */
public record FailedEntry(
        long record, long timestamp, String stream, long offset, long attempts, String error, Optional<String> copy) {

    /** The limit of an error. */
    public static final int MAX_ERROR_CHARACTERS = 1_000;

    private static final int MAX_COPIED_CHARACTERS = 100_000;

    static FailedEntry of(Entry record) {
        JsonObject json = ConsumerJson.object(record.message()).orElse(JsonValue.EMPTY_JSON_OBJECT);
        String stream = json.getString("stream", "");
        long offset = ConsumerJson.number(json.get("offset"));
        boolean isNamed = StreamName.isValid(stream) && offset >= 0 && offset < record.offset();
        String error = json.getString("error", "");
        return new FailedEntry(
                record.offset(),
                record.timestamp(),
                isNamed ? stream : "",
                isNamed ? offset : -1,
                Math.max(0, ConsumerJson.number(json.get("attempts"))),
                shortened(error),
                Optional.ofNullable(json.getString("message", null)));
    }

    /** The start of an error, without unpaired surrogates. */
    static String shortened(String error) {
        return new String(
                error.substring(0, Math.min(error.length(), MAX_ERROR_CHARACTERS))
                        .getBytes(UTF_8),
                UTF_8);
    }

    FailedEntry withoutCopy() {
        return new FailedEntry(record, timestamp, stream, offset, attempts, error, Optional.empty());
    }

    /** The message of a new record. It has the copy only if the log would accept that from a client. */
    String message(int maxBytes) {
        JsonObjectBuilder members = ConsumerJson.copyOf(JsonValue.EMPTY_JSON_OBJECT)
                .add("stream", stream) // the stream and the offset come first, because erasures find the record by them
                .add("offset", offset)
                .add("attempts", attempts)
                .add("error", shortened(error));
        JsonObject bare = members.build();
        return copy.filter(text -> text.length() <= MAX_COPIED_CHARACTERS)
                .map(text ->
                        ConsumerJson.copyOf(bare).add("message", text).build().toString())
                .filter(whole -> whole.getBytes(UTF_8).length <= maxBytes)
                .orElseGet(bare::toString);
    }
}
