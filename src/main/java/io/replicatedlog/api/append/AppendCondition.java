package io.replicatedlog.api.append;

import io.replicatedlog.api.LogIds;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The conditions of an append, from its headers.
 *
 * @param key of {@code Idempotency-Key}; empty if absent
 * @param since of {@code Idempotency-Since}, which a repeated append sends: the end offset that its client knew
 *     before the first attempt
 * @param expectedEnds of {@code If-Match}: the log must end at one of these offsets; empty for any end
 * @param logId of {@code Log-Id}; empty for any log
 */
public record AppendCondition(String key, OptionalLong since, Set<Long> expectedEnds, Optional<UUID> logId) {

    static final AppendCondition NONE = ofKey("");

    /** The expected end of an entity tag that is not an offset. No log ends there. */
    static final long NO_END = -1;

    /** Printable ASCII. The header's draft requires quotes; most clients omit them. */
    private static final Pattern KEY = Pattern.compile("\"((?:[ !#-\\[\\]-~]|\\\\[\"\\\\]){1,200}+)\"|([!#-~]+)");

    /**
     * An entity tag (RFC 9110, section 8.8.3). Weak tags are accepted: proxies weaken the tag of a response that they
     * compress, but the end offset is the same.
     */
    private static final Pattern TAG = Pattern.compile("\\s*(?:W/)?\"([!#-~\\x80-\\xff]*)\"\\s*(?:,|$)");

    private static final Pattern OFFSET = Pattern.compile("[0-9]{1,18}");

    /** @param key empty for none */
    public static AppendCondition ofKey(String key) {
        return new AppendCondition(key, OptionalLong.empty(), Set.of(), Optional.empty());
    }

    /** The Idempotency-Key of a request; empty if it has none. */
    public static String keyOf(HttpHeaders headers) {
        List<String> values = headers.getRequestHeader(AppendResource.IDEMPOTENCY_KEY);
        return values == null || values.isEmpty() ? "" : key(values);
    }

    /** @param committed before the first attempt; the client's own offset is older, and stays */
    AppendCondition repeated(long committed) {
        return new AppendCondition(key, OptionalLong.of(since.orElse(committed)), expectedEnds, logId);
    }

    AppendCondition in(Optional<UUID> expectedLog) {
        return new AppendCondition(key, since, expectedEnds, expectedLog);
    }

    /**
     * Parses the headers, each of which may be absent.
     *
     * @throws BadRequestProblem if a header is malformed
     */
    static AppendCondition parse(List<String> idempotencyKeys, List<String> idempotencySinces, List<String> ifMatches) {
        return new AppendCondition(
                idempotencyKeys.isEmpty() ? "" : key(idempotencyKeys),
                idempotencySinces.isEmpty()
                        ? OptionalLong.empty()
                        : since(idempotencySinces, !idempotencyKeys.isEmpty()),
                ends(ifMatches),
                Optional.empty());
    }

    /**
     * Parses what an append to one stream expects of it.
     *
     * @param ifMatches {@code "17"}: the stream has no entry at or after this offset
     * @param ifNoneMatches {@code *}: the stream is empty
     * @return as in {@link AppendStreams}; empty for no condition
     * @throws BadRequestProblem if a header is malformed, or both are there
     */
    static OptionalLong ofStream(List<String> ifMatches, List<String> ifNoneMatches) {
        if (ifNoneMatches.isEmpty()) {
            Set<Long> ends = ends(ifMatches);
            if (isAny(ifMatches) || ends.contains(NO_END)) { // "*" would ask for a stream with entries
                throw new BadRequestProblem(
                        ProblemType.INVALID_CONDITION,
                        "If-Match must be the \"next\" of an earlier read of the stream in quotes, such as If-Match: \"17\"");
            }
            return ends.stream().mapToLong(Long::longValue).max();
        }
        if (!ifMatches.isEmpty() || !isAny(ifNoneMatches)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "Send If-None-Match: * to append only to an empty stream, or If-Match with the \"next\" of an earlier read");
        }
        return OptionalLong.of(AppendStreams.EMPTY);
    }

    /** Refuses the headers of a single append in a request with several, which would ignore them. */
    static void refuseHeaders(HttpHeaders headers) {
        if (Stream.of(AppendResource.IDEMPOTENCY_KEY, AppendResource.IDEMPOTENCY_SINCE, LogIds.HEADER)
                .anyMatch(name -> headers.getHeaderString(name) != null)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "Each line is an append of its own; send \"key\", \"since\" and \"logId\" in the lines, not as headers");
        }
    }

    private static boolean isAny(List<String> tags) {
        return tags.size() == 1 && tags.get(0).strip().equals("*");
    }

    private static String key(List<String> values) {
        Matcher header = KEY.matcher(values.get(0).strip());
        if (values.size() == 1 && header.matches()) {
            String key = header.group(1) != null ? header.group(1).replaceAll("\\\\(.)", "$1") : header.group(2);
            if (key.length() <= Append.MAX_KEY_LENGTH) {
                return key;
            }
        }
        throw new BadRequestProblem(
                ProblemType.INVALID_CONDITION,
                "Send one Idempotency-Key of 1 to " + Append.MAX_KEY_LENGTH
                        + " printable ASCII characters, such as a random UUID; in quotes if it has spaces");
    }

    /** Quotes a key that needs it. */
    static String asHeader(String key) {
        return key.contains(" ") || key.contains("\"")
                ? '"' + key.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                : key;
    }

    private static OptionalLong since(List<String> values, boolean hasKey) {
        String value = values.get(0).strip();
        if (values.size() > 1 || !hasKey || !OFFSET.matcher(value).matches()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "Send one Idempotency-Since, with an Idempotency-Key: the end offset of the log that you knew before you first"
                            + " sent this key, such as Idempotency-Since: 17");
        }
        return OptionalLong.of(Long.parseLong(value));
    }

    /** Reads a list of entity tags. A tag that is not an offset matches no end. */
    private static Set<Long> ends(List<String> values) {
        if (values.isEmpty() || isAny(values)) {
            return Set.of();
        }
        String list = String.join(",", values);
        Set<Long> ends = new LinkedHashSet<>();
        Matcher tag = TAG.matcher(list);
        int at = 0;
        while (tag.find(at) && tag.start() == at) {
            String end = tag.group(1);
            ends.add(OFFSET.matcher(end).matches() ? Long.parseLong(end) : NO_END);
            at = tag.end();
        }
        if (at < list.length() || ends.isEmpty()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_CONDITION,
                    "If-Match must be the expected end offset of the log in quotes, such as If-Match: \"17\", a list of such"
                            + " offsets, or * for any");
        }
        return ends;
    }
}
