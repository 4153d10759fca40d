package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.StreamName;
import jakarta.json.Json;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.JsonValue;
import java.io.StringReader;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The newest entry of a stream {@code consumer:NAME}, in the format of {@code docs/positions.md}.
 *
 * @param json empty unless the position is valid
 * @param invalid one word for what is wrong; empty for a valid position
 */
record ConsumerPosition(long offset, JsonObject json, String invalid) {

    private static final int MAX_CHARACTERS = 2_000;
    private static final int MAX_OWNER_CHARACTERS = 100;

    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());
    private static final JsonBuilderFactory BUILDERS = Json.createBuilderFactory(Map.of());

    static ConsumerPosition invalid(long offset, String reason) {
        return new ConsumerPosition(offset, JsonValue.EMPTY_JSON_OBJECT, reason);
    }

    static ConsumerPosition of(Entry entry) {
        if (entry.message().length() > MAX_CHARACTERS) {
            return invalid(entry.offset(), "too-long");
        }
        ConsumerPosition position;
        try (JsonReader reader = READERS.createReader(new StringReader(entry.message()))) {
            position = new ConsumerPosition(entry.offset(), reader.readObject(), "");
        } catch (RuntimeException e) { // the parser has several kinds
            return invalid(entry.offset(), "not-an-object");
        }
        String reason = position.isDeleted() ? "" : position.wrongMember();
        return reason.isEmpty() ? position : invalid(entry.offset(), reason);
    }

    private String wrongMember() {
        if (json.containsKey("hold")) {
            return "hold";
        }
        if (!StreamName.isPattern(streams())) {
            return "streams";
        }
        return Stream.of("next", "failed", "retried", "retryUntil", "lostBelow")
                .filter(name ->
                        number(name) < 0 || number(name) > offset || "next".equals(name) && !json.containsKey(name))
                .findFirst()
                .orElse("");
    }

    /** @return 0 if the member is missing, and -1 unless it is a whole number from 0 */
    long number(String name) {
        String digits = json.containsKey(name) ? json.get(name).toString() : "0";
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
    }

    boolean isDeleted() {
        return JsonValue.TRUE.equals(json.get("deleted"));
    }

    String streams() {
        return json.getString("streams", "");
    }

    /** Returns the owner as the value of a label. */
    String owner() {
        String owner = json.getString("owner", "")
                .replaceFirst("/[0-9a-f]{12}$", "") // random, so each restart would make a new series
                .replaceAll("[^A-Za-z0-9_./:-]", "_");
        return owner.substring(0, Math.min(owner.length(), MAX_OWNER_CHARACTERS));
    }

    /** Returns the message of a copy with another number. Its serial number says that no instance has written it. */
    String copy(String member, long number) {
        return BUILDERS.createObjectBuilder(json)
                .add(member, number)
                .add("serial", 0)
                .build()
                .toString();
    }
}
