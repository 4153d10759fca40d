package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The procedure of existing programs that test against this log: they empty every node, block replication to one secondary, append
 * with each write concern, and compare what the nodes hold. No step waits for the cluster to settle.
 */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Alone
@Gate
class CleanBetweenTestsIT {

    private static final int PERIOD_MS = 500;

    private static LibertyCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = LibertyCluster.start(
                "clean",
                2,
                LibertyCluster.fixedPrimary(Map.of(
                        "REPLICATEDLOG_TESTING_API_ENABLED", "true",
                        "HEALTHCHECK_PERIOD_MILLISECOND", String.valueOf(PERIOD_MS),
                        "REQUEST_TIMEOUT_MILLISECONDS", "100")));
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
        // A linearizable read would get only 100 ms here, which a cold node on a busy machine misses.
        assertThat(primary.get("/api/v1/streams/order?level=committed").body()).containsOnlyOnce("\"placed\"");
    }

    /** The scenarios in which those programs pause for a number of heartbeat periods, and then expect a result. */
    @Nested
    class WithTheirTiming {

        private static final List<String> FIVE = List.of("v", "w", "x", "y", "z");
        private static final Random PHASES = new Random(1);

        private final LogClient primary = cluster.primary().client();
        private final LibertyNode a = cluster.secondary(1);
        private final LibertyNode b = cluster.secondary(2);

        /** Each scenario meets the heartbeats at another moment. */
        @BeforeEach
        void clean() {
            cluster.secondaries().forEach(node -> block(node, false));
            cluster.awaitAllCaughtUp();
            Pause.ofMs(PHASES.nextInt(PERIOD_MS));
            for (LibertyNode node : List.of(a, b, cluster.primary())) {
                assertThat(node.client().post("/api/test/clean", "").status()).isEqualTo(200);
            }
        }

        @Test
        void shouldHaveAnAppendForAllEverywhereWithItsAnswer() {
            appendFive(3);

            assertThat(logs()).containsExactly(FIVE, FIVE, FIVE);
        }

        @Test
        void shouldGiveParallelAppendsOneOrder() {
            List<CompletableFuture<Answer>> answers =
                    FIVE.stream().map(text -> primary.appendAsync(text, 3)).toList();

            assertThat(answers).extracting(answer -> answer.join().status()).containsOnly(200);
            assertThat(primary.messages()).containsExactlyInAnyOrderElementsOf(FIVE);
            assertThat(logs()).containsOnly(primary.messages());
        }

        @Test
        void shouldPassOneBlockedNodeWithTwo() {
            block(b, true);
            appendFive(2);
            assertThat(logs()).containsExactly(FIVE, FIVE, List.of());

            release(b);

            assertThat(logs()).containsExactly(FIVE, FIVE, FIVE);
        }

        @Test
        void shouldAcceptAppendsForOneRightAfterBothAreBlocked() {
            block(a, true);
            block(b, true);
            appendFive(1);
            assertThat(logs()).containsExactly(FIVE, List.of(), List.of());

            release(a);
            release(b);

            assertThat(logs()).containsExactly(FIVE, FIVE, FIVE);
        }

        @Test
        void shouldWaitForABlockedNodeWithThree() {
            block(b, true);
            CompletableFuture<Answer> answer = primary.appendAsync("late", 3);
            Pause.ofMs(200);
            assertThat(answer).isNotDone();
            assertThat(b.client().messages()).isEmpty();

            release(b);

            assertThat(answer.join().status()).isEqualTo(200);
            assertThat(b.client().messages()).containsExactly("late");
        }

        @RepeatedTest(3)
        void shouldBeReadOnlyWithinOneAndAHalfPeriods() {
            block(a, true);
            block(b, true);
            Pause.ofMs(3 * PERIOD_MS / 2);

            Answer refused = primary.append("refused", 2, 2_000);

            assertThat(refused.status()).as(refused.body()).isEqualTo(503);
            assertThat(primary.messages()).isEmpty();
        }

        private void appendFive(int w) {
            assertThat(FIVE)
                    .extracting(text -> primary.append(text, w).status())
                    .containsOnly(200);
        }

        private void release(LibertyNode node) {
            block(node, false);
            Pause.ofMs(2 * PERIOD_MS);
        }

        private List<List<String>> logs() {
            return cluster.nodes().stream()
                    .map(node -> node.client().messages())
                    .toList();
        }
    }

    private static void block(LibertyNode node, boolean enable) {
        assertThat(node.client()
                        .post("/api/test/replication_block", "{\"enable\":" + enable + "}")
                        .status())
                .isEqualTo(200);
    }
}
