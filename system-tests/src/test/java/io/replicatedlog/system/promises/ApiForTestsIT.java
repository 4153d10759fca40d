package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The testing API, and replication to secondaries that it brings into unusual states. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class ApiForTestsIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldCreateANewLogOnEveryNode() {
        primary.append("old", 3);
        String oldLog = primary.cluster().getString("logId");

        assertThat(primary.post("/api/test/clean", "").body()).isEqualTo("{\"role\":\"PRIMARY\",\"unreachable\":[]}");

        assertThat(primary.cluster().getString("logId")).isNotEqualTo(oldLog);
        assertThat(primary.append("new", 3).offset()).isZero();
        for (LibertyNode node : cluster.nodes()) {
            assertThat(node.client().messages()).as(node.name()).containsExactly("new");
        }
    }

    @Test
    void shouldBlockReplicationAndResumeIt() {
        LibertyNode blocked = cluster.secondary(1);
        block(blocked, true);
        assertThat(blocked.client().get("/health/live").status()).isEqualTo(503);
        cluster.awaitHealth(blocked, "UNHEALTHY");

        CompletableFuture<Answer> everywhere = primary.appendAsync("everywhere", 3);
        assertThat(primary.append("by two", 2).status()).isEqualTo(200);
        assertThat(everywhere).isNotDone();
        assertThat(blocked.client().messages()).doesNotContain("everywhere");

        block(blocked, false);
        assertThat(everywhere)
                .succeedsWithin(Duration.ofSeconds(10))
                .extracting(Answer::status)
                .isEqualTo(200);
        assertThat(blocked.client().get("/health/live").status()).isEqualTo(200);
        cluster.awaitAllCaughtUp();
        assertThat(blocked.client().messages()).isEqualTo(primary.messages());
    }

    @Test
    void shouldAnswerABlockedReplicateCallOnceReplicationResumes() {
        LibertyNode blocked = cluster.secondary(2);
        long end = blocked.client().end();
        block(blocked, true);
        CompletableFuture<Answer> hanging = CompletableFuture.supplyAsync(
                () -> blocked.client()
                        .post("/api/v1/internal/replicate", "{\"order\":" + (end + 1_000) + ",\"message\":\"far\"}"),
                Thread.ofPlatform()::start);
        assertThat(hanging).failsWithin(Duration.ofSeconds(2));

        block(blocked, false);

        assertThat(hanging)
                .succeedsWithin(Duration.ofSeconds(10))
                .extracting(Answer::status)
                .isEqualTo(200);
    }

    @Test
    void shouldRefillASecondaryThatLostItsLogBetweenHeartbeats() {
        primary.append("kept", 3);
        LibertyNode emptied = cluster.secondary(1);

        emptied.client().post("/api/test/clean", "");

        // Without an append, replication notices the loss when it asks the idle secondary for its end offset.
        await().atMost(Duration.ofSeconds(10))
                .until(() -> emptied.client().messages().equals(primary.messages()));
    }

    @Test
    void shouldAnswerOutcomeUnknownForAReplacedLogAndReportASecondaryThatKeepsIt() {
        primary.append("of the first log", 3);
        LibertyNode away = cluster.secondary(1);
        var before = away.client().messages();
        away.kill();
        CompletableFuture<Answer> waiting = primary.appendAsync("waiting", 3);
        await().until(() -> primary.cluster().getInt("waitingAppends") == 1);

        assertThat(primary.post("/api/test/clean", "").body()).contains(away.url());

        assertThat(waiting).succeedsWithin(Duration.ofSeconds(10)).satisfies(answer -> {
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.problem()).isEqualTo("outcome-unknown");
            assertThat(answer.json().getString("appended")).isEqualTo("unknown");
            assertThat(answer.headers())
                    .as("a retry could store the message twice")
                    .doesNotContainKey("Retry-After");
        });

        away.launch().awaitReady();

        await().atMost(Duration.ofSeconds(20))
                .until(() -> String.valueOf(cluster.seenByPrimary(away).get("lastError"))
                        .contains("nothing was dropped"));
        assertThat(primary.append("of the next log", 2).status()).isEqualTo(200);
        assertThat(away.client().messages()).isEqualTo(before);

        // Empties the secondary, as an operator would.
        away.client().post("/api/test/clean", "");
        cluster.awaitAllCaughtUp();
        assertThat(away.client().messages()).containsExactly("of the next log");
    }

    private static void block(LibertyNode node, boolean enable) {
        Answer answer = node.client().post("/api/test/replication_block", "{\"enable\":" + enable + "}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEqualTo("{\"enabled\":" + enable + "}");
    }
}
