package io.replicatedlog.client;

import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.JsonStructure;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses the JSON of answers and events. */
final class ReplyJson {

    private static final String TYPES = "urn:replicated-log:problem:";

    /** The parser factory of the provider; {@code null} before the first use. */
    private static volatile JsonReaderFactory readers;

    private static volatile JsonParserFactory parsers;

    private ReplyJson() {}

    /**
     * Finds the provider of JSON Processing.
     *
     * @throws IllegalStateException if no provider is found
     */
    static void requireProvider() {
        try {
            readers = find(ReplyJson::newReaders);
        } catch (JsonException | NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "No provider of JSON Processing found: add org.eclipse.parsson:parsson to the class path, or use a"
                            + " platform that has one",
                    e);
        }
    }

    /**
     * Creates the factory with the class loader of the client. This class loader usually finds a provider, and does not
     * depend on the calling thread. If it finds none, the context class loader of the thread is used.
     */
    private static <T> T find(Supplier<T> factory) {
        Thread thread = Thread.currentThread();
        ClassLoader known = thread.getContextClassLoader();
        thread.setContextClassLoader(ReplyJson.class.getClassLoader());
        try {
            return factory.get();
        } catch (JsonException e) {
            thread.setContextClassLoader(known);
            return factory.get();
        } finally {
            thread.setContextClassLoader(known);
        }
    }

    private static JsonReaderFactory newReaders() {
        return Json.createReaderFactory(Map.of());
    }

    /** Empty unless the text is one object or array, within the limits of the provider. */
    static Optional<JsonStructure> structure(String text) {
        String start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[")) {
            return Optional.empty();
        }
        JsonParserFactory found = parsers;
        if (found == null) {
            found = find(() -> Json.createParserFactory(Map.of()));
            parsers = found;
        }
        try (JsonParser parser = found.createParser(new StringReader(text))) {
            parser.next();
            JsonStructure value = (JsonStructure) parser.getValue();
            return parser.hasNext() ? Optional.empty() : Optional.of(value);
        } catch (RuntimeException e) { // providers report their limits with exceptions of any type
            return Optional.empty();
        }
    }

    private static JsonReaderFactory readers() {
        JsonReaderFactory found = readers;
        if (found == null) {
            found = find(ReplyJson::newReaders);
            readers = found;
        }
        return found;
    }

    /** @throws JsonException if the text is not a JSON object */
    static JsonObject object(String json) {
        try (JsonReader reader = readers().createReader(new StringReader(json))) {
            return reader.readObject();
        }
    }

    static long number(String json, String name) {
        return number(object(json), name);
    }

    static long number(JsonObject object, String name) {
        return object.getJsonNumber(name).longValue();
    }

    private static long optional(JsonObject object, String name) {
        return object.get(name) instanceof JsonNumber number ? number.longValue() : -1;
    }

    /** Parses the answer to an append; the result is the one of the first message. */
    static Appended appended(JsonObject answer) {
        return new Appended(number(answer, "offset"), answer.getInt("w"), answer.getInt("acks"));
    }

    /** Parses a part of the log or of a stream. The page of a stream has only the committed end. */
    static Page page(Reply reply) {
        JsonObject page = object(reply.body());
        return new Page(
                page.getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                        .map(ReplyJson::entry)
                        .toList(),
                number(page, "next"),
                number(page, "start"),
                number(page, page.containsKey("end") ? "end" : "committed"),
                number(page, "committed"));
    }

    /** @param isLossUnreported true if any trim may have removed entries from before this page */
    static FeedPage feedPage(Reply reply, String logId, boolean isLossUnreported) {
        JsonObject page = object(reply.body());
        long start = number(page, "start");
        return new FeedPage(
                page.getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                        .map(entry -> feedEntry(entry, logId))
                        .toList(),
                new Bookmark(logId, number(page, "next")),
                page.getBoolean("trimmed", isLossUnreported && start > 0),
                start,
                number(page, "committed"));
    }

    static FeedEvent.Entry feedEntry(JsonObject entry, String logId) {
        return new FeedEvent.Entry(
                logId,
                number(entry, "offset"),
                number(entry, "epoch"),
                number(entry, "timestamp"),
                entry.getString("stream", ""),
                entry.getString("message"));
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
        return new LogEvent.Entry(
                number(entry, "offset"),
                number(entry, "epoch"),
                number(entry, "timestamp"),
                entry.getString("message"));
    }

    /**
     * Parses an error. Proxies and servers also answer with errors of their own, which are not problem documents and
     * contain no information about the messages.
     */
    static ProblemDocument problem(Reply reply) {
        try {
            JsonObject problem = object(reply.body());
            return new ProblemDocument(
                    reply.status(),
                    problem.getString("type", "").replace(TYPES, ""),
                    problem.getString("detail", meaning(reply.status())),
                    problem.containsKey("appended")
                            ? problem.getString("appended", "").equals("no")
                            : reply.isFinal(), // JSON of a proxy
                    optional(problem, "start"),
                    optional(problem, "end"),
                    problem.getString("stream", ""));
        } catch (JsonException e) {
            return new ProblemDocument(reply.status(), "", meaning(reply.status()), reply.isFinal(), -1, -1, "");
        }
    }

    /** Describes an answer that has no explanation. */
    private static String meaning(int status) {
        return "Status " + status + " from a node or a proxy: "
                + switch (status) {
                    case 301, 302, 303, 307, 308 -> "the client follows no redirect; correct the URLs of the nodes";
                    case 401 -> "the token is missing or invalid";
                    case 403 -> "permission denied";
                    case 413 -> "the request is too large";
                    default -> "the answer gives no reason";
                };
    }
}
