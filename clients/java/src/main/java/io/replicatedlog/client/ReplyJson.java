package io.replicatedlog.client;

import static io.replicatedlog.client.internal.json.ClientJson.number;
import static io.replicatedlog.client.internal.json.ClientJson.object;
import static jakarta.json.stream.JsonParser.Event.END_ARRAY;
import static jakarta.json.stream.JsonParser.Event.KEY_NAME;
import static jakarta.json.stream.JsonParser.Event.START_ARRAY;
import static jakarta.json.stream.JsonParser.Event.VALUE_TRUE;

import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import jakarta.json.stream.JsonParser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Converts the JSON of answers and events to the types of the client. */
final class ReplyJson {

    private ReplyJson() {}

    /** Parses the answer to an append; the result is the one of the first message. */
    static Appended appended(JsonObject answer) {
        return new Appended(number(answer, "offset"), answer.getInt("w"), answer.getInt("acks"));
    }

    /**
     * Builds no JSON object for an entry, because that would take most of the time of a long read.
     *
     * @param isLossUnreported true if any trim may have removed entries from before this page
     */
    static FeedPage feedPage(Reply reply, String logId, boolean isLossUnreported) {
        List<FeedEvent.Entry> entries = null;
        JsonObjectBuilder others = ClientJson.newObject();
        try (JsonParser parser = ClientJson.parser(reply.body())) {
            for (parser.next(); parser.next() == KEY_NAME; ) {
                String name = parser.getString();
                if (parser.next() == START_ARRAY && "entries".equals(name)) {
                    entries = feedEntries(parser, logId);
                } else {
                    others.add(name, parser.getValue());
                }
            }
        }
        JsonObject page = others.build();
        long start = number(page, "start");
        return ReadDetails.ofPage(page.getBoolean("erased", false))
                .attachTo(new FeedPage(
                        Objects.requireNonNull(entries, "entries"),
                        new Bookmark(logId, number(page, "next")).withLastEntry(Position.ofNode(reply.lastEntry())),
                        page.getBoolean("trimmed", isLossUnreported && start > 0),
                        start,
                        number(page, "committed")));
    }

    /** The members that a node writes behind the entries of a page. Does not parse the entries, unless the order is another one. */
    static JsonObject pageEnd(Reply reply) {
        int entriesEnd = reply.body().lastIndexOf("],\"next\":");
        JsonObject end = entriesEnd < 0
                ? JsonValue.EMPTY_JSON_OBJECT
                : object('{' + reply.body().substring(entriesEnd + 2));
        return end.containsKey("committed") ? end : object(reply.body());
    }

    private static List<FeedEvent.Entry> feedEntries(JsonParser parser, String logId) {
        List<FeedEvent.Entry> entries = new ArrayList<>();
        while (parser.next() != END_ARRAY) {
            entries.add(feedEntry(parser, logId));
        }
        return Collections.unmodifiableList(entries);
    }

    static FeedEvent.Entry feedEntry(String json, String logId) {
        try (JsonParser parser = ClientJson.parser(json)) {
            parser.next();
            return feedEntry(parser, logId);
        }
    }

    /** The parser is at the start of the entry. */
    private static FeedEvent.Entry feedEntry(JsonParser parser, String logId) {
        long offset = -1;
        long epoch = 0;
        long timestamp = 0;
        String stream = "";
        String message = null;
        String writer = "";
        boolean erased = false;
        boolean erasure = false;
        while (parser.next() == KEY_NAME) {
            String name = parser.getString();
            JsonParser.Event value = parser.next();
            switch (name) {
                case "offset" -> offset = parser.getLong();
                case "epoch" -> epoch = parser.getLong();
                case "timestamp" -> timestamp = parser.getLong();
                case "stream" -> stream = parser.getString();
                case "message" -> message = parser.getString();
                case "by" -> writer = parser.getString();
                case "erased" -> erased = value == VALUE_TRUE;
                case "erasure" -> erasure = value == VALUE_TRUE;
                default -> parser.getValue();
            }
        }
        if (offset < 0 || message == null) {
            throw new JsonException("an entry lacks its offset or its message");
        }
        return new ReadDetails(writer, erased, erasure)
                .attachTo(new FeedEvent.Entry(logId, offset, epoch, timestamp, stream, message));
    }

    static NewestPage newestPage(Reply reply) {
        JsonObject end = pageEnd(reply);
        FeedPage page = feedPage(reply, reply.logId(), false);
        return new NewestPage(
                page.entries(),
                new Bookmark(reply.logId(), page.next().offset() + 1),
                end.getBoolean("more"),
                page.trimmed(),
                page.erased());
    }

    static List<StreamInfo> streams(Reply reply) {
        return object(reply.body()).getJsonArray("streams").getValuesAs(JsonObject.class).stream()
                .map(stream ->
                        new StreamInfo(stream.getString("name"), number(stream, "first"), number(stream, "last")))
                .toList();
    }

    static Erased erased(Reply reply) {
        JsonObject answer = object(reply.body());
        return new Erased(number(answer, "offset"), number(answer, "timestamp"), number(answer, "before"));
    }
}
