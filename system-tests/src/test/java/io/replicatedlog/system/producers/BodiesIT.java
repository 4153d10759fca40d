package io.replicatedlog.system.producers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.RawHttp;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Every route with a body gives the same answer and the same entries, however the body is compressed and cut into packets. One
 * more node sends its own log lines with OTLP, and rejects invalid events by its setting.
 */
@Gate
class BodiesIT extends SharedCluster.HealedBeforeEach {

    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";
    private static final List<String> TWO = List.of("Zoë", "€");
    private static final String TELEMETRY = "otel";
    private static final String STRANGER = "00000000-0000-0001-0000-000000000001";

    /** Long enough for the node to find no more bytes. */
    private static final int PACKET_GAP_MS = 3;

    /** @param answer a part of the answer that only the whole body gives */
    record Route(String path, String type, byte[] body, String answer, List<String> entries) {

        static Route storing(String path, String type, String body, List<String> entries) {
            return new Route("/api/v1" + path, type, body.getBytes(UTF_8), "HTTP/1.1 200", entries);
        }

        static Route answering(String path, String body, String answer) {
            return new Route("/api" + path, JSON, body.getBytes(UTF_8), answer, List.of());
        }

        @Override
        public String toString() {
            return path + " " + type;
        }
    }

    private static final List<String> RECORDS = List.of("{\"body\":\"Zoë\"}", "{\"body\":\"€\"}");

    /** Commands and calls between nodes get a body whose refusal depends on its last member. */
    static final List<Route> ROUTES = List.of(
            Route.storing("/append", JSON, "{\"messages\":[\"Zoë\",\"€\"]}", TWO),
            Route.storing("/append", LINES, "\"Zoë\"\n\"€\"\n", TWO),
            Route.storing("/streams/{name}", JSON, "{\"messages\":[\"Zoë\",\"€\"]}", TWO),
            Route.storing("/streams/{name}", LINES, "\"Zoë\"\n\"€\"\n", TWO),
            Route.storing("/appends", LINES, "{\"message\":\"Zoë\"}\n{\"message\":\"€\"}\n", TWO),
            Route.storing("/ingest/{name}", LINES, "{\"body\":\"Zoë\"}\n{\"body\":\"€\"}\n", RECORDS),
            Route.storing("/ingest/{name}?split=lines", "text/plain", "Zoë\n€\n", TWO),
            Route.storing("/ingest/{name}/v1/logs", JSON, """
                    {"resourceLogs":[{"scopeLogs":[{"logRecords":[
                      {"body":{"stringValue":"Zoë"}},{"body":{"stringValue":"€"}}]}]}]}""", RECORDS),
            new Route("/api/v1/ingest/{name}/v1/logs", "application/x-protobuf", protobuf(), "HTTP/1.1 200", RECORDS),
            Route.answering("/v1/trim", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/erase", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/site", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/rules", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/consumers/{name}/set-aside", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/consumers/{name}/retry", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/consumers/{name}/dismiss", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/consumers/{name}/rewind", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/consumers/{name}/errors", "{\n\"Zoë\":1}", "by their offsets"),
            Route.answering("/v1/cluster/primary", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/cluster/nodes", "{\n\"Zoë\":1}", "\\\"Zoë\\\""),
            Route.answering("/v1/internal/replicate", "{\n\"message\":\"Zoë\"}", "\\\"order\\\""),
            Route.answering("/v1/internal/promise", "{\n\"Zoë\":1,\"epoch\":0}", "at least 1"),
            Route.answering("/v1/internal/question", "{\n\"Zoë\":1,\"candidate\":\"" + STRANGER + "\"}", "\\\"url\\\""),
            Route.answering("/v1/internal/site", "{\n\"Zoë\":1}", "\\\"report\\\""),
            Route.answering("/v1/internal/stand", "{\n\"Zoë\":1,\"logId\":\"" + STRANGER + "\"}", "\\\"epoch\\\""),
            Route.answering("/test/replication_block", "{\n\"Zoë\":1,\"enable\":false}", "{\"enabled\":false}"));

    /** The first has no body, the second exists only while a node warms up, and the third deletes the log. */
    static final Set<String> NOT_SENT = Set.of(
            "/api/v1/internal/channel/acknowledgements",
            "/api/v1/internal/channel/batches",
            "/api/v1/internal/read-index",
            "/api/v1/backup/result",
            "/api/test/clean");

    private static LibertyNode other;

    @BeforeAll
    static void startOtherNode() throws IOException {
        other = LibertyCluster.node(
                "bodies",
                "other",
                Map.of(
                        "REPLICATEDLOG_TESTING_API_ENABLED", "true",
                        "REPLICATEDLOG_INGEST_INVALID", "refuse",
                        "TELEMETRY", "on",
                        "OTEL_TRACES_EXPORTER", "none",
                        "OTEL_METRICS_EXPORTER", "none",
                        "OTEL_SERVICE_NAME", "other-node",
                        "OTEL_EXPORTER_OTLP_COMPRESSION", "gzip"));
        // The variables of the manual, for the SDK of Java. The cluster has no TLS, but the SDK reads the file.
        Path authority = new KeyStores(
                        Path.of("target/system-tests/bodies-files").toAbsolutePath())
                .directory()
                .resolve("authority.pem");
        other.configure(Files.readAllLines(Path.of("docs/develop/ingest.md")).stream()
                .filter(line -> line.startsWith("OTEL_"))
                .map(line -> line.replace(
                                "https://n1:8443", cluster.secondary(1).url())
                        .replace("/etc/replicated-log/ca.pem", authority.toString())
                        .split("=", 2))
                .collect(Collectors.toMap(variable -> variable[0], variable -> variable[1])));
        other.launch().awaitReady();
        await().atMost(Duration.ofSeconds(60)).until(other::leads);
    }

    @AfterAll
    static void stopOtherNode() {
        other.close();
    }

    @ParameterizedTest
    @FieldSource("ROUTES")
    void shouldReadTheWholeBodyAtThePrimaryAndASecondary(Route route) throws IOException {
        assertEveryCut(route, cluster.primary());
        assertEveryCut(route, cluster.secondary(1));
    }

    @Test
    void shouldStoreTheLogLinesOfOpenLiberty() {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(primary.messages(TELEMETRY))
                        .anySatisfy(entry -> assertThat(entry)
                                .contains("\"service.name\":\"other-node\"", "\"severityText\":", "CWWKF0011I")));
    }

    @Test
    void shouldRejectInvalidEventsByTheSettingUnlessARequestKeepsThem() {
        LogClient client = other.client();
        String body = "{\"ratio\":nan}\n{}";

        assertThat(client.post("/api/v1/ingest/kept?timeout=30s", body).status())
                .isEqualTo(422);
        assertThat(client.post("/api/v1/ingest/kept?invalid=keep", body).body()).contains("\"keptAsText\":1");
        assertThat(client.messages("kept")).containsExactly("{\"ratio\":nan}", "{}");
    }

    private static void assertEveryCut(Route route, LibertyNode node) throws IOException {
        LogClient reader = cluster.primary().client();
        byte[] body = route.body();
        int inCharacter = new String(body, ISO_8859_1).indexOf('\u00c3') + 1;
        int afterLine = new String(body, ISO_8859_1).indexOf('\n') + 1;
        List<byte[]> members = new ArrayList<>();
        for (byte[] part : cut(
                body, Math.min(afterLine, inCharacter), inCharacter, inCharacter, Math.max(afterLine, inCharacter))) {
            members.add(gzip(part)); // some are empty
        }
        byte[] all = join(members);
        int first = members.get(0).length;
        byte[] single = gzip(body);
        List<Sending> whole = List.of(
                new Sending("one packet", false, List.of(body)),
                new Sending("cut in a character", false, cut(body, 1, inCharacter, body.length - 1)),
                new Sending("gzip, cut in header, data and trailer", true, cut(single, 1, 12, single.length - 3)),
                new Sending("members in one packet", true, List.of(all)),
                new Sending("cut between members", true, members),
                new Sending("cut around the end of a member", true, cut(all, first - 1, first + 1, all.length - 8)));
        List<Sending> broken = List.of(
                new Sending("half a member", true, List.of(single, Arrays.copyOf(single, 5))),
                new Sending("text after a member", true, List.of(single, "more".getBytes(UTF_8))));

        for (boolean isChunked : List.of(false, true)) {
            for (Sending sending : whole) {
                long end = reader.end();
                String what = sending.name() + (isChunked ? ", chunked," : "") + " at " + node.name();
                assertThat(sending.send(route, node, isChunked)).as(what).contains(route.answer());
                assertThat(entries(reader, end)).as(what).isEqualTo(route.entries());
            }
            for (Sending sending : broken) {
                long end = reader.end();
                assertThat(sending.send(route, node, isChunked))
                        .as(sending.name())
                        .containsAnyOf("incomplete", "not valid gzip");
                assertThat(entries(reader, end)).as(sending.name()).isEmpty();
            }
        }
    }

    private static List<String> entries(LogClient reader, long from) {
        return reader
                .get("/api/v1/entries?level=local&from=" + from)
                .json()
                .getJsonArray("entries")
                .getValuesAs(JsonObject.class)
                .stream()
                .filter(entry -> !TELEMETRY.equals(entry.getString("stream", "")))
                .map(entry -> entry.getString("message"))
                .toList();
    }

    /** @param packets each is also a chunk */
    private record Sending(String name, boolean isGzip, List<byte[]> packets) {

        /** @return the whole answer */
        String send(Route route, LibertyNode node, boolean isChunked) throws IOException {
            try (Socket socket = RawHttp.connect(node)) {
                socket.setTcpNoDelay(true);
                OutputStream out = socket.getOutputStream();
                out.write(("POST " + route.path().replace("{name}", "cut") + " HTTP/1.1\r\nHost: localhost\r\n"
                                + "Connection: close\r\nContent-Type: " + route.type() + "\r\n"
                                + (isGzip ? "Content-Encoding: gzip\r\n" : "")
                                + (isChunked ? "Transfer-Encoding: chunked" : "Content-Length: " + join(packets).length)
                                + "\r\n\r\n")
                        .getBytes(UTF_8));
                for (int i = 0; i < packets.size(); i++) {
                    Pause.ofMs(i == 0 ? 0 : PACKET_GAP_MS);
                    out.write(isChunked ? chunk(packets.get(i), i == packets.size() - 1) : packets.get(i));
                }
                return new String(socket.getInputStream().readAllBytes(), UTF_8);
            }
        }

        private static byte[] chunk(byte[] packet, boolean isLast) {
            return join(List.of(
                    (Integer.toHexString(packet.length) + "\r\n").getBytes(UTF_8),
                    packet,
                    (isLast ? "\r\n0\r\n\r\n" : "\r\n").getBytes(UTF_8)));
        }
    }

    private static List<byte[]> cut(byte[] bytes, int... places) {
        return IntStream.rangeClosed(0, places.length)
                .mapToObj(i -> Arrays.copyOfRange(
                        bytes, i == 0 ? 0 : places[i - 1], i == places.length ? bytes.length : places[i]))
                .toList();
    }

    private static byte[] join(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(content);
        }
        return packed.toByteArray();
    }

    private static byte[] protobuf() {
        ExportLogsServiceRequest.Builder request = ExportLogsServiceRequest.newBuilder();
        TWO.forEach(text -> request.addResourceLogsBuilder()
                .addScopeLogsBuilder()
                .addLogRecordsBuilder()
                .setBody(AnyValue.newBuilder().setStringValue(text)));
        return request.build().toByteArray();
    }
}
