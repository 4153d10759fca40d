package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.Download;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.SharedCluster;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every condition and key against every route that appends, at the primary and at a secondary: it is checked, or refused. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ConditionsIT extends SharedCluster.HealedBeforeEach {

    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";

    record Route(String path, String type) {}

    static final List<Route> ROUTES = List.of(
            new Route("/api/v1/append", JSON),
            new Route("/api/v1/append", LINES),
            new Route("/api/v1/streams/{name}", JSON),
            new Route("/api/v1/streams/{name}", LINES));

    /** Changes that accept no condition in a header. */
    static final Set<String> OTHER_CHANGES = Set.of(
            "/api/v1/appends",
            "/api/v1/ingest/{name}",
            "/api/v1/ingest/{name}/v1/logs",
            "/api/v1/backup/result",
            "/api/v1/trim",
            "/api/v1/erase",
            "/api/v1/rules",
            "/api/v1/site",
            "/api/v1/consumers/{name}",
            "/api/v1/consumers/{name}/set-aside",
            "/api/v1/consumers/{name}/retry",
            "/api/v1/consumers/{name}/dismiss",
            "/api/v1/consumers/{name}/rewind",
            "/api/v1/consumers/{name}/errors",
            "/api/v1/cluster/primary",
            "/api/v1/cluster/nodes");

    /** Members of an append's body that are not conditions. */
    static final Set<String> OTHER_MEMBERS =
            Set.of("message", "data", "messages", "entries", "stream", "w", "timeoutMs");

    /**
     * Headers (separated by {@code &}) or a member of the body, and the status on each of the routes. The stream S has one entry, whose
     * key is K and which ends the log at END. An append is stored exactly if its status is 200.
     */
    static final List<Row> TABLE = """
            If-Match: "END"                                | 200 200 200 200
            If-Match: "0"                                  | 412 412 412 412
            If-Match: "0" & If-Match: "END"                | 200 200 200 200
            if-match: "0"                                  | 412 412 412 412
            If-Match: "0" & if-match: "END"                | 200 200 200 200
            If-Match: "999999"                             | 412 412 412 412
            If-Match: "x"                                  | 412 412 400 400
            If-Match: *                                    | 200 200 400 400
            If-Match;                                      | 400 400 400 400
            If-None-Match: *                               | 400 400 412 412
            If-None-Match: "END"                           | 400 400 400 400
            If-None-Match: * & If-Match: "END"             | 400 400 400 400
            If-None-Match;                                 | 400 400 400 400
            If-Unmodified-Since: Thu, 01 Jan 2015 00:00:00 GMT | 400 400 400 400
            Log-Id: 00000000-0000-0001-0000-000000000001   | 409 409 409 409
            Log-Id: x                                      | 400 400 400 400
            Log-Place: 0/00000000-0000-0001-0000-000000000001 | 409 409 409 409
            Log-Place: 17                                  | 400 400 400 400
            Log-Known: 00000000-0000-0001-0000-000000000001 | 421 421 421 421
            Log-Last-Entry: start                          | 200 200 200 200
            Log-Last-Entry: END@9                          | 409 409 409 409
            Log-Last-Entry: x                              | 400 400 400 400
            Idempotency-Key: K                             | 422 422 422 422
            idempotency-key: K                             | 422 422 422 422
            Idempotency-Key: a & Idempotency-Key: b        | 400 400 400 400
            Idempotency-Key;                               | 400 400 400 400
            Idempotency-Since: 0                           | 400 400 400 400
            Idempotency-Since: x & Idempotency-Key: a      | 400 400 400 400
            "expect":{"S":END}                             | 200 400 400 400
            "expect":{"S":0}                               | 412 400 400 400
            "expect":{"S":null}                            | 412 400 400 400
            "expect":{"S":null} & If-Match: "END"          | 412 400 400 400
            "expect":{"S":END} & If-Match: "0"             | 412 400 400 400
            "idempotencyKey":"K"                           | 400 400 400 400
            """.lines().map(Row::of).toList();

    record Row(List<String> parts, List<Integer> statuses) {

        static Row of(String line) {
            String[] columns = line.split(" +\\| ");
            return new Row(
                    List.of(columns[0].split(" & ")),
                    Stream.of(columns[1].split(" ")).map(Integer::valueOf).toList());
        }
    }

    @Test
    void shouldCheckOrRefuseEveryCondition() {
        SoftAssertions softly = new SoftAssertions();
        for (LibertyNode node : List.of(cluster.primary(), cluster.secondary(1))) {
            for (Row row : TABLE) {
                for (Route route : ROUTES) {
                    String stream = UUID.randomUUID().toString();
                    long end = 1
                            + primary.send(primary.request("/api/v1/streams/" + stream)
                                            .headers("Content-Type", JSON, "Idempotency-Key", stream)
                                            .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"first\"}"))
                                            .build())
                                    .offset();
                    int expected = row.statuses().get(ROUTES.indexOf(route));

                    softly.assertThat(append(node, route, row, stream, end))
                            .as("%s to %s at %s", row.parts(), route, node.name())
                            .isEqualTo(expected);
                    softly.assertThat(primary.end() - end)
                            .as("entries of %s to %s at %s", row.parts(), route, node.name())
                            .isEqualTo(expected == 200 ? 1 : 0);
                }
            }
        }
        softly.assertAll();
    }

    /** Only lines accept "w" in the query. An empty type makes curl send none. */
    @ParameterizedTest
    @CsvSource({
        "'', '', 415",
        "text/plain, ?unknown=1, 415",
        "Application/JSON; charset=utf-8, '', 200",
        "application/json, ?w=2, 400",
        "application/x-ndjson; charset=utf-8, ?w=2, 200",
        "*/*, ?w=2, 200"
    })
    void shouldChooseTheFormatAndItsParametersByTheMediaType(String type, String query, int status) {
        for (LibertyNode node : List.of(cluster.primary(), cluster.secondary(1))) {
            for (String path : List.of("/api/v1/append", "/api/v1/streams/{name}")) {
                assertThat(append(node, new Route(path + query, type), new Row(List.of(), List.of()), "formats", 0))
                        .as("%s at %s", path, node.name())
                        .isEqualTo(status);
            }
        }
    }

    @Test
    void shouldRefuseConditionsOfOtherChanges() {
        ApiDescription.operations()
                .filter(one -> OTHER_CHANGES.contains(one.path())
                        && !Set.of("GET", "HEAD").contains(one.method()))
                .forEach(one -> assertThat(Download.curl(List.of(
                                        "-X",
                                        one.method(),
                                        "-HIf-Match: \"0\"",
                                        "-HContent-Type:" + type(one),
                                        "-d",
                                        "{}",
                                        cluster.secondary(1).url() + one.path()))
                                .finish()
                                .output())
                        .as("%s %s", one.method(), one.path())
                        .contains(one.path().endsWith("/v1/logs") ? "If-Match" : "invalid-condition"));
    }

    @Test
    void shouldRefuseMatrixParametersInEveryPath() {
        long end = primary.end();
        SoftAssertions softly = new SoftAssertions();
        ApiDescription.operations().filter(one -> !one.method().equals("HEAD")).forEach(one -> {
            String path = one.path().replaceAll("\\{\\w+}", "0");
            for (String changed :
                    List.of(path + ";b", path + ";", path.replace("/v1", "/v1;w=3"), path.replace("/api", "/api;b"))) {
                String answer = Download.curl(List.of(
                                "-X",
                                one.method(),
                                "-HContent-Type:" + type(one),
                                "-d",
                                one.method().equals("POST") ? "{\"message\":\"x\"}" : "",
                                cluster.secondary(1).url() + changed))
                        .finish()
                        .output();
                softly.assertThat(answer)
                        .as("%s %s", one.method(), changed)
                        .containsAnyOf("matrix parameters", "No such path");
            }
        });
        softly.assertAll();
        assertThat(primary.end()).isEqualTo(end);
    }

    private static String type(ApiDescription.Operation operation) {
        return operation.consumes().keySet().equals(Set.of(LINES)) ? LINES : JSON;
    }

    private static int append(LibertyNode node, Route route, Row row, String stream, long end) {
        List<String> arguments =
                new ArrayList<>(List.of("-o", "/dev/null", "-w", "%{http_code}", "-HContent-Type:" + route.type()));
        StringBuilder body = new StringBuilder("{\"message\":\"second\",\"stream\":\"" + stream + "\"");
        for (String part : row.parts()) {
            String filled = part.replace("END", Long.toString(end)).replaceAll("\\b[SK]\\b", stream);
            if (part.startsWith("\"")) {
                body.append(',').append(filled);
            } else {
                arguments.add("-H" + filled);
            }
        }
        arguments.addAll(
                List.of("--data-binary", body + "}", node.url() + route.path().replace("{name}", stream)));
        return Integer.parseInt(Download.curl(arguments).finish().output());
    }
}
