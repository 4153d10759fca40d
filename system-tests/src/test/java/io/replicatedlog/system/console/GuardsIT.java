package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.Tokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;

/** The guards of real nodes, as the API, the commands and the console show them. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class GuardsIT {

    private static final String FORBIDDEN =
            "this node has no log, and replicatedlog.create-log=false forbids a new one";
    private static final Path BACKUP = Release.WITH_PACKAGES.file("data/full.backup");
    private static final Duration SOON = Duration.ofSeconds(60);

    private final Tokens tokens = new Tokens();

    @Test
    void shouldSayWhyAnEmptyNodeFoundsNoLogAndStartAfterARestore() {
        try (LibertyNode node = LibertyCluster.node(
                "no-new-log",
                "alone",
                Map.of("REPLICATEDLOG_CREATE_LOG", "false", "REPLICATEDLOG_TESTING_API_ENABLED", "true"))) {
            LogClient client = node.launch().client();
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> client.cluster().containsKey("role"));

            LogClient.Answer append = client.append("placed", 1);
            assertThat(append.status()).isEqualTo(503);
            assertThat(append.body()).contains(FORBIDDEN);
            assertThat(client.post("/api/v1/trim", "{\"before\":0}").body()).contains(FORBIDDEN);
            assertThat(client.cluster().getString("readOnlyReason")).contains(FORBIDDEN);
            assertThat(node.log()).contains(FORBIDDEN);
            assertThat(command(node, "status").output(1)).contains("The log accepts no appends", FORBIDDEN);
            assertThat(command(node, "promote " + node.url() + " --timeout 5").output(1))
                    .contains(FORBIDDEN);
            assertThat(client.cluster()).doesNotContainKey("logId");
            assertThat(client.get("/api/v1/streams/order-1").body()).contains("not-ready", "create-log=false");

            node.kill();
            node.moveDataAway();
            Program.jar("restore", BACKUP.toString(), node.data().toString()).output();
            node.launch().awaitReady();

            assertThat(client.append("paid", 1).offset()).isPositive();
            assertThat(client.post("/api/test/clean", "{}").body()).contains("cannot be emptied", "create-log=false");
            assertThat(client.end()).isPositive();
        }
    }

    @Test
    void shouldShowTheRulesAndNameTheNodeThatLacksThemInEitherRole() {
        Map<String, String> secured = Map.of(
                "CLIENT_AUTHENTICATION", "jwt",
                "MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES",
                "MP_JWT_VERIFY_ISSUER", Tokens.ISSUER,
                "MP_JWT_VERIFY_PUBLICKEY", tokens.keySet(),
                "REPLICATEDLOG_CLUSTER_SECRET", "a-secret-of-the-cluster",
                "REPLICATEDLOG_FAILOVER", "manual",
                "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000");
        try (LibertyNode lax = LibertyCluster.node("shown-rules", "lax", secured);
                LibertyNode guarded = LibertyCluster.node("shown-rules", "guarded", secured)) {
            String withWithdrawnKey = tokens.keySet()
                    .replaceFirst("]\\s*}\\s*$", "," + new Tokens().keySet().replaceFirst("^[^\\[]*\\[", ""));
            lax.configure(Map.of("APP_MODE", "SECONDARY", "MP_JWT_VERIFY_PUBLICKEY", withWithdrawnKey));
            guarded.configure(Map.of(
                    "SECONDARY_URLS", lax.url(),
                    "REPLICATEDLOG_CREATE_LOG", "false",
                    "REPLICATEDLOG_KEEP", "90d",
                    "REPLICATEDLOG_EXPIRE", "mail-*=9y",
                    "REPLICATEDLOG_RETENTION_BYTES", "5000000"));
            Program.jar("restore", BACKUP.toString(), guarded.data().toString()).output();
            lax.launch();
            guarded.launch();
            LogClient admin = guarded.client().with(tokens.of("log-admin"));
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> admin.append("both have it", 2, 1_000).status() == 200);
            await().atMost(SOON).until(() -> admin.secondaries().get(0).containsKey("otherRules"));

            String kinds = "expire, retention, keep, create-log, keys";
            assertThat(command(guarded, "status").output())
                    .containsPattern(lax.url() + " .* other rules: " + kinds + "\n")
                    .contains("Expiry: mail-*=9y\nRetention: 5000000 bytes\nKeep: 90d\nNo new log");
            assertThat(admin.get("/metrics").body())
                    .containsPattern("replicatedlog_guard\\{.*setting=\"keep\".*} 1")
                    .containsPattern("replicatedlog_guard\\{.*setting=\"create-log\".*} 1");

            ChromeDriver browser = Browser.start();
            try {
                ConsolePage page = new ConsolePage(browser);
                page.open(guarded.url() + "/#cluster");
                page.click("#token-form input");
                page.press(tokens.of("log-admin"), Keys.ENTER);
                page.awaitText("#rules", "expires mail-*=9y · retention 5,000,000 bytes · keep 90d · no new log");
                page.click("#operate summary");
                page.click("#next option:last-child");
                page.click("#operate form[name=lead] button");
                page.awaitText("#confirm", "other rules than the present primary (" + kinds + ")");
                page.press(Keys.ESCAPE);

                assertThat(command(guarded, "promote " + lax.url()).output()).contains("(" + kinds + ")");

                page.awaitText("#nodes li", "lacks guards of this node: create-log");
                page.awaitText("#rules", ": keep 90d");
                assertThat(command(lax, "status").output())
                        .containsPattern(lax.url() + " +primary .* lacks guards of other nodes: create-log\n");
            } finally {
                browser.quit();
            }
        }
    }

    private Program command(LibertyNode node, String line) {
        return Program.jar(line.split(" "))
                .with("REPLICATEDLOG_URL", node.url())
                .with("REPLICATEDLOG_TOKEN", tokens.of("log-admin"));
    }
}
