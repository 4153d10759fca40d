package io.replicatedlog.postgres.outbox;

import io.replicatedlog.client.FeedEvent;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The last entry of an append of the relay, in the stream {@code outbox:NAME}. It lists the rows whose messages stand directly
 * before it, and the rows that ask for an erasure:
 *
 * <pre>{"outbox":"…","log":"…","rows":["17:5f0c2a9be431","18:77d1e0c4a6b2:erase:order-17"]}</pre>
 *
 * <p>If rows come from the typed outbox, the field {@code events} lists each row's {@link Key#event}, with commas between them.
 *
 * @param outboxId tells the receipts of another database that uses the same name
 * @param logId of the log that the receipt was appended to; a restored log inherits it
 * @param isPinned whether the outbox is pinned, so that no other table may use its name
 */
record Receipt(String outboxId, String logId, boolean isPinned, List<Key> rows) {

    private static final Pattern ROW = Pattern.compile("([0-9]{1,18}):([0-9a-f]{1,32})(?::erase:([\\w.~:-]{1,200}))?");

    private static final String ID_FIELD = "\"eventId\":\"";

    /** The typed outbox makes UUIDs of version 8. Other ids may be personal data, which no receipt may keep. */
    private static final Pattern GENERATED_ID =
            Pattern.compile(ID_FIELD + "([0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12})\"");

    /**
     * Names a row.
     *
     * @param erased the stream that the row erases; empty for a message
     * @param event equal for two rows of a stream with the same generated event id; empty for a row without one
     */
    record Key(long id, String tag, String erased, String event) {

        static Key ofMessage(long id, String tag, String stream, String message) {
            Matcher generated =
                    GENERATED_ID.matcher(message).region(Math.max(0, message.lastIndexOf(ID_FIELD)), message.length());
            return new Key(
                    id,
                    tag,
                    "",
                    generated.lookingAt()
                            ? Long.toUnsignedString(
                                    UUID.fromString(generated.group(1)).getLeastSignificantBits() ^ stream.hashCode(),
                                    Character.MAX_RADIX)
                            : "");
        }

        boolean erases() {
            return !erased.isEmpty();
        }
    }

    /** @param offset of the row's message; for an erasure, the offset below which it erases */
    record Sent(Key row, long offset) {}

    /** Empty for any other message. */
    static Optional<Receipt> of(FeedEvent.Entry entry) {
        if (!(entry.data().orElse(null) instanceof JsonObject json && json.get("rows") instanceof JsonArray listed)) {
            return Optional.empty();
        }
        List<Key> rows = new ArrayList<>();
        String[] events = json.getString("events", "").split(",");
        for (var value : listed) {
            Matcher row = ROW.matcher(value instanceof JsonString text ? text.getString() : "");
            if (!row.matches()) {
                return Optional.empty();
            }
            rows.add(new Key(
                    Long.parseLong(row.group(1)),
                    row.group(2),
                    Objects.toString(row.group(3), ""),
                    rows.size() < events.length ? events[rows.size()] : ""));
        }
        return Optional.of(new Receipt(
                json.getString("outbox", ""), json.getString("log", ""), json.getBoolean("pinned", false), rows));
    }

    /** @throws IllegalArgumentException if a row has a tag or an id that no reader of the receipt would accept */
    String message() {
        String events = rows.stream().allMatch(row -> row.event().isEmpty())
                ? ""
                : rows.stream().map(Key::event).collect(Collectors.joining(",", ",\"events\":\"", "\""));
        return rows.stream()
                .map(Receipt::text)
                .collect(Collectors.joining(
                        ",",
                        "{\"outbox\":\"" + outboxId + "\",\"log\":\"" + logId + (isPinned ? "\",\"pinned\":true" : "\"")
                                + ",\"rows\":[",
                        "]" + events + "}"));
    }

    private static String text(Key row) {
        String text = row.id() + ":" + row.tag() + (row.erases() ? ":erase:" + row.erased() : "");
        if (!ROW.matcher(text).matches()) {
            throw new IllegalArgumentException("its columns id and tag must keep their defaults");
        }
        return '"' + text + '"';
    }

    long messages() {
        return rows.stream().filter(row -> !row.erases()).count();
    }

    /** @param offset of this receipt */
    List<Sent> sent(long offset) {
        long next = offset - messages();
        List<Sent> sent = new ArrayList<>();
        for (Key row : rows) {
            sent.add(new Sent(row, next));
            next += row.erases() ? 0 : 1;
        }
        return sent;
    }
}
