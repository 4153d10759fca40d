package io.replicatedlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Records;
import io.replicatedlog.released.Release;
import io.replicatedlog.runtime.Liveness;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The compatibility of the calls between nodes with the last release, whose calls were recorded
 * ({@code system-tests/released/README.md}). During a rolling upgrade, nodes of both releases call each other: this release
 * must read the recorded calls, and write the same ones.
 */
class RecordedCallsTest {

    private static final Set<String> OF_EVERY_PROBLEM = Set.of("type", "title", "status", "detail", "appended");

    /** Requests of clients, direct or forwarded; they have the form of the public API. */
    private static final Set<String> FORWARDED = Set.of(
            "POST /api/v1/append",
            "POST /api/v1/streams/order-1",
            "POST /api/v1/cluster/primary",
            "GET /api/v1/cluster");

    private static final String INTERNAL = "/api/v1/internal/";

    /**
     * One call with its answer.
     *
     * @param operation method and path
     * @param query the query string; empty for none
     */
    private record Call(String operation, String query, byte[] request, int status, byte[] answer) {

        static Call parse(String text) {
            String[] lines = text.split("\n");
            String[] sent = lines[0].split(" ");
            String[] url = sent[2].split("\\?", 2);
            return new Call(
                    sent[1] + " " + url[0],
                    url.length == 1 ? "" : url[1],
                    body(lines[1]),
                    Integer.parseInt(lines[2].split(" ")[1]),
                    body(lines[3]));
        }

        /** Parses a body after its arrow: a dash for none, hexadecimal digits for a binary one. */
        private static byte[] body(String line) {
            String body = line.substring(2);
            if (body.equals("-")) {
                return new byte[0];
            }
            return body.startsWith("hex ") ? HexFormat.of().parseHex(body.substring(4)) : body.getBytes(UTF_8);
        }

        long number(String parameter) {
            return Stream.of(query.split("&"))
                    .filter(pair -> pair.startsWith(parameter + "="))
                    .mapToLong(pair -> Long.parseLong(pair.substring(parameter.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public String toString() {
            return operation + " " + status;
        }
    }

    private static List<Call> calls() throws IOException {
        return Stream.of(Files.readString(Release.last().file("calls.txt")).split("\n\n"))
                .map(Call::parse)
                .filter(call -> !FORWARDED.contains(call.operation()))
                .toList();
    }

    private static Stream<Call> accepted() throws IOException {
        return calls().stream().filter(call -> call.status() == 200);
    }

    private static Stream<Call> refused() throws IOException {
        return calls().stream().filter(call -> call.status() == 409);
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void shouldReadAndWriteRequests(Call call) throws Exception {
        byte[] sent = call.request();
        switch (call.operation()) {
            case "POST " + INTERNAL + "replicate" ->
                assertThat(holdersInOrder(Batch.decode(sent).encode())).isEqualTo(holdersInOrder(sent));
            case "POST " + INTERNAL + "promise" -> assertSays(WireJson.write(WireJson.voteRequest(sent)), sent);
            case "POST " + INTERNAL + "question" ->
                PingJson.ping(sent)
                        .ifPresentOrElse(
                                ping -> assertPingSays(PingJson.write(ping), sent),
                                () -> assertSays(WireJson.write(WireJson.preVoteRequest(sent)), sent));
            case "POST " + INTERNAL + "stand" -> assertSays(WireJson.write(WireJson.handover(sent)), sent);
            default -> assertThat(sent).as("a call without a body").isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void shouldReadAndWriteAnswers(Call call) throws Exception {
        byte[] answer = call.answer();
        switch (call.operation()) {
            case "POST " + INTERNAL + "replicate" ->
                assertSays(
                        json(WireJson.write(WireJson.acknowledgement(json(answer)))
                                .getBytes(UTF_8)),
                        answer);
            case "POST " + INTERNAL + "promise", "POST " + INTERNAL + "question" ->
                PingJson.ping(call.request())
                        .ifPresentOrElse(
                                ping -> assertPingSays(PingJson.write(PingJson.response(json(answer)), ping), answer),
                                () -> assertSays(WireJson.write(WireJson.position(json(answer))), answer));
            case "POST " + INTERNAL + "read-index" ->
                assertSays(WireJson.write(WireJson.readIndex(json(answer))), answer);
            case "GET " + INTERNAL + "committed", "GET " + INTERNAL + "records" ->
                assertThat(Records.parse(call.number("from"), ByteBuffer.wrap(answer))
                                .bytes())
                        .isEqualTo(ByteBuffer.wrap(answer));
            case "GET /health/live" -> assertThat(new String(answer, UTF_8)).contains(Liveness.CHECK_NAME);
            case "POST " + INTERNAL + "stand" -> assertThat(json(answer)).isEmpty();
            default -> throw new AssertionError("No test for the answer to " + call);
        }
    }

    @ParameterizedTest
    @MethodSource("refused")
    void shouldReadAndWriteRefusals(Call call) {
        JsonObject problem = json(call.answer());
        RuntimeException read = WireJson.failure(call.status(), problem);

        JsonObject written = read instanceof MismatchException differs
                ? WireJson.write(differs)
                : WireJson.write((ReplicationRefusedException) read);
        assertThat(written.entrySet())
                .containsAll(problem.entrySet().stream()
                        .filter(member -> !OF_EVERY_PROBLEM.contains(member.getKey()))
                        .toList());
        if (read instanceof ReplicationRefusedException refused) {
            assertThat(problem.getString("type"))
                    .isEqualTo(WireJson.PROBLEM + refused.reason().wireName());
        }
    }

    /**
     * Sorts the acknowledged offsets, 24 bytes each after the fixed part of a batch, because their order has no
     * meaning.
     */
    private static String holdersInOrder(byte[] batch) {
        String digits = HexFormat.of().formatHex(batch);
        int end = 2 * (107 + 24 * batch[100]);
        return digits.substring(0, 2 * 107)
                + Stream.of(digits.substring(2 * 107, end).split("(?<=\\G.{48})"))
                        .sorted()
                        .toList()
                + digits.substring(end);
    }

    /** The release also sends the fields of a pre-vote and of its response in pings, but reads none of them. */
    private static void assertPingSays(JsonObject written, byte[] recorded) {
        Set<String> unread = Set.of("candidate", "url", "node", "promised", "matched", "end", "lastEpoch", "committed");
        assertThat(written.entrySet())
                .containsAll(json(recorded).entrySet().stream()
                        .filter(field -> !unread.contains(field.getKey()))
                        .toList());
    }

    /** The written object may have additional members. */
    private static void assertSays(JsonObject written, byte[] recorded) {
        assertThat(written.entrySet()).containsAll(json(recorded).entrySet());
    }

    private static JsonObject json(byte[] body) {
        try (JsonReader reader = Json.createReader(new StringReader(new String(body, UTF_8)))) {
            return reader.readObject();
        }
    }
}
