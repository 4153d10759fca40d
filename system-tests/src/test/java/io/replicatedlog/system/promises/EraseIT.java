package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Follower;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients see of an erasure, at a secondary. */
@ExtendWith(SharedCluster.class)
class EraseIT {

    private static LibertyCluster cluster;
    private static LogClient secondary;

    @BeforeAll
    static void connect(LibertyCluster shared) {
        cluster = shared;
        secondary = cluster.secondary(1).client();
    }

    /** The erased entry lies behind the first page of the answer. */
    @Test
    void shouldSayInAHeaderThatLinesLackErasedEntries() {
        String stream = "/api/v1/streams/long-1";
        for (int i = 0; i < 2; i++) {
            secondary.post(stream, LogClient.bulk("m", 6_000, "all"));
        }
        List<String> paths = List.of(stream + "?level=linearizable", "/api/v1/entries?prefix=long-&level=linearizable");
        assertThat(paths).noneMatch(path -> lines(path).headers().containsKey("log-erased"));
        long last = secondary.append("long-1", "a secret", 3, 10_000).offset();
        secondary.post("/api/v1/erase", "{\"offset\":" + last + "}");

        for (String path : paths) {
            assertThat(lines(path).headers()).as(path).containsKey("log-erased");
            assertThat(lines(path).body()).hasLineCount(12_000);
            Answer shown = lines(path + "&erased=show");
            assertThat(shown.headers()).doesNotContainKey("log-erased");
            assertThat(shown.body())
                    .hasLineCount(12_001)
                    .endsWith("\"message\":\"\",\"stream\":\"long-1\",\"erased\":true}\n");
        }
    }

    private static Answer lines(String path) {
        return secondary.send(
                secondary.request(path).header("Accept", "application/x-ndjson").build());
    }

    @Test
    void shouldLetNoFollowerAndNoExampleTakeAPartlyErasedStreamForWhole() {
        secondary.append("account-9", "{\"cents\":100}", 3, 10_000);
        long withdrawal =
                secondary.append("account-9", "{\"cents\":-100}", 3, 10_000).offset();
        secondary.post("/api/v1/erase", "{\"offset\":" + withdrawal + "}");
        cluster.awaitAllCaughtUp();

        try (var log = io.replicatedlog.client.LogClient.of(cluster.primary().url());
                Follower ofErased = log.feed("account-9").follow(Bookmark.START, event -> {})) {
            await().until(ofErased::erased);
        }
        assertThat(new Program("python3", "-B", "examples/python/withdraw.py", "account-9", "100")
                        .with("REPLICATEDLOG_URL", cluster.secondary(1).url())
                        .output(1))
                .contains("account-9 has erased entries");
    }

    @Test
    void shouldShowNoErasedMessageInAnyRead() {
        long first = secondary.append("customer-1", "a secret", 3, 10_000).offset();
        Answer erased = secondary.post("/api/v1/erase", "{\"streams\":\"customer-1\",\"reason\":\"request 4711\"}");
        secondary.append("customer-1", "afterwards", 3, 10_000);

        assertThat(erased.body())
                .matches(
                        "\\{\"offset\":%d,.*\"before\":%<d,\"keptFiles\":\\[.*],\"erased\":\\{\"messages\":1,\"streams\":1,.*}}"
                                .formatted(first + 1));
        for (String stream : List.of("/streams/customer-1?", "/entries?prefix=customer-&")) {
            JsonObject page =
                    secondary.get("/api/v1" + stream + "level=linearizable").json();
            assertThat(page.getJsonArray("entries")).singleElement().asString().contains("afterwards");
            assertThat(page.getBoolean("erased")).isTrue();
        }
        for (String path : List.of("/entries?from=" + first, "/entries/" + first, "/entries?as=json&from=" + first)) {
            assertThat(secondary.get("/api/v1" + path).body())
                    .contains("\"message\":\"\",\"stream\":\"customer-1\",\"erased\":true")
                    .doesNotContain("secret");
        }
        assertThat(secondary.messages()).containsSubsequence("", "afterwards");
        assertThat(secondary.get("/api/v1/backup").body())
                .contains("afterwards")
                .doesNotContain("secret");
        assertThat(secondary.get("/api/v1/streams/log:erasures").body()).contains("request 4711", "\"erasure\":true");
        try (EventClient events = EventClient.of(cluster.secondary(1).url() + "/api/v1/streams/customer-1")) {
            assertThat(events.next().name()).isEqualTo("erased");
            assertThat(events.next().message()).isEqualTo("afterwards");
        }
        for (LibertyNode node : cluster.nodes()) {
            await().until(() -> node.client().cluster().getJsonObject("storage").getInt("erasedBefore") > first + 1);
            assertThat(node.client().get("/metrics").body()).containsPattern("replicatedlog_pending_erasures\\S* 0");
        }
    }

    @Test
    void shouldNameTheKeptFiles() throws IOException {
        Path kept = Files.writeString(cluster.primary().data().resolve("cut-1-2-of-epoch-1.log"), "");
        try {
            await().until(() ->
                    cluster.primary().client().get("/api/v1/cluster").body().contains("\"keptFiles\":[\"cut-1-2"));
        } finally {
            Files.delete(kept);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'streams':'unknown'}                                 | nothing-to-erase | has no stream unknown
            {'offset':1000000}                                    | beyond-committed | committed only up to
            {'streams':'*'}                                       | invalid-stream   | not empty
            {'streams':''}                                        | invalid-stream   | not empty
            {'streams':'a*b'}                                     | invalid-stream   | a prefix
            {'streams':'a*','until':'2999-01-01T00:00:00Z'}       | bad-request      | in the future
            {'streams':'a*','until':'yesterday'}                  | bad-request      | RFC 3339
            {'offset':0,'until':'2020-01-01T00:00:00Z'}           | bad-request      | either
            {'offset':0,'streams':'a'}                            | bad-request      | either
            {'offset':-1}                                         | bad-request      | offset
            {'offset':'0'}                                        | bad-request      | JSON number
            {'stream':'a'}                                        | bad-request      | Unknown parameter
            """)
    void shouldRefuseWithTheCauseAndEraseNothing(String body, String type, String cause) {
        long end = cluster.primary().client().end();

        Answer refused = secondary.post("/api/v1/erase", body.replace('\'', '"'));

        assertThat(refused.problem()).isEqualTo(type);
        assertThat(refused.json().getString("detail")).contains(cause);
        assertThat(cluster.primary().client().end()).isEqualTo(end);
    }
}
