package io.replicatedlog.system.alerts;

import static io.replicatedlog.system.alerts.Prometheus.label;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.faults.NodeDisk;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Faults of senders, consumers, credentials and scheduled jobs raise their alerts, on nodes with TLS and tokens. {@link Timeline} says
 * how the real samples are laid out over time.
 *
 * <p>The first test needs a log without a backup, and the evidence needs one that has not been trimmed.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
@OutsidePrograms
class ClientAlertsIT {

    private static final String ADMIN = "log-admin";
    private static final String UNREAD = "replicatedlog_consumer_unread_age_seconds";

    @RegisterExtension
    static final Prometheus PROMETHEUS = new Prometheus();

    @AutoClose
    private static SecuredCluster cluster;

    @TempDir
    private Path folder;

    private Member primary;
    private Member secondary;
    private Scrape healthy;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = new SecuredCluster("client-alerts", Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "2000"));
        cluster.start();
        cluster.members.forEach(member -> PROMETHEUS.watch(member.url(), member.admin()));
    }

    @BeforeEach
    void nameTheNodes() {
        primary = cluster.awaitPrimary();
        secondary = cluster.members.get((cluster.members.indexOf(primary) + 1) % 3);
        healthy = PROMETHEUS.scrape();
    }

    /** Each node's first rejection must be enough. */
    @ParameterizedTest
    @EnumSource(names = {"INGEST", "OTLP"})
    @Raises("IngestRefused")
    void shouldAlertOnOneRejectedEvent(Endpoint endpoint) {
        for (Member called : List.of(primary, secondary)) {
            Scrape before = PROMETHEUS.scrape();

            assertThat(endpoint.append(called.admin(), "x".repeat(1_200_000)).status())
                    .isIn(413, 422);

            PROMETHEUS.assertFires(
                    PROMETHEUS.observeOnce(before), "IngestRefused", ofMinutes(2), label("problem", "too-large"));
        }
    }

    @Test
    @Raises("IngestRefused")
    void shouldAlertOnALogRecordThatIsRejectedAlone() {
        String batch = "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{},{\"eventName\":\"%s\"}]}]}]}";

        succeeds(secondary
                .admin()
                .post("/api/v1/ingest/orders/v1/logs?invalid=refuse", batch.formatted("x".repeat(1_200_000))));

        PROMETHEUS.assertFires(
                PROMETHEUS.observeOnce(healthy), "IngestRefused", ofMinutes(2), label("problem", "too-large"));
    }

    @ParameterizedTest
    @EnumSource
    @Raises("TokensRefused")
    void shouldAlertOnAWriterWhoseTokenIsRejected(Endpoint endpoint) {
        Map<String, String> tokens = Map.of(
                "expired-token", cluster.tokens.of("log-writer", Tokens.ISSUER, ofHours(-1)),
                "missing-role", cluster.tokens.named("shop", "log-writer:invoices"));
        for (Member called : List.of(primary, secondary)) {
            tokens.forEach((reason, token) -> {
                LogClient writer = called.admin().with(token);

                Timeline timeline = PROMETHEUS.observe(PROMETHEUS.scrape(), () -> endpoint.append(writer, "rejected"));

                PROMETHEUS.assertFires(timeline, "TokensRefused", ofMinutes(18), label("reason", reason));
            });
        }
    }

    @Test
    @Raises("TokenExpires")
    void shouldAlertOnATokenNearItsEnd() {
        String token = cluster.tokens.of("log-writer", Tokens.ISSUER, ofDays(-87), ofDays(3));

        succeeds(Endpoint.APPEND.append(secondary.admin().with(token), "soon rejected"));

        PROMETHEUS.awaitAbove(0, "replicatedlog_token_remaining_seconds");
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "TokenExpires", ofMinutes(12), label("name", "alice"));
    }

    @Test
    @Raises("CertificateExpires")
    void shouldAlertOnACertificateNearItsEnd() throws IOException, GeneralSecurityException {
        char[] password = KeyStores.PASSWORD.toCharArray();
        Path store = cluster.stores.node("old", "dns:localhost", "-87d");
        byte[] key = KeyStore.getInstance(store.toFile(), password)
                .getKey("old", password)
                .getEncoded();
        Path files = store.resolveSibling("localhost-" + secondary.port());

        Files.writeString(
                files.resolve("node.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Files.copy(store.resolveSibling("old.pem"), files.resolve("node.pem"), StandardCopyOption.REPLACE_EXISTING);

        await().atMost(ofMinutes(1)).until(() -> secondary.node().log().contains("The TLS certificate expires"));
        PROMETHEUS.assertFires(
                PROMETHEUS.observe(healthy), "CertificateExpires", ofMinutes(12), label("instance", secondary.url()));
    }

    @Test
    @Raises({"ConsumerFallsBehind", "ConsumerLostEntries"})
    void shouldAlertOnAConsumerThatHasStoppedAndIsThenOvertakenByATrim() {
        String consumer = label("consumer", "mailer");
        append("mails", "first");
        command("consume mailer mails --until-end -- true", 0);
        PROMETHEUS.awaitAbove(0, "replicatedlog_consumer_position", consumer);
        Scrape upToDate = PROMETHEUS.scrape();

        long unread = append("mails", "second");

        PROMETHEUS.awaitAbove(0, UNREAD, consumer); // both scrapes follow a survey at once, so the rate is true
        double age = PROMETHEUS.scrape().sum(UNREAD, consumer);
        Timeline stopped = PROMETHEUS.observe(upToDate, () -> PROMETHEUS.awaitAbove(age, UNREAD, consumer));
        PROMETHEUS.assertFires(stopped, "ConsumerFallsBehind", ofMinutes(10), consumer);

        trim(unread + 1);

        PROMETHEUS.awaitAbove(0, "replicatedlog_consumer_lost", consumer);
        PROMETHEUS.assertFires(PROMETHEUS.observe(stopped.second()), "ConsumerLostEntries", ofMinutes(3), consumer);
    }

    @Test
    @Raises("ConsumerHasFailedEntries")
    void shouldAlertOnADeadLetter() {
        String consumer = label("consumer", "billing");
        append("bills", "good");
        command("consume billing bills --until-end --attempts 1 -- grep -q good", 0);
        PROMETHEUS.awaitAbove(0, "replicatedlog_consumer_position", consumer);
        Scrape working = PROMETHEUS.scrape();

        append("bills", "poison");
        command("consume billing bills --until-end --attempts 1 -- grep -q good", 0);

        PROMETHEUS.awaitAbove(0, "replicatedlog_consumer_failed_entries", consumer);
        PROMETHEUS.assertFires(PROMETHEUS.observe(working), "ConsumerHasFailedEntries", ofMinutes(3), consumer);
    }

    @Test
    @Raises("ConsumersUnmeasured")
    void shouldAlertOnAnInvalidPosition() {
        append("consumer:broken", "{\"streams\":\"*\",\"next\":999999999}");

        PROMETHEUS.awaitAbove(0, "replicatedlog_consumer_invalid");
        PROMETHEUS.assertFires(PROMETHEUS.observe(healthy), "ConsumersUnmeasured", ofMinutes(17));
    }

    /** First the timer stops after a good run, then the token lacks a role, and then an operator removes a sealed entry. */
    @Test
    @Order(3)
    @Raises({"EvidenceDiffers", "EvidenceNotVerified"})
    void shouldAlertOnEvidenceThatIsNotVerifiedOrDiffers() throws IOException {
        long sealed = append("audit-1", "signed in");
        String evidence = folder.resolve("evidence") + " --key " + folder.resolve("auditor.key");
        command("audit init " + evidence + " --streams audit-*", 0);
        command("audit seal " + evidence, 0);
        VerifyUnit unit = new VerifyUnit(folder);
        PROMETHEUS.watch("auditor", unit::metrics);
        try {
            unit.run(program -> cluster.connect(program, ADMIN));
            Scrape verified = PROMETHEUS.scrape();
            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(verified), "EvidenceNotVerified", ofHours(29));

            unit.run(program -> cluster.connect(program, "log-reader:orders"));
            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(verified), "EvidenceNotVerified", ofMinutes(125));

            trim(sealed + 1);
            unit.run(program -> cluster.connect(program, ADMIN));
            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(verified), "EvidenceDiffers", ofMinutes(2));
        } finally {
            PROMETHEUS.forget("auditor");
        }
    }

    /** First no backup has ever run, and then the timer stops after one. */
    @Test
    @Order(1)
    @Raises("BackupOverdue")
    void shouldAlertOnALogWithoutARecentBackup() {
        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(healthy), "BackupOverdue", ofHours(27));

        command("backup " + folder + "/archive/", 0);

        PROMETHEUS.awaitAbove(0, "replicatedlog_last_backup_timestamp_seconds");
        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(PROMETHEUS.scrape()), "BackupOverdue", ofHours(27));
    }

    @Test
    @Order(2)
    @Raises("BackupFails")
    void shouldAlertOnAFailedUpload() {
        command("backup " + folder + "/archive/", 0);
        Scrape stored = PROMETHEUS.scrape();
        append("orders", "not uploaded");

        command("backup " + folder + "/archive/ --upload no-such-remote:logs", 1);

        PROMETHEUS.assertFires(PROMETHEUS.observeOnce(stored), "BackupFails", ofMinutes(33));
    }

    @Test
    @Order(2)
    @Raises("BackupFails")
    void shouldAlertOnAnArchiveWhoseDiskIsFull() {
        Optional<NodeDisk> mounted = NodeDisk.mount(folder);
        assumeTrue(mounted.isPresent(), "this machine allows mounts");
        try (NodeDisk disk = mounted.orElseThrow()) {
            command("backup " + folder + "/archive/", 0);
            Scrape stored = PROMETHEUS.scrape();
            disk.fill();
            append(
                    "orders",
                    Stream.generate(UUID::randomUUID).limit(3_000).toList().toString());

            command("backup " + folder + "/archive/", 1);

            PROMETHEUS.assertFires(PROMETHEUS.observeOnce(stored), "BackupFails", ofMinutes(33));
        }
    }

    private long append(String stream, String message) {
        return succeeds(primary.admin().append(stream, message, "all", 30_000)).offset();
    }

    private void trim(long before) {
        succeeds(primary.admin().post("/api/v1/trim", "{\"force\":true,\"before\":" + before + "}"));
    }

    private static void command(String line, int status) {
        cluster.command(line, ADMIN).output(status);
    }

    private static Answer succeeds(Answer response) {
        assertThat(response.status()).as(response::body).isEqualTo(200);
        return response;
    }
}
