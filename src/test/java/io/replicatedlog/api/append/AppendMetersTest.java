package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.forward.ForwardedRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each append counts once, with its own status, at the node that its client called. */
class AppendMetersTest {

    private static final String APPENDS = "replicatedlog.appends ";

    private final SampleCluster cluster = new SampleCluster(Map.of());

    /** In the table, ~ is a line feed. One node is cut off. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            appends   | x-ndjson | {'message':'a'}~{'message':'b'}~{'message':'c','expectEnd':99} | 200=2 412=1
            appends   | json     | [{'message':'a','w':3,'timeoutMs':50},{'message':'b','w':4}]   | 202=1 400=1
            appends   | x-ndjson | {                                                              | 400=1
            append    | json     | {'messages':['a','b']}                                         | 200=1
            streams/s | json     | {'message':'a','w':4}                                          | 400=1
            ingest/s  | json     | [1,2]                                                          | 200=1
            ingest/s/v1/logs?w=4 | json | {'resourceLogs':[{'scopeLogs':[{'logRecords':[{}]}]}]}  | 400=1
            """)
    void shouldCountEachAppendWithItsOwnStatus(String path, String type, String body, String counts) {
        cluster.cutOff(cluster.third);

        cluster.await(post(cluster.secondary, path, type, body));

        assertThat(counts(cluster.secondary)).isEqualTo(counts);
        assertThat(counts(cluster.primary)).isEmpty();

        cluster.await(post(cluster.primary, path, type, body));

        assertThat(counts(cluster.primary)).isEqualTo(counts);
    }

    @Test
    void shouldCountAllLinesOfARequestThatFailsAsAWhole() {
        cluster.faults.add(SampleCluster.Fault.LOST_ANSWER);

        cluster.await(post(cluster.secondary, "appends", "x-ndjson", "{'message':'a'}~{'message':'b'}"));

        assertThat(counts(cluster.secondary)).isEqualTo("503=2");
    }

    @Test
    void shouldCountAppendsThatShareAForwardedRequestOnce() {
        Stream.generate(() -> post(cluster.secondary, "append", "json", "{'message':'a'}"))
                .limit(5)
                .toList()
                .forEach(cluster::await);

        assertThat(cluster.forwarded).extracting(ForwardedRequest::path).contains("/api/v1/appends");
        assertThat(counts(cluster.secondary)).isEqualTo("200=5");
        assertThat(counts(cluster.primary)).isEmpty();
    }

    private static CompletableFuture<?> post(SampleServer server, String path, String type, String body) {
        return server.post(new ForwardedRequest(
                "/api/v1/" + path,
                Map.of("Authorization", List.of("ann log-writer"), "Content-Type", List.of("application/" + type)),
                utf8(body.replace('\'', '"').replace('~', '\n'))));
    }

    private static String counts(SampleServer server) {
        return server.counters.entrySet().stream()
                .filter(counter -> counter.getKey().startsWith(APPENDS) && counter.getValue() > 0)
                .map(counter -> counter.toString().substring(APPENDS.length()))
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
