package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules through HTTP, at a secondary. A change waits for five seconds here. */
class RulesIT extends SharedCluster.HealedBeforeEach {

    private static final String RULES = "/api/v1/rules";
    private static final Duration SOON = Duration.ofSeconds(30);

    private static LogClient secondary() {
        return cluster.secondaries().getFirst().client();
    }

    private static JsonObject change(String body) {
        LogClient.Answer answer = secondary().post(RULES, body.replace('\'', '"'));
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json();
    }

    @Test
    void shouldPreviewAChangeAndShowItUntilItIsCancelled() {
        primary.append("mail-1", "old", 3, 5_000);
        long end = primary.end();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat((Object) change("{'add':['expire mail-* 1s'],'dryRun':true}"))
                        .hasToString(
                                "{'state':'waiting','rules':['expire mail-* 1s'],'remainingSeconds':5,'cancelled':[],"
                                                .replace('\'', '"')
                                        + "\"deletes\":{\"expired\":1,\"trimmed\":0,\"complete\":true}}"));
        assertThat(primary.end()).isEqualTo(end);

        change("{'add':['expire mail-* 1s'],'reason':'typo'}");
        String state = primary.cluster().getJsonObject("rules").toString();
        assertThat(change("{'cancel':" + end + "}").get("cancelled")).hasToString("[" + end + "]");

        assertThat(state).contains("\"offset\":" + end, "expire mail-* 1s", "typo");
        assertThat(secondary().get(RULES).body()).doesNotContain("mail-");
    }

    @Test
    void shouldLetNeitherForceNorTheTestingApiPassAHold() {
        long held = primary.append("acme:1", "evidence", 3, 5_000).offset();
        String trim = "{\"force\":true,\"before\":" + (held + 1) + "}";
        change("{'add':['hold acme:*']}");

        assertThat(secondary().post("/api/v1/trim", trim).body()).contains("hold acme:* keeps the entries");
        assertThat(primary.post("/api/test/clean", "").body()).contains("the rule hold acme:*");
        assertThat(secondary().append("log:rules", "forged", 1, 5_000).problem())
                .isEqualTo("invalid-stream");

        assertThat(change("{'remove':['hold acme:*']}").getString("state")).isEqualTo("waiting");
        await().atMost(SOON).until(() -> !primary.cluster().containsKey("rules"));
        assertThat(secondary().post("/api/v1/trim", trim).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                        | 400 | Send one of
            {'add':['hold a'],'remove':['hold b']}    | 400 | Send one of
            {'add':'hold a'}                          | 400 | must be an array
            {'add':[]}                                | 400 | must be an array
            {'add':['hold a',7]}                      | 400 | must be an array
            {'add':['hold a','hold a b']}             | 400 | Rule 2 is invalid: write it as hold STREAMS
            {'add':['revoke eyJhbGciOiJSUzI1NiJ9']}   | 400 | incomplete or encrypted
            {'add':['hold a'],'reason':'a\\nb'}        | 400 | one line
            {'add':['hold a'],'force':true}           | 400 | force
            {'cancel':-1}                             | 400 | offset of a waiting change
            {'add':['hold a','keep 1d']}              | 409 | rules of one kind
            {'remove':['hold a']}                     | 409 | has no rule hold a
            """)
    void shouldRejectAWrongChangeWithItsCause(String body, int status, String cause) {
        long end = primary.end();

        LogClient.Answer answer = secondary().post(RULES, body.replace('\'', '"'));

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).contains(cause).doesNotContain("eyJ");
        assertThat(primary.end()).isEqualTo(end);
    }
}
