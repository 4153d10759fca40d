package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

/**
 * The procedure of existing programs that test against this log: they empty every node, block replication to one secondary, append
 * with each write concern, and compare what the nodes hold. No step waits for the cluster to settle.
 */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class CleanBetweenTestsIT {

    private static LibertyCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = LibertyCluster.start(
                "clean",
                2,
                Map.of(
                        "REPLICATEDLOG_TESTING_API_ENABLED", "true",
                        "HEALTHCHECK_PERIOD_MILLISECOND", "500",
                        "REQUEST_TIMEOUT_MILLISECONDS", "100"));
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @RepeatedTest(40)
    void shouldAcceptAppendsImmediatelyAfterTheLogWasEmptied() {
        LogClient primary = cluster.primary().client();
        LibertyNode blocked = cluster.secondary(2);
        for (LibertyNode node : List.of(cluster.secondary(1), blocked, cluster.primary())) {
            assertThat(node.client().post("/api/test/clean", "").status()).isEqualTo(200);
        }

        block(blocked, true);
        Answer one = primary.append("one", 1);
        assertThat(one.status()).as(one.body()).isEqualTo(200);
        assertThat(primary.append("two", 2).status()).isEqualTo(200);
        CompletableFuture<Answer> three = primary.appendAsync("three", 3);
        assertThat(blocked.client().messages()).isEmpty();
        block(blocked, false);

        assertThat(three)
                .succeedsWithin(Duration.ofSeconds(10))
                .extracting(Answer::status)
                .isEqualTo(200);
        for (LibertyNode node : cluster.nodes()) {
            await().atMost(Duration.ofSeconds(5))
                    .until(node.client()::messages, List.of("one", "two", "three")::equals);
        }
    }

    @RepeatedTest(5)
    void shouldForgetStreamsWithTheLog() {
        LogClient primary = cluster.primary().client();
        assertThat(primary.post("/api/test/clean", "").status()).isEqualTo(200);

        Answer first = primary.post(
                "/api/v1/append", "{\"message\":\"placed\",\"stream\":\"order\",\"expect\":{\"order\":null}}");

        assertThat(first.status()).as(first.body()).isEqualTo(200);
        assertThat(primary.messages("order")).containsExactly("placed");
    }

    private static void block(LibertyNode node, boolean enable) {
        assertThat(node.client()
                        .post("/api/test/replication_block", "{\"enable\":" + enable + "}")
                        .status())
                .isEqualTo(200);
    }
}
