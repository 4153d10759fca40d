package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Gate;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicate calls to a single secondary, including calls that do not come from a primary. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Gate
class SecondaryIT {

    private static final String REPLICATE = "/api/v1/internal/replicate";

    private static LibertyNode node;

    private final LogClient secondary = node.client();

    @BeforeAll
    static void startNode() {
        node = LibertyCluster.node(
                "secondary",
                "lone",
                Map.of(
                        "APP_MODE",
                        "SECONDARY",
                        "REPLICATEDLOG_TESTING_API_ENABLED",
                        "true",
                        "REPLICATEDLOG_MAX_MESSAGE_BYTES",
                        "1000"));
        node.launch().awaitReady();
    }

    @AfterAll
    static void stopNode() {
        if (node != null && node.isRunning()) {
            node.stop();
        }
    }

    @BeforeEach
    void emptyLog() {
        assertThat(secondary.post("/api/test/clean", "").status()).isEqualTo(200);
    }

    @Test
    void shouldShowOnlyEntriesWithoutAGapBeforeThem() {
        assertThat(replicate(0, "zero")).isEqualTo(1);
        assertThat(replicate(1, "one")).isEqualTo(2);
        assertThat(replicate(3, "three")).isEqualTo(2);
        assertThat(secondary.messages()).containsExactly("zero", "one");
        assertThat(secondary.cluster().getInt("heldBack")).isEqualTo(1);

        assertThat(replicate(2, "two")).isEqualTo(4);

        assertThat(secondary.messages()).containsExactly("zero", "one", "two", "three");
        assertThat(secondary.cluster().getInt("heldBack")).isZero();
    }

    @Test
    void shouldStoreARepeatedEntryOnce() {
        replicate(0, "zero");
        replicate(0, "zero");
        replicate(2, "two");
        replicate(2, "two");
        replicate(1, "one");
        replicate(1, "one");
        replicate(0, "zero");

        assertThat(secondary.messages()).containsExactly("zero", "one", "two");
    }

    @Test
    void shouldAcceptSeveralEntriesOfOneCallInAnyOrder() {
        Answer answer = secondary.post(
                REPLICATE,
                "{\"entries\":[{\"order\":2,\"message\":\"two\"},{\"order\":0,\"message\":\"zero\"},"
                        + "{\"order\":1,\"message\":\"one\"}]}");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().getInt("end")).isEqualTo(3);
        assertThat(secondary.messages()).containsExactly("zero", "one", "two");
    }

    @Test
    void shouldRefuseEntriesOfAnotherLogAndKeepItsOwn() {
        String first = "\"logId\":\"00000000-0000-0000-0000-000000000001\",\"epoch\":1,";
        String second = "\"logId\":\"00000000-0000-0000-0000-000000000002\",\"epoch\":9,";
        secondary.post(REPLICATE, "{" + first + "\"order\":0,\"message\":\"zero\"}");

        Answer refused = secondary.post(REPLICATE, "{" + second + "\"order\":0,\"message\":\"foreign\"}");

        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problem()).isEqualTo("foreign-log");
        assertThat(refused.json().getInt("end")).isEqualTo(1);
        assertThat(refused.json().getString("logId")).endsWith("1");
        assertThat(secondary.messages()).containsExactly("zero");
    }

    @Test
    void shouldRefuseMalformedBatches() {
        replicate(0, "zero");

        Answer refused = secondary.send(secondary
                .request(REPLICATE)
                .header("Content-Type", "application/vnd.replicated-log.batch")
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[1000]))
                .build());

        assertThat(refused.status()).isEqualTo(400);
        for (String body :
                new String[] {"", "{}", "{\"order\":-1,\"message\":\"x\"}", "{\"order\":1}", "{\"entries\":3}"}) {
            assertThat(secondary.post(REPLICATE, body))
                    .as(body)
                    .satisfies(answer -> assertThat(answer.status()).isEqualTo(400))
                    .satisfies(answer -> assertThat(answer.contentType()).isEqualTo("application/problem+json"));
        }
        assertThat(secondary.messages()).containsExactly("zero");
    }

    /** The limit applies only to new messages: the primary accepted these entries under a higher limit. */
    @Test
    void shouldAcceptReplicatedEntriesAboveTheLimitForNewMessages() {
        String large = "x".repeat(500_000);
        URI primary = URI.create("http://localhost:1");
        byte[] url = primary.toString().getBytes(UTF_8);
        byte[] members =
                Members.of(List.of(primary, URI.create(node.url()))).text().getBytes(UTF_8);
        ByteBuffer batch = ByteBuffer.allocate(600_000).put("RLB7".getBytes(UTF_8));
        // The log id, epoch 1, the offsets of a log with one entry, the node id, and the first offset.
        LongStream.of(0, 1, 1, 0, 0, 0, 1, 0, 0, 0, 2, 0).forEach(batch::putLong);
        batch.put((byte) 0).putShort((short) url.length).putInt(members.length);
        batch.put(url).put(members).put(RecordFormat.encode(new Entry(0, 1, 0, "", large)));

        Answer answer = secondary.send(secondary
                .request(REPLICATE)
                .header("Content-Type", "application/vnd.replicated-log.batch")
                .POST(HttpRequest.BodyPublishers.ofByteArray(batch.array(), 0, batch.position()))
                .build());

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(replicate(1, large)).isEqualTo(2);
        assertThat(secondary.messages()).containsExactly(large, large);
    }

    @Test
    void shouldNotKnowAPrimaryBeforeItsFirstCall() {
        Answer answer = secondary.append("where to?", 1);

        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.problem()).isEqualTo("primary-unknown");
    }

    private long replicate(int order, String message) {
        Answer answer = secondary.post(REPLICATE, "{\"order\":" + order + ",\"message\":\"" + message + "\"}");
        assertThat(answer.status()).isEqualTo(200);
        return answer.json().getJsonNumber("end").longValue();
    }
}
