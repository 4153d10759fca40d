package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Tokens;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, a limited token keeps its limits, and each entry names its writer. */
@Alone
class UpgradeWithTokensIT {

    private final Tokens tokens = new Tokens();
    private final String limited = tokens.named("orders", "log-writer:order-*", "log-reader:order-*");
    private final String unlimited = tokens.named("legacy", "log-writer");

    @Test
    void shouldKeepTheLimitsAndTheWriterInEitherRole() throws IOException {
        try (LibertyNode updated = updated();
                LibertyNode old = old(updated)) {
            LogClient admin = updated.client().with(tokens.of("log-admin"));
            updated.launch();
            old.launch().awaitReady();
            updated.awaitReady();
            awaitAppend(updated, unlimited, "first");

            assertLimits(old, updated);
            assertThat(admin.promote(updated.url()).status()).isEqualTo(200);
            assertLimits(updated, old);
            upgrade(old);
            awaitAppend(old, limited, "upgraded");

            assertThat(entries(admin).stream().skip(1))
                    .containsExactly(
                            "at the primary by orders",
                            "at the secondary by orders",
                            "at the primary by orders",
                            "at the secondary by orders",
                            "upgraded by orders");
        }
    }

    private void assertLimits(LibertyNode primary, LibertyNode secondary) {
        for (LibertyNode node : List.of(primary, secondary)) {
            awaitAppend(node, limited, node == primary ? "at the primary" : "at the secondary");
            assertThat(append(node, "salary-1")).isEqualTo(403);
            await().atMost(Duration.ofMinutes(1)).until(() -> primary.log().contains("uses a channel"));
        }
    }

    private LibertyNode updated() throws IOException {
        return LibertyCluster.node(
                "upgrade-with-tokens", "updated", LibertyCluster.with(secured(), Map.of("APP_MODE", "SECONDARY")));
    }

    private LibertyNode old(LibertyNode secondary) throws IOException {
        Map<String, String> released = LibertyCluster.with(secured(), LastRelease.build());
        return LibertyCluster.node(
                "upgrade-with-tokens",
                "old",
                LibertyCluster.with(released, Map.of("APP_MODE", "PRIMARY", "SECONDARY_URLS", secondary.url())));
    }

    private Map<String, String> secured() throws IOException {
        Path key = Path.of("target/system-tests/upgrade-with-tokens.pem").toAbsolutePath();
        return Map.of(
                "CLIENT_AUTHENTICATION", "jwt",
                "MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES",
                "MP_JWT_VERIFY_ISSUER", Tokens.ISSUER,
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION", tokens.writePublicKey(key).toString(),
                "REPLICATEDLOG_CLUSTER_SECRET", "a-secret-of-the-cluster",
                "REPLICATEDLOG_FAILOVER", "manual");
    }

    private static void upgrade(LibertyNode old) {
        old.stop();
        old.configure(Map.of("WLP_USER_DIR", ""));
        old.launch().awaitReady();
    }

    private static List<String> entries(LogClient admin) {
        return admin.get("/api/v1/entries").json().getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                .map(entry -> entry.getString("message") + " by " + entry.getString("by", "unknown"))
                .toList();
    }

    private int append(LibertyNode node, String stream) {
        return node.client().with(limited).append(stream, "limited", 2, 30_000).status();
    }

    /** Repeats only while the log has no primary, or is read-only. */
    private static void awaitAppend(LibertyNode node, String token, String message) {
        LogClient.Answer answer = await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> node.client().with(token).append("order-1", message, 2, 30_000),
                        last -> last.status() != 503);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }
}
