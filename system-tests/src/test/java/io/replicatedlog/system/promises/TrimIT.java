package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Trimming deletes the oldest entries on every node. {@link StreamsIT} restarts and refills trimmed nodes. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
class TrimIT {

    @BeforeEach
    void empty(LibertyCluster cluster) {
        assertThat(cluster.primary().client().post("/api/test/clean", "").status())
                .isEqualTo(200);
        cluster.awaitAllCaughtUp();
    }

    @Test
    void shouldTrimEveryNodeAndEraseTheMessages(LibertyCluster cluster) {
        appendFive(cluster);
        LogClient secondary = cluster.secondary(1).client();

        assertThat(secondary
                        .post("/api/v1/trim", "{\"before\":5,\"dryRun\":true}")
                        .body())
                .startsWith("{\"start\":0,\"entries\":5,");
        for (String unclear : List.of("{}", "{'before':5,'dryrun':true}", "{'before':5,'dryRun':'true'}")) {
            assertThat(secondary
                            .post("/api/v1/trim", unclear.replace('\'', '"'))
                            .status())
                    .as(unclear)
                    .isEqualTo(400);
        }
        assertThat(cluster.primary().client().cluster().getInt("start")).isZero();

        assertThat(trim(secondary, 3).json().getInt("start")).isEqualTo(3);
        assertThat(trim(secondary, 1).json().getInt("start")).isEqualTo(3);
        LogClient.Answer tooFar = trim(secondary, 6);
        assertThat(tooFar.status()).isEqualTo(409);
        assertThat(tooFar.problem()).endsWith("beyond-committed");
        assertThat(secondary.post("/api/v1/trim", "{\"before\":-1}").status()).isEqualTo(400);
        assertThat(secondary.get("/api/v1/backup?from=6").problem()).endsWith("beyond-committed");
        assertThat(secondary.get("/api/v1/backup?from=x").problem()).endsWith("bad-request");

        awaitStart(cluster, 3);
        cluster.nodes().forEach(node -> assertTrimmedTo3(node.client()));

        await("the trimmed messages are erased")
                .atMost(Duration.ofMinutes(1))
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.segments().get(0).endsWith("00000000000000000003.log")));
        cluster.nodes().forEach(node -> assertTrimmedTo3(node.client()));
    }

    @Test
    void shouldTakeUnreadEntriesFromAConsumerOnlyByForce(LibertyCluster cluster) {
        LogClient secondary = cluster.secondary(1).client();
        appendFive(cluster);
        assertThat(secondary
                        .post(
                                "/api/v1/streams/consumer:slow",
                                "{\"message\":\"{\\\"streams\\\":\\\"order-*\\\",\\\"next\\\":0}\"}")
                        .status())
                .isEqualTo(200);
        assertThat(secondary
                        .post("/api/v1/streams/order-1", "{\"message\":\"unread\"}")
                        .status())
                .isEqualTo(200);

        for (String unforced : new String[] {"{\"before\":7}", "{\"before\":7,\"archived\":true}"}) {
            assertThat(secondary.post("/api/v1/trim", unforced).body()).contains("cannot-trim", "(slow)");
        }

        assertThat(cluster.primary().client().cluster().getInt("start")).isZero();
        assertThat(secondary
                        .post("/api/v1/trim", "{\"before\":7,\"force\":true}")
                        .json()
                        .getInt("start"))
                .isEqualTo(7);
    }

    private static void appendFive(LibertyCluster cluster) {
        for (String message : new String[] {"a", "b", "c", "d", "e"}) {
            assertThat(cluster.primary().client().append(message, 3).status()).isEqualTo(200);
        }
    }

    private static LogClient.Answer trim(LogClient client, long before) {
        return client.post("/api/v1/trim", "{\"before\":" + before + "}");
    }

    private static void awaitStart(LibertyCluster cluster, int start) {
        await().atMost(Duration.ofSeconds(30))
                .until(() -> cluster.nodes().stream()
                        .map(LibertyNode::client)
                        .allMatch(client -> client.cluster().getInt("start") == start));
    }

    private static void assertTrimmedTo3(LogClient client) {
        assertThat(client.messages()).containsExactly("d", "e");
        assertThat(client.get("/api/v1/entries?from=3").json().getInt("start")).isEqualTo(3);
        for (String below : new String[] {"/entries/2", "/entries?from=2", "/messages?from=0", "/backup?from=2"}) {
            LogClient.Answer answer = client.get("/api/v1" + below);
            assertThat(answer.status()).as(below).isEqualTo(410);
            assertThat(answer.problem()).endsWith("trimmed");
            assertThat(answer.json().getInt("start")).isEqualTo(3);
        }
    }
}
