package io.replicatedlog.client.internal.http;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonException;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;

/**
 * The error in the answer of a node.
 *
 * @param type the type without the prefix that all types share; empty if the answer had none
 * @param isNothingAppended true if the request certainly stored nothing
 * @param start the start of the log; -1 if the answer did not contain the start
 * @param end the end of the log; -1 if the answer did not contain the end
 * @param stream the stream whose condition does not hold; empty if the answer named none
 * @param lostFrom the first of the client's entries that a replaced log lacks; -1 if the answer did not contain it
 * @param lostBefore the end of those entries; -1 as for {@code lostFrom}
 */
public record ProblemDocument(
        int status,
        String type,
        String detail,
        boolean isNothingAppended,
        long start,
        long end,
        String stream,
        long lostFrom,
        long lostBefore) {

    /** Creates a problem without a lost range. */
    public ProblemDocument(
            int status, String type, String detail, boolean isNothingAppended, long start, long end, String stream) {
        this(status, type, detail, isNothingAppended, start, end, stream, -1, -1);
    }

    private static final String TYPES = "urn:replicated-log:problem:";

    /**
     * Parses an error. Proxies and servers also answer with errors of their own, which are not problem documents and
     * contain no information about the messages.
     */
    public static ProblemDocument of(Reply reply) {
        try {
            JsonObject problem = ClientJson.object(reply.body());
            return new ProblemDocument(
                    reply.status(),
                    problem.getString("type", "").replace(TYPES, ""),
                    problem.getString("detail", meaning(reply.status())),
                    problem.containsKey("appended")
                            ? problem.getString("appended", "").equals("no")
                            : reply.isFinal(), // JSON of a proxy
                    optional(problem, "start"),
                    optional(problem, "end"),
                    problem.getString("stream", ""),
                    optional(problem, "lostFrom"),
                    optional(problem, "lostBefore"));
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

    private static long optional(JsonObject object, String name) {
        return object.get(name) instanceof JsonNumber number ? number.longValue() : -1;
    }

    @Override
    public String toString() {
        return status + " " + detail;
    }
}
