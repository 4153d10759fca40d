package io.replicatedlog.client.internal.http;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A request that any node can serve.
 *
 * @param path the path, with its query
 * @param key the {@code Idempotency-Key} of an append; empty for a request whose lines have their own keys, {@code null} for a read
 * @param since an offset that was committed before the key was first sent; empty if unknown
 * @param isRepeated true if the log may already have the messages
 * @param expectedEnd the end that the log must have for the append; empty for no condition
 * @param logId the log for which the request is meant; empty for any log
 * @param type the media type of the body; empty for a read
 * @param body the messages of an append; never modified
 * @param lastEntry the header {@code Log-Last-Entry}: an entry that the log must have; empty for none
 * @param headers further ones
 */
public record NodeRequest(
        String path,
        String key,
        OptionalLong since,
        boolean isRepeated,
        OptionalLong expectedEnd,
        String logId,
        String type,
        byte[] body,
        String lastEntry,
        Map<String, String> headers) {

    /** The form of a log's id, which is safe in a header. */
    public static final Pattern LOG_ID = Pattern.compile("[A-Za-z0-9-]{0,64}");

    /** The header with a {@link History#place}, with which a restored log may answer in the place of {@link #logId}. */
    public static final String PLACE = "Log-Place";

    public static final String LINES = "application/x-ndjson";

    public static final String CONSUMERS = "/api/v1/consumers";

    /** Creates a request that names no last entry. */
    public NodeRequest(
            String path,
            String key,
            OptionalLong since,
            boolean isRepeated,
            OptionalLong expectedEnd,
            String logId,
            String type,
            byte[] body) {
        this(path, key, since, isRepeated, expectedEnd, logId, type, body, "", Map.of());
    }

    public static NodeRequest read(String path) {
        return read(path, "");
    }

    public static NodeRequest read(String path, String logId) {
        return new NodeRequest(path, null, OptionalLong.empty(), false, OptionalLong.empty(), logId, "", new byte[0]);
    }

    /** Creates a request that appends an entry of the log's own, and has no key. */
    public static NodeRequest change(String path, byte[] json) {
        return new NodeRequest(
                path, "", OptionalLong.empty(), false, OptionalLong.empty(), "", "application/json", json);
    }

    /** As {@link #change}, with the method DELETE. */
    public static NodeRequest deletion(String path) {
        return new NodeRequest(path, "", OptionalLong.empty(), false, OptionalLong.empty(), "", "", new byte[0]);
    }

    public boolean isDeletion() {
        return isAppend() && type.isEmpty();
    }

    /** Returns whether this is a request about consumers. A node's 404 is then final, and a repeated change could differ from the first one. */
    public boolean isOfConsumers() {
        return path.startsWith(CONSUMERS);
    }

    public boolean isAppend() {
        return key != null;
    }

    /** Returns the request with a parameter that makes a secondary answer with a redirect instead of forwarding. */
    public NodeRequest withRedirect() {
        return new NodeRequest(
                path + (path.contains("?") ? '&' : '?') + "redirect=true",
                key,
                since,
                isRepeated,
                expectedEnd,
                logId,
                type,
                body,
                lastEntry,
                headers);
    }

    /** Returns the request, marked as a repetition: the log may already have the messages. */
    public NodeRequest asRepeated() {
        return new NodeRequest(path, key, since, true, expectedEnd, logId, type, body, lastEntry, headers);
    }

    /** Returns the request, which only a log with this entry may answer. */
    public NodeRequest after(String entry) {
        return new NodeRequest(path, key, since, isRepeated, expectedEnd, logId, type, body, entry, headers);
    }

    /** Returns the request with a header; without it if the value is empty. */
    public NodeRequest with(String header, String value) {
        if (value.equals(headers.getOrDefault(header, ""))) {
            return this;
        }
        Map<String, String> all = new HashMap<>(headers);
        all.compute(header, (_, _) -> value.isEmpty() ? null : value);
        return new NodeRequest(path, key, since, isRepeated, expectedEnd, logId, type, body, lastEntry, all);
    }

    /** Returns the read with another path. */
    public NodeRequest to(String other) {
        return new NodeRequest(other, key, since, isRepeated, expectedEnd, logId, type, body, lastEntry, headers);
    }
}
