package io.replicatedlog.api.append;

import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.StreamNames;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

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
    static final String TRACE = "traceparent";

    private static final List<String> FORWARDED_HEADERS = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.AUTHORIZATION,
            HttpHeaders.COOKIE,
            HttpHeaders.IF_MATCH,
            HttpHeaders.IF_NONE_MATCH,
            IDEMPOTENCY_KEY,
            IDEMPOTENCY_SINCE,
            LogIds.HEADER,
            TRACE,
            "tracestate");

    /** Returns whether a node that is not the primary answers with a redirect. */
    boolean redirects() {
        return "true".equals(uri.getQueryParameters().getFirst(REDIRECT));
    }

    /** Parses the conditions. With a stream in the URL, {@code If-Match} is about the stream, not about the log. */
    AppendCondition condition() {
        return AppendCondition.parse(
                        header(headers, IDEMPOTENCY_KEY),
                        header(headers, IDEMPOTENCY_SINCE),
                        stream.isEmpty() ? header(headers, HttpHeaders.IF_MATCH) : List.of())
                .in(LogIds.parse(headers.getHeaderString(LogIds.HEADER)));
    }

    /** The path and the query of the same request to another node. */
    String path() {
        String query = uri.getRequestUri().getRawQuery();
        return (stream.isEmpty() ? AppendResource.PATH : "/api/v1/streams/" + stream)
                + (query == null ? "" : "?" + query);
    }

    /** The headers of a request that the primary needs. */
    static Map<String, List<String>> forwarded(HttpHeaders headers) {
        return Forwarder.passedOn(headers, FORWARDED_HEADERS);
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
