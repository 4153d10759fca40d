package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.runtime.HeapBudget;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The secondaries answer the primary, but store nothing until a test lets them. Two large appends have filled the backlog. */
@Tag("slow")
class BacklogTest {

    private static final String LARGE = "x".repeat(600_000);

    private final SampleCluster cluster = new SampleCluster(Map.of());
    private final long end;

    BacklogTest() {
        cluster.losesEntries = true;
        Stream.of(append(LARGE, 1), append(LARGE, 1))
                .forEach(one -> assertThat(cluster.await(one).status()).isEqualTo(200));
        end = cluster.end();
    }

    @AfterEach
    void requireAllHeapBack() {
        cluster.losesEntries = false;
        cluster.time.advance(10_000);

        for (SampleServer server : List.of(cluster.primary, cluster.secondary)) {
            assertThat(server.beans.get(ClientHeap.class).budget().held()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"append, 1", "append, 2", "streams/s, 1", "appends, 1"})
    void shouldRejectALargeAppendAndStoreNothing(String path, int w) {
        for (SampleServer server : List.of(cluster.primary, cluster.secondary)) {
            Answer answer = cluster.await(post(server, path, LARGE, w, 600));

            assertThat(new String(answer.body(), UTF_8)).contains("too-many-waiting", "\"appended\":\"no\"");
            assertThat(answer.status()).isEqualTo(429);
            assertThat(answer.headers()).containsKey("Retry-After");
            assertThat(cluster.end()).isEqualTo(end);
        }
    }

    @Test
    void shouldStoreAWaitingAppendOnceTheBacklogIsCommitted() {
        CompletableFuture<Answer> waiting = append(LARGE, 1);
        cluster.time.advance(500);
        assertThat(cluster.end()).isEqualTo(end);

        cluster.losesEntries = false;

        assertThat(cluster.await(waiting).status()).isEqualTo(200);
        assertThat(cluster.end()).isEqualTo(end + 1);
    }

    @Test
    void shouldNotParseALargeBodyThatCouldNotWait() {
        append(LARGE, 1);
        String malformed = LARGE + '"';
        HeapBudget heap = cluster.primary.beans.get(ClientHeap.class).budget();
        assertThat(cluster.await(append(malformed, 1)).status()).isEqualTo(400);

        try (HeapBudget.Lease waiting = heap.lease("backlog")) {
            assertThat(waiting.resize(heap.bytes() / 4 * 3 - 3 * LARGE.length()))
                    .isTrue();
            assertThat(cluster.await(append(malformed, 1)).status()).isEqualTo(429);
        }
    }

    @Test
    void shouldLetASmallAppendPassTheLargeOnes() {
        CompletableFuture<Answer> large = append(LARGE, 1);

        assertThat(cluster.await(append("small", 1)).status()).isEqualTo(200);
        assertThat(large).isNotDone();
    }

    @Test
    void shouldBoundSmallAppendsThatWaitForNoMajority() {
        List<CompletableFuture<Answer>> answers = Stream.generate(
                        () -> post(cluster.primary, "append", "x".repeat(10_000), 1, 600))
                .limit(200)
                .toList();

        assertThat(answers.stream().map(cluster::await).filter(answer -> answer.status() == 200))
                .hasSizeBetween(100, 110);
    }

    @Test
    void shouldAdmitMoreAtOnceWhileTheClusterCommitsQuickly() {
        cluster.losesEntries = false;
        for (int i = 0; i < 10; i++) {
            cluster.await(append(LARGE, 3));
        }
        long before = cluster.end();
        cluster.losesEntries = true;

        List<CompletableFuture<Answer>> burst =
                Stream.generate(() -> append(LARGE, 1)).limit(5).toList();

        assertThat(cluster.end()).isEqualTo(before + burst.size());
    }

    private CompletableFuture<Answer> append(String message, int w) {
        return post(cluster.primary, "append", message, w, 5_000);
    }

    private static CompletableFuture<Answer> post(
            SampleServer server, String path, String message, int w, int timeoutMs) {
        String body = "{\"message\":\"%s\",\"w\":%d,\"timeoutMs\":%d}".formatted(message, w, timeoutMs);
        Map<String, List<String>> headers = Map.of(
                "Authorization", List.of("ann log-writer"),
                "Content-Type", List.of("appends".equals(path) ? JsonBody.ND_JSON : "application/json"));
        return server.post(new ForwardedRequest("/api/v1/" + path, headers, body.getBytes(UTF_8)));
    }
}
