package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.JsonBody;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Appends that a secondary forwards to a silent or busy primary. */
class ForwardedAppendsTest {

    private final SampleCluster cluster = new SampleCluster(Map.of());

    @Test
    void shouldWaitWhileThereIsAQuorumAndThenReportAnUnknownOutcome() {
        cluster.faults.add(SampleCluster.Fault.SILENCE);
        CompletableFuture<Answer> answer = post("append", "application/json", "{\"message\":\"m\"}");
        cluster.time.advance(5_000);
        assertThat(answer).isNotDone();

        cluster.cutOff(cluster.secondary);

        assertThat(new String(cluster.await(answer).body(), UTF_8)).contains("outcome-unknown");
        assertThat(cluster.forwarded).hasSize(1);
    }

    /** From the third request on, single appends would share a request. */
    @Test
    void shouldForwardAllLinesOfListsThatArriveTogether() {
        long start = cluster.end();

        Stream.generate(() -> post("appends", JsonBody.ND_JSON, "{\"message\":\"a\"}\n{\"message\":\"b\"}\n"))
                .limit(4)
                .toList()
                .forEach(cluster::await);

        assertThat(cluster.end() - start).isEqualTo(8);
    }

    private CompletableFuture<Answer> post(String path, String type, String body) {
        return cluster.secondary.post(new ForwardedRequest(
                "/api/v1/" + path,
                Map.of("Authorization", List.of("ann log-writer"), "Content-Type", List.of(type)),
                utf8(body)));
    }
}
