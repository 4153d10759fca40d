package io.replicatedlog.http;

import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.spi.JsonProvider;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A problem document (RFC 9457) and the response with it. Immutable.
 *
 * @param status of the response
 * @param appended whether the messages of the request were appended
 * @param members further members of the document
 */
public record Problem(ProblemType type, int status, String detail, Appended appended, JsonObject members) {

    public static final String MEDIA_TYPE = "application/problem+json";

    /** The member with the reason for refusing a token. The detail of such a problem must be fit for a header. */
    public static final String TOKEN_ERROR = "error";

    private static final int RETRY_AFTER_S = 1;

    /** Each method of {@code Json} would search the class path for it. */
    private static final JsonProvider JSON = JsonProvider.provider();

    private static final JsonReaderFactory READERS = JSON.createReaderFactory(Map.of());

    /** The outcome for the messages of the request; {@code NO} only if that is certain. */
    public enum Appended {
        NO,
        UNKNOWN
    }

    /**
     * A problem with the status of its type. Its messages were not appended, unless the type says that the outcome is
     * unknown.
     */
    public static Problem of(ProblemType type, String detail) {
        return new Problem(type, type.status(), detail, type.appended(), JsonObject.EMPTY_JSON_OBJECT);
    }

    /**
     * Reads the problem of another node. Its members stay as they are, also those that this node does not know.
     *
     * @param status counts if the document has none
     */
    public static Problem of(JsonObject document, int status) {
        String uri = document.getString("type", "");
        ProblemType type = Stream.of(ProblemType.values())
                .filter(known -> known.uri().equals(uri))
                .findFirst()
                .orElse(ProblemType.OTHER);
        // Without a document, the server of a node that stops may have answered, or a proxy.
        String unsaid = status < 400 || status >= 500 ? "unknown" : "no";
        return new Problem(
                type,
                document.getInt("status", status < 400 ? 502 : status),
                document.getString("detail", "The other node answered with status " + status),
                "no".equals(document.getString("appended", unsaid)) ? Appended.NO : Appended.UNKNOWN,
                document);
    }

    /** Parses the body of an answer; empty if the body is not a JSON object. */
    public static JsonObject json(String body) {
        try (JsonReader reader = READERS.createReader(new StringReader(body))) {
            return reader.readObject();
        } catch (JsonException e) {
            return JsonObject.EMPTY_JSON_OBJECT;
        }
    }

    public static Response response(ProblemType type, String detail) {
        return of(type, detail).response();
    }

    public Problem withStatus(int newStatus) {
        return new Problem(type, newStatus, detail, appended, members);
    }

    public Problem withAppended(Appended newAppended) {
        return new Problem(type, status, detail, newAppended, members);
    }

    public Problem with(String name, long value) {
        return withMembers(JSON.createObjectBuilder(members).add(name, value).build());
    }

    /** Adds a member. */
    public Problem with(String name, String value) {
        return withMembers(JSON.createObjectBuilder(members).add(name, value).build());
    }

    /** Adds these members. */
    public Problem with(JsonObject more) {
        return withMembers(JSON.createObjectBuilder(members)
                .addAll(JSON.createObjectBuilder(more))
                .build());
    }

    private Problem withMembers(JsonObject newMembers) {
        return new Problem(type, status, detail, appended, newMembers);
    }

    public void writeTo(HttpServletResponse response) throws IOException {
        response.setStatus(status);
        headers().forEach(response::setHeader);
        response.setCharacterEncoding("UTF-8");
        response.getWriter().write(document());
    }

    public Response response() {
        Response.ResponseBuilder response = Response.status(status).entity(document());
        headers().forEach(response::header);
        return response.build();
    }

    /** The headers of the response, in a new map. */
    public Map<String, String> headers() {
        Map<String, String> headers = new HashMap<>(Map.of(HttpHeaders.CONTENT_TYPE, MEDIA_TYPE));
        if (members.containsKey(TOKEN_ERROR)) {
            headers.put(
                    HttpHeaders.WWW_AUTHENTICATE,
                    "Bearer error=\"" + members.getString(TOKEN_ERROR) + "\", error_description=\"" + detail + '"');
        } else if (status == 401) {
            headers.put(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
        }
        // No Retry-After if the outcome of an append is unknown: a retry may store the messages twice.
        // None at a standby site either, which a client must be free to ask again as soon as a switch has happened.
        if ((status == 429 || status == 503) && appended != Appended.UNKNOWN && type != ProblemType.STANDBY) {
            headers.put(HttpHeaders.RETRY_AFTER, String.valueOf(RETRY_AFTER_S));
        }
        return headers;
    }

    /** The document as JSON text, for callers outside of JAX-RS. */
    public String document() {
        return JSON.createObjectBuilder()
                .add("type", type.uri())
                .add("title", type.title())
                .add("status", status)
                .add("detail", detail)
                .add("appended", appended.name().toLowerCase(Locale.ROOT))
                .addAll(JSON.createObjectBuilder(members))
                .build()
                .toString();
    }
}
