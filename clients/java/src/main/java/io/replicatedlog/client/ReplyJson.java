package io.replicatedlog.client;

import static io.replicatedlog.client.internal.json.ClientJson.number;
import static io.replicatedlog.client.internal.json.ClientJson.object;

import io.replicatedlog.client.internal.http.Reply;
import jakarta.json.JsonObject;
import java.util.List;

/** Converts the JSON of answers and events to the types of the client. */
final class ReplyJson {

    private ReplyJson() {}

    /** Parses the answer to an append; the result is the one of the first message. */
    static Appended appended(JsonObject answer) {
        return new Appended(number(answer, "offset"), answer.getInt("w"), answer.getInt("acks"));
    }

    /** Parses a part of the log or of a stream. The page of a stream has only the committed end. */
    static Page page(Reply reply) {
        JsonObject page = object(reply.body());
        return details(page)
                .attachTo(new Page(
                        page.getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                                .map(ReplyJson::entry)
                                .toList(),
                        number(page, "next"),
                        number(page, "start"),
                        number(page, page.containsKey("end") ? "end" : "committed"),
                        number(page, "committed")));
    }

    /** @param isLossUnreported true if any trim may have removed entries from before this page */
    static FeedPage feedPage(Reply reply, String logId, boolean isLossUnreported) {
        JsonObject page = object(reply.body());
        long start = number(page, "start");
        return details(page)
                .attachTo(new FeedPage(
                        page.getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                                .map(entry -> feedEntry(entry, logId))
                                .toList(),
                        new Bookmark(logId, number(page, "next")),
                        page.getBoolean("trimmed", isLossUnreported && start > 0),
                        start,
                        number(page, "committed")));
    }

    static NewestPage newestPage(Reply reply) {
        JsonObject page = object(reply.body());
        return new NewestPage(
                page.getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                        .map(entry -> feedEntry(entry, reply.logId()))
                        .toList(),
                new Bookmark(reply.logId(), page.getJsonNumber("next").longValue() + 1),
                page.getBoolean("more"),
                page.getBoolean("trimmed", false),
                page.getBoolean("erased", false));
    }

    static FeedEvent.Entry feedEntry(JsonObject entry, String logId) {
        FeedEvent.Entry parsed = new FeedEvent.Entry(
                logId,
                number(entry, "offset"),
                number(entry, "epoch"),
                number(entry, "timestamp"),
                entry.getString("stream", ""),
                entry.getString("message"));
        return details(entry).attachTo(parsed);
    }

    static List<StreamInfo> streams(Reply reply) {
        return object(reply.body()).getJsonArray("streams").getValuesAs(JsonObject.class).stream()
                .map(stream ->
                        new StreamInfo(stream.getString("name"), number(stream, "first"), number(stream, "last")))
                .toList();
    }

    static LogEvent.Entry entry(String json) {
        return entry(object(json));
    }

    private static LogEvent.Entry entry(JsonObject entry) {
        LogEvent.Entry parsed = new LogEvent.Entry(
                number(entry, "offset"),
                number(entry, "epoch"),
                number(entry, "timestamp"),
                entry.getString("message"));
        return details(entry).attachTo(parsed);
    }

    private static ReadDetails details(JsonObject read) {
        return new ReadDetails(
                read.getString("by", ""), read.getBoolean("erased", false), read.getBoolean("erasure", false));
    }

    static Erased erased(Reply reply) {
        JsonObject answer = object(reply.body());
        return new Erased(number(answer, "offset"), number(answer, "timestamp"), number(answer, "before"));
    }
}
