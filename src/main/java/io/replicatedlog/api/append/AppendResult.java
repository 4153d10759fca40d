package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ShortBody;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.protocol.Failure;
import jakarta.json.JsonObject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of a {@link Submission}, made by this node or by the primary. */
public sealed interface AppendResult {

    byte[] body();

    Response response();

    /**
     * The answer to an append.
     *
     * @param offset of the entry, or of the first of several
     * @param timestamp of the entries, in milliseconds since 1970-01-01 UTC; a repeated append gets the original
     *     timestamp
     * @param count of messages; {@code null} unless they were sent as a list
     * @param w the number of nodes required to acknowledge, including the primary
     * @param acks how many nodes had stored the messages when this answer was created; 0 if not even the primary had
     * @param satisfied {@code false} if the append timed out, otherwise {@code null}
     */
    record AppendAnswer(long offset, long timestamp, Integer count, int w, int acks, Boolean satisfied) {

        /** The path of the last entry. */
        String location() {
            return "/api/v1/entries/" + (offset + (count == null ? 0 : count - 1));
        }

        /** Serializes to JSON without binding, which takes a tenth of the time of an append. */
        public ShortBody toBody() {
            StringBuilder json = new StringBuilder(96)
                    .append("{\"offset\":")
                    .append(offset)
                    .append(",\"timestamp\":")
                    .append(timestamp);
            if (count != null) {
                json.append(",\"count\":").append(count);
            }
            json.append(",\"w\":").append(w).append(",\"acks\":").append(acks);
            if (satisfied != null) {
                json.append(",\"satisfied\":").append(satisfied);
            }
            return new ShortBody(json.append('}').toString().getBytes(US_ASCII));
        }

        /** Reads what {@link #toBody} has written. */
        static AppendAnswer of(JsonObject json) {
            return new AppendAnswer(
                    json.getJsonNumber("offset").longValue(),
                    json.getJsonNumber("timestamp").longValue(),
                    json.containsKey("count") ? json.getInt("count") : null,
                    json.getInt("w"),
                    json.getInt("acks"),
                    json.getBoolean("satisfied", true) ? null : Boolean.FALSE);
        }

        /**
         * @param outcome of the last message
         * @param count of messages
         */
        static AppendAnswer of(Outcome outcome, long timestamp, int count, boolean isBulk) {
            return new AppendAnswer(
                    outcome.offset() - (count - 1),
                    timestamp,
                    isBulk ? count : null,
                    outcome.w(),
                    outcome.acks(),
                    outcome.satisfied() ? null : Boolean.FALSE);
        }
    }

    /** An append that the log has accepted. Too few nodes may have stored it in time. */
    record Accepted(AppendAnswer answer, String logId) implements AppendResult {

        @Override
        public byte[] body() {
            return answer.toBody().bytes();
        }

        int status() {
            return answer.satisfied() == null ? 200 : 202;
        }

        @Override
        public Response response() {
            Response.ResponseBuilder response = Response.status(status());
            if (answer.satisfied() != null) {
                response.location(URI.create(answer.location()));
            }
            return response.type(MediaType.APPLICATION_JSON_TYPE)
                    .header(LogIds.HEADER, logId)
                    .entity(answer.toBody())
                    .build();
        }
    }

    /**
     * An append or a whole list that has failed. The problem says whether messages may be stored.
     *
     * @param headers of the response
     */
    record Failed(Problem problem, Map<String, String> headers) implements AppendResult {

        public Failed(Problem problem) {
            this(problem, problem.headers());
        }

        @Override
        public byte[] body() {
            return problem.document().getBytes(UTF_8);
        }

        @Override
        public Response response() {
            Response.ResponseBuilder response =
                    Response.status(problem.status()).entity(new ShortBody(body()));
            headers.forEach(response::header);
            return response.build();
        }
    }

    /** The result of each append of a list, in order. */
    record Listed(List<AppendResult> results, String logId) implements AppendResult {

        @Override
        public byte[] body() {
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            for (AppendResult result : results) {
                lines.writeBytes(result.body());
                lines.write('\n');
            }
            return lines.toByteArray();
        }

        @Override
        public Response response() {
            return Response.ok(new ShortBody(body()), JsonBody.ND_JSON)
                    .header(LogIds.HEADER, logId)
                    .build();
        }
    }

    static AppendResult failed(Throwable failure) {
        return new Failed(ProblemMapper.problem(Failure.unwrap(failure)));
    }

    /** Reads the primary's answer. */
    static AppendResult of(Answer answer) {
        String body = new String(answer.body(), UTF_8);
        return answer.headers().getOrDefault(HttpHeaders.CONTENT_TYPE, "").startsWith(JsonBody.ND_JSON)
                ? new Listed(
                        body.lines().map(line -> of(line, answer)).toList(),
                        answer.headers().get(LogIds.HEADER))
                : of(body, answer);
    }

    private static AppendResult of(String text, Answer answer) {
        JsonObject json = Problem.json(text);
        if (json.containsKey("acks")) {
            return new Accepted(AppendAnswer.of(json), answer.headers().get(LogIds.HEADER));
        }
        Problem problem = Problem.of(json, answer.status());
        Map<String, String> headers = problem.headers();
        Optional.ofNullable(answer.headers().get(HttpHeaders.WWW_AUTHENTICATE))
                .ifPresent(challenge -> headers.put(HttpHeaders.WWW_AUTHENTICATE, challenge));
        return new Failed(problem, headers);
    }
}
