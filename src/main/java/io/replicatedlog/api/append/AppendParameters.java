package io.replicatedlog.api.append;

import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.StreamNames;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.primary.AppendStreams;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * All of an append's HTTP request except its body. The platform's objects are valid only on the request's thread. A
 * {@code @BeanParam} would be filled by reflection for each request, and name the same parameters for every format.
 *
 * @param stream the name in the URL; empty if there is none
 * @param expected of that stream, as in {@link AppendCondition#ofStream}
 */
record AppendParameters(
        UriInfo uri, HttpHeaders headers, HttpServletRequest http, String stream, OptionalLong expected) {

    static final String REDIRECT = "redirect";
    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    static final String IDEMPOTENCY_SINCE = "Idempotency-Since";

    /** Returns whether a node that is not the primary answers with a redirect. */
    boolean redirects() {
        return "true".equals(uri.getQueryParameters().getFirst(REDIRECT));
    }

    /** Parses the conditions. With a stream in the URL, {@code If-Match} is about the stream, not about the log. */
    AppendCondition condition() {
        return AppendCondition.parse(
                header(headers, IDEMPOTENCY_KEY),
                header(headers, IDEMPOTENCY_SINCE),
                stream.isEmpty() ? header(headers, HttpHeaders.IF_MATCH) : List.of());
    }

    /** The log that the client expects; empty for any. */
    Optional<UUID> logId() {
        return LogIds.parse(headers.getHeaderString(LogIds.HEADER));
    }

    /**
     * The stream and the conditions as members of an {@link AppendLine}, each after a comma.
     *
     * @return empty if a header is malformed, or has no such form
     */
    Optional<String> asMembers() {
        StringBuilder json = new StringBuilder();
        try {
            AppendCondition condition = condition();
            if (condition.expectedEnds().size() > 1 || condition.expectedEnds().contains(-1L)) {
                return Optional.empty();
            }
            if (!condition.key().isEmpty()) {
                json.append(",\"key\":").append(AppendCondition.quoted(condition.key()));
            }
            condition.since().ifPresent(since -> json.append(",\"since\":").append(since));
            condition
                    .expectedEnds()
                    .forEach(end -> json.append(",\"expectEnd\":").append(end));
            logId().ifPresent(id -> json.append(",\"logId\":\"").append(id).append('"'));
        } catch (BadRequestProblem e) {
            return Optional.empty();
        }
        if (!stream.isEmpty()) {
            json.append(",\"stream\":\"").append(stream).append('"');
        }
        expected.ifPresent(next -> json.append(",\"expect\":{\"")
                .append(stream)
                .append("\":")
                .append(next == AppendStreams.EMPTY ? "null" : next)
                .append('}'));
        return Optional.of(json.toString());
    }

    /** The parameters of an append to the log. */
    static AppendParameters of(UriInfo uri, HttpHeaders headers, HttpServletRequest http) {
        return new AppendParameters(uri, headers, http, "", OptionalLong.empty());
    }

    /** The parameters of an append to a stream. Every node refuses an invalid condition or name at once. */
    static AppendParameters of(UriInfo uri, HttpHeaders headers, HttpServletRequest http, String stream) {
        OptionalLong expected = AppendCondition.ofStream(
                header(headers, HttpHeaders.IF_MATCH), header(headers, HttpHeaders.IF_NONE_MATCH));
        return new AppendParameters(uri, headers, http, StreamNames.require(stream), expected);
    }

    private static List<String> header(HttpHeaders headers, String name) {
        return Objects.requireNonNullElse(headers.getRequestHeader(name), List.of());
    }
}
