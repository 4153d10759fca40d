package io.replicatedlog.client.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.util.Optional;

/**
 * An entry of the stream {@code failed:NAME}: the record of an entry that was set aside.
 *
 * @param copy the entry's message; empty if that is too large
 */
record FailedRecord(String stream, long offset, Optional<String> copy) {

    /** A longer message is not copied: as JSON it could exceed the limit of the log. */
    private static final int MAX_COPIED_CHARACTERS = 100_000;

    private static final int MAX_ERROR_CHARACTERS = 1_000;

    /** @param entry {@code null} if it is erased or lost */
    record Original(FeedEvent.Entry entry, boolean isLost) {
        static final Original NONE = new Original(null, false);
    }

    static FailedRecord of(FeedEvent.Entry entry, boolean mayCopyMessage) {
        return new FailedRecord(
                entry.stream(),
                entry.offset(),
                Optional.of(entry.message()).filter(text -> mayCopyMessage && text.length() <= MAX_COPIED_CHARACTERS));
    }

    /** @return empty if no consumer has written this entry */
    static Optional<FailedRecord> parse(FeedEvent.Entry record) {
        return record.data()
                .filter(JsonObject.class::isInstance)
                .map(JsonObject.class::cast)
                .filter(json -> NameOrPrefix.isName(json.getString("stream", "")))
                .filter(json -> json.get("offset") instanceof JsonNumber)
                .map(json -> new FailedRecord(
                        json.getString("stream"),
                        json.getJsonNumber("offset").longValue(),
                        Optional.ofNullable(json.getString("message", null))))
                .filter(found -> found.offset >= 0 && found.offset < record.offset());
    }

    /**
     * Reads the entry that this record names; blocks. A trimmed entry is made from the copy, with the record's time and without
     * a writer.
     */
    Original original(LogClient log, FeedEvent.Entry record) {
        try {
            FeedPage page =
                    Consumers.await(log.feed(stream).read(new Bookmark(record.logId(), offset), 1, Level.LINEARIZABLE));
            if (page.start() <= offset) {
                return page.entries().stream()
                        .filter(entry -> entry.offset() == offset)
                        .findFirst()
                        .map(entry -> new Original(entry, false))
                        .orElse(Original.NONE);
            }
        } catch (RefusedException e) {
            if (e.start().isEmpty()) {
                throw e;
            }
        }
        return copy.map(message -> new FeedEvent.Entry(
                        record.logId(), offset, record.epoch(), record.timestamp(), stream, message))
                .map(entry -> new Original(entry, false))
                .orElse(new Original(null, true));
    }

    /** Returns the start of an error, without unpaired surrogates. */
    static String shortened(String error) {
        return new String(
                error.substring(0, Math.min(error.length(), MAX_ERROR_CHARACTERS))
                        .getBytes(UTF_8),
                UTF_8);
    }

    String toJson(int attempts, String error) {
        JsonObjectBuilder json = ClientJson.newObject()
                .add("stream", stream)
                .add("offset", offset)
                .add("attempts", attempts)
                .add("error", shortened(error));
        copy.ifPresent(message -> json.add("message", message));
        return json.build().toString();
    }
}
