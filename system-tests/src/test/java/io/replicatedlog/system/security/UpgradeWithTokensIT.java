package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.released.Release;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** During a rolling upgrade, a limited token keeps its limits. Release 0.3.0 refuses it, and writers are recorded once that release is gone. */
@Alone
class UpgradeWithTokensIT {

    private final Tokens tokens = new Tokens();
    private final String limited = tokens.named("orders", "log-writer:order-*", "log-reader:order-*");
    private final String unlimited = tokens.named("legacy", "log-writer");

    @Test
    void shouldNeverWidenALimitedToken() throws IOException {
        try (LibertyNode updated = updated(Release.WITH_CONSUMERS);
                LibertyNode old = old(Release.WITH_CONSUMERS, updated)) {
            LogClient admin = updated.client().with(tokens.of("log-admin"));
            updated.launch();
            old.launch().awaitReady();
            updated.awaitReady();

            awaitAppend(updated, unlimited, "to the old primary");
            assertThat(List.of(append(old, "order-1"), append(updated, "order-1")))
                    .containsOnly(403);
            assertThat(old.client().with(limited).get("/api/v1/streams/order-1").status())
                    .isEqualTo(403);

            assertThat(admin.promote(updated.url()).status()).isEqualTo(200);
            awaitAppend(old, unlimited, "through the old secondary");
            assertThat(List.of(append(old, "order-1"), append(updated, "salary-1"), append(updated, "order-1")))
                    .containsExactly(403, 403, 200);

            upgrade(old);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> (updated.log() + old.log()).contains("records of version 3"));
            awaitAppend(old, limited, "upgraded");

            assertThat(entries(admin))
                    .containsExactly(
                            "to the old primary by unknown",
                            "through the old secondary by unknown",
                            "limited by unknown",
                            "upgraded by orders");
        }
    }

    static Stream<Release> withLimitedTokens() {
        return Release.WITH_ERASURES.andLater();
    }

    @ParameterizedTest
    @MethodSource("withLimitedTokens")
    void shouldKeepTheLimitsAndTheWriterInEitherRole(Release release) throws IOException {
        try (LibertyNode updated = updated(release);
                LibertyNode old = old(release, updated)) {
            LogClient admin = updated.client().with(tokens.of("log-admin"));
            updated.launch();
            old.launch().awaitReady();
            updated.awaitReady();
            awaitAppend(updated, unlimited, "first");
            await().atMost(Duration.ofMinutes(1)).until(() -> old.log().contains("records of version 3"));

            assertLimits(release, old, updated);
            assertThat(admin.promote(updated.url()).status()).isEqualTo(200);
            assertLimits(release, updated, old);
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

    private void assertLimits(Release release, LibertyNode primary, LibertyNode secondary) {
        for (LibertyNode node : List.of(primary, secondary)) {
            awaitAppend(node, limited, node == primary ? "at the primary" : "at the secondary");
            assertThat(append(node, "salary-1")).isEqualTo(403);
            if (release.hasChannels()) {
                await().atMost(Duration.ofMinutes(1)).until(() -> primary.log().contains("uses a channel"));
            }
        }
    }

    private LibertyNode updated(Release release) throws IOException {
        return LibertyCluster.node(
                "upgrade-with-tokens-" + release,
                "updated",
                LibertyCluster.with(secured(), Map.of("APP_MODE", "SECONDARY")));
    }

    private LibertyNode old(Release release, LibertyNode secondary) throws IOException {
        Map<String, String> released = LibertyCluster.with(secured(), LastRelease.build(release));
        return LibertyCluster.node(
                "upgrade-with-tokens-" + release,
                "old",
                LibertyCluster.with(released, Map.of("APP_MODE", "PRIMARY", "SECONDARY_URLS", secondary.url())));
    }

    private Map<String, String> secured() throws IOException {
        Path key = Path.of("target/system-tests/upgrade-with-tokens.pem").toAbsolutePath();
        return Map.of(
                "CLIENT_AUTHENTICATION", "jwt",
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
