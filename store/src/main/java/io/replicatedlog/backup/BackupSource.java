package io.replicatedlog.backup;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.calls.NodeCall;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.LastEntry;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonValue;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The node from which a backup is fetched.
 *
 * @param url of any node, without a slash at its end
 * @param token for clusters that require authentication
 * @param tls empty for the authorities of Java
 * @param isConfirmed whether a majority must confirm the end; otherwise the backup has what the node knows to be committed
 * @param timeout for connecting, for each read, and for retries while the node is overloaded
 */
public record BackupSource(
        URI url, Optional<String> token, Optional<SSLContext> tls, boolean isConfirmed, Duration timeout) {

    /** The places where a command takes the trusted authorities. */
    public static final String AUTHORITIES = "--cacert or REPLICATEDLOG_CACERT";

    private static final int TOO_MANY_REQUESTS = 429;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** A backup that has the entries of a log below an end. */
    record Stored(UUID log, long end) {}

    /**
     * The id of the node's present log; empty if the node does not report one.
     *
     * @throws IOException if the node does not answer
     */
    Optional<UUID> log() throws IOException {
        return Optional.ofNullable(state().getString("logId", null)).map(UUID::fromString);
    }

    /** The ancestors of the node's log; none at a node of 0.11.0. */
    Lineage lineageOf(UUID log) throws IOException {
        try (NodeCall call = call("/api/v1/history")) {
            int status = status(call);
            if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                return Lineage.NONE;
            }
            String answer = call.text();
            JsonObject history = json(answer);
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException(
                        "Cannot read the history of the log: " + refusal(status, answer, Optional.empty()));
            }
            if (!log.toString().equals(history.getString("logId", ""))) {
                throw new IOException("The log was replaced during the backup; run this command again");
            }
            return new Lineage(history.getJsonArray("forks").getValuesAs(JsonObject.class).stream()
                    .map(fork -> new Lineage.Fork(
                            fork.getJsonNumber("offset").longValue(), UUID.fromString(fork.getString("logId"))))
                    .toList());
        }
    }

    /** The first offset of the node's log; 0 if the node does not report it. */
    long start() throws IOException {
        return state().get("start") instanceof JsonNumber start ? start.longValue() : 0;
    }

    /** Empty for a node of 0.11.0, or one without a log. */
    Optional<AgeReading> ages() throws IOException {
        try (NodeCall call = call(AgeReading.PATH)) {
            int status = status(call);
            if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                return Optional.empty();
            }
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException(
                        "Cannot read the measured ages: " + refusal(status, call.text(), Optional.empty()));
            }
            return Optional.of(AgeReading.parse(call.text()));
        } catch (IllegalArgumentException e) {
            throw new IOException("What " + url + " sends is not the measured ages of a node", e);
        }
    }

    /** Tells the node what became of a backup. A node of 0.11.0 lacks the endpoint, and has counted what it sent. */
    void report(Optional<Stored> stored, boolean hasFailed) throws IOException {
        String query = Stream.concat(
                        stored.stream().map(backup -> "before=" + backup.end + "&logId=" + backup.log),
                        hasFailed ? Stream.of("failed=true") : Stream.empty())
                .collect(Collectors.joining("&"));
        try (NodeCall call = call("/api/v1/backup/result?" + query)) {
            NodeCall.Response response = call.send("POST", "");
            if (response.status() >= HttpURLConnection.HTTP_MULT_CHOICE
                    && response.status() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw new IOException(refusal(response.status(), response.body(), Optional.empty()));
            }
        }
    }

    /** Has no fields if the node rejects the request. */
    private JsonObject state() throws IOException {
        try (NodeCall call = call("/api/v1/cluster")) {
            return status(call) == HttpURLConnection.HTTP_OK ? json(call.text()) : JsonValue.EMPTY_JSON_OBJECT;
        }
    }

    /**
     * The part of the backup that follows these contents, or the whole log. If the connection breaks, the stream just
     * ends; the missing end of the part shows the interruption.
     *
     * @throws IOException if the node refuses or does not answer; the message gives the reason and the remedy
     */
    InputStream open(Optional<Content> before) throws IOException {
        long untilNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            NodeCall call = request(before);
            int status = status(call);
            if (status != TOO_MANY_REQUESTS || System.nanoTime() - untilNs > 0) {
                return body(call, status, before);
            }
            call.close();
            LockSupport.parkNanos(RETRY_AFTER.toNanos());
        }
    }

    private NodeCall request(Optional<Content> before) throws IOException {
        String path = "/api/v1/backup"
                + before.map(content -> "?from=" + content.end()).orElse("");
        NodeCall call = call(isConfirmed ? path : path + (before.isEmpty() ? "?" : "&") + "level=committed");
        // A diverged node refuses this header, and an operator must be able to save its entries.
        if (isConfirmed && before.isPresent() && before.get().end() > 0) {
            call.header(
                    LastEntry.HEADER,
                    new LastEntry(before.get().end() - 1, before.get().lastEpoch()).toString());
        }
        return call;
    }

    private InputStream body(NodeCall call, int status, Optional<Content> before) throws IOException {
        if (status != HttpURLConnection.HTTP_OK) {
            try (call) {
                String answer = status >= HttpURLConnection.HTTP_BAD_REQUEST ? call.text() : "";
                throw new IOException(refusal(status, answer, before));
            }
        }
        return new FilterInputStream(call.body()) {
            @Override
            public int read(byte[] buffer, int offset, int length) {
                try {
                    return in.read(buffer, offset, length);
                } catch (IOException e) {
                    return -1;
                }
            }

            @Override
            public void close() {
                call.close();
            }
        };
    }

    private NodeCall call(String path) throws IOException {
        return new NodeCall(URI.create(url + path), token, tls, timeout, timeout);
    }

    private int status(NodeCall call) throws IOException {
        try {
            return call.get();
        } catch (IOException e) {
            String why = ConnectionFault.describe(e, AUTHORITIES).orElseGet(e::getMessage);
            throw new IOException(url + " does not answer: " + why, e);
        }
    }

    /** The message for a log that does not continue a backup with this end. */
    String reverted(long end) {
        return "The log at " + url
                + " was replaced by an older state, as after a revert of disks: it lacks the backup's entry at offset "
                + (end - 1)
                + ". Keep this backup, which may have the last copy of committed entries, and save the log to a new one";
    }

    private String refusal(int status, String answer, Optional<Content> before) {
        long end = before.map(Content::end).orElse(0L);
        JsonObject problem = json(answer);
        if (status == HttpURLConnection.HTTP_GONE && before.isPresent()) {
            return "The backup ends at offset " + end + ", but the log now starts at offset "
                    + Objects.toString(problem.get("start"), "a later one")
                    + ": the entries between were trimmed and are not in the backup. Keep this file, and"
                    + " save the log to a new one";
        }
        if (problem.getString("type", "").endsWith(":log-replaced")) {
            return reverted(end);
        }
        if (status == HttpURLConnection.HTTP_CONFLICT && before.isPresent()) {
            return "The backup ends at offset " + end + ", but " + url
                    + " does not know yet that these entries are committed. Try again later, or use the URL of"
                    + " the primary";
        }
        return url + " refuses with status " + status + ": " + problem.getString("detail", answer);
    }

    /** Has no fields if the text is no JSON object, such as the error page of a proxy. */
    private static JsonObject json(String text) {
        try (JsonReader reader = Json.createReader(new StringReader(text))) {
            return reader.readObject();
        } catch (JsonException e) {
            return JsonValue.EMPTY_JSON_OBJECT;
        }
    }
}
