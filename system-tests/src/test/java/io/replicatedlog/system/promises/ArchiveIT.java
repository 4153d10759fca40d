package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Bucket;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Archives of a log with TLS and tokens. The commands reach only a secondary. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class ArchiveIT {

    private static final String BACKUP = "log-backup";
    private static final String ADMIN = "log-admin";

    private SecuredCluster cluster;
    private Member primary;
    private Member secondary;

    @TempDir
    private Path folder;

    @BeforeEach
    void emptyTheLog(SecuredCluster shared) {
        cluster = shared;
        destroyTheLog();
    }

    private void destroyTheLog() {
        assertThat(cluster.awaitPrimary().admin().post("/api/test/clean", "").status())
                .isEqualTo(200);
        primary = cluster.awaitPrimary();
        secondary = cluster.members.get(primary == cluster.members.get(0) ? 1 : 0);
    }

    @Test
    void shouldReadVerifyAndRestoreFromTheBucketAlone() throws IOException {
        String day;
        long erasure;
        try (Bucket bucket = new Bucket(folder)) {
            append("order-1", "billed");
            append("audit-1", "too early");
            assertThat(run(ADMIN, "consume billing order-* --until-end -- cat")).isEqualTo("billed");
            run(BACKUP, "backup archive/");
            day = "--since " + append("audit-1", "login");
            append("audit-2", "of an erased customer");
            append("order-2", "not billed yet");
            run(ADMIN, "audit init evidence --key key");
            run(ADMIN, "audit seal evidence --key key");
            day += " --until " + append("audit-1", "too late");
            run(BACKUP, "backup archive/");
            assertThat(run(ADMIN, "trim --archived archive --keep 1d"))
                    .startsWith("Deleted 0 entries: no entry is both archived and older than 1d");
            erasure = primary.admin().end();
            assertThat(primary.admin()
                            .post("/api/v1/erase", "{\"streams\":\"audit-2\",\"reason\":\"asked\"}")
                            .status())
                    .isEqualTo(200);
            run(ADMIN, "audit seal evidence --key key");
            run(BACKUP, "backup archive/");
            long archived = primary.admin().end();
            append("audit-1", "not archived");

            bucket.create("logs");
            rclone(bucket, "copy", "--immutable", "--checksum", "--exclude", ".*", "archive", "s3:logs/archive");
            assertThat(as(ADMIN, "trim --archived archive --keep 0s").output(1)).contains("(billing)");
            assertThat(run(ADMIN, "trim --archived archive --keep 0s --force"))
                    .contains("The log starts at offset " + archived + "\n");
            destroyTheLog();
            assertThat(as(BACKUP, "backup archive/").output(1)).contains("is an archive of another log");
            rclone(bucket, "copy", "s3:logs/archive", "fetched");
        }

        assertThat(run("", "read audit-* --backup fetched " + day))
                .isEqualTo("login\nErased entries of audit-* are left out\n");
        assertThat(run("", "audit verify evidence --keep 0s --backup fetched")).contains("entries match");
        try (LibertyNode restored = LibertyCluster.node("archive", "restored", Map.of())) {
            assertThat(run("", "restore fetched " + restored.data() + " --until " + erasure))
                    .contains("Repeated: erasure " + erasure);
            restored.launch().awaitReady();
            assertThat(Program.jar("consume", "billing", "order-*", "--until-end", "--url", restored.url(), "--", "cat")
                            .output())
                    .isEqualTo("not billed yet");
            assertThat(Program.jar(
                                    "consume",
                                    "copies",
                                    "audit-2",
                                    "--erasures",
                                    "--until-end",
                                    "--url",
                                    restored.url(),
                                    "--",
                                    "cat")
                            .output())
                    .startsWith("{\"streams\":\"audit-2\"");
            assertThat(Program.jar("backup", "fetched/", "--erase-after", "0s", "--url", restored.url())
                            .in(folder)
                            .output())
                    .contains("continues with log", "Removed erased messages from 1 part");
            assertThat(run("", "check fetched")).contains("also keeps the entries from offset " + erasure);
        }
    }

    /** The commands are those of the manual. */
    @Test
    void shouldLeaveNoVersionOfAReplacedArchiveInTheBucket() throws IOException {
        append("customer-1", "lives at 1 Main Street");
        run(BACKUP, "backup archive/");
        try (Bucket bucket = new Bucket(folder)) {
            bucket.create("logs");
            rclone(bucket, "backend versioning s3:logs Enabled".split(" "));
            rclone(bucket, "copy", "archive", "s3:logs/20260301T020000Z");
            rclone(bucket, "copy", "archive", "s3:logs/20260301T020000Z0");
            List<String> manual = Files.readAllLines(Path.of("docs/compliance/archives.md")).stream()
                    .filter(line ->
                            line.matches(" *rclone .* s3:logs/20260301T020000Z/( +#.*)?") && !line.contains("copy"))
                    .map(line -> line.replaceAll("^ *rclone | +#.*", ""))
                    .toList();
            assertThat(manual).hasSize(3);

            rclone(bucket, manual.get(0).split(" "));
            assertThat(rclone(bucket, manual.get(2).split(" "))).contains(".part");
            rclone(bucket, manual.get(1).split(" "));

            assertThat(rclone(bucket, manual.get(2).split(" "))).doesNotContain(".part");
            assertThat(rclone(bucket, "ls", "s3:logs/20260301T020000Z0/")).contains(".part");
        }
    }

    @Test
    void shouldFollowTheLogAndContinueBehindATrimOnlyWithConsent() {
        append("events", "first");
        run(BACKUP, "backup old.backup");
        run("", "copy old.backup archive");
        try (Program following =
                as(BACKUP, "backup archive --follow --every 1s").start()) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> following.printed().contains("holds the entries"));
            append("events", "second");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> run("", "read events --backup archive").equals("first\nsecond\n"));
        }
        assertThat(Metrics.of(secondary.admin()).value("replicatedlog_last_backup_timestamp_seconds"))
                .isGreaterThan(Instant.now().minusSeconds(300).getEpochSecond());
        append("events", "lost");
        run(ADMIN, "trim --yes --force " + primary.admin().end());
        append("events", "third");

        assertThat(as(BACKUP, "backup archive").output(1)).contains("The log has trimmed", "--accept-gap");
        run(BACKUP, "backup archive --accept-gap");

        assertThat(run("", "read events --backup archive"))
                .contains("has an accepted gap")
                .endsWith("first\nsecond\nthird\n");
        assertThat(run("", "check archive")).contains("has an accepted gap", "holds the entries from offset 0");
    }

    @Test
    void shouldCountOnlyABackupThatIsStoredAndUploaded() {
        append("events", "first");
        assertThat(secondary.admin().get("/api/v1/backup").status()).isEqualTo(200);
        assertThat(as(BACKUP, "backup archive/ --upload /dev/null/bucket").output(1))
                .contains("holds the entries", "The upload to /dev/null/bucket/");

        double failed = Metrics.of(secondary.admin()).value("replicatedlog_last_backup_failure_timestamp_seconds");
        assertThat(failed).isGreaterThan(Instant.now().minusSeconds(300).getEpochSecond());
        assertThat(secondary.admin().cluster().getJsonObject("storage")).doesNotContainKey("lastBackup");

        run(BACKUP, "backup archive/ --upload bucket");

        assertThat(Metrics.of(secondary.admin()).value("replicatedlog_last_backup_timestamp_seconds"))
                .isGreaterThan(failed);
    }

    @Test
    void shouldRemoveAnErasedMessageAndTrimOnceTheNodeHasMeasuredTheTime() {
        append("customer-1", "lives at 1 Main Street");
        run(BACKUP, "backup archive/ --erase-after 1s");
        run(ADMIN, "erase --yes customer-1");
        assertThat(run(BACKUP, "backup archive/")).doesNotContain("Removed erased messages");

        await().atMost(Duration.ofMinutes(1))
                .until(() -> run(BACKUP, "backup archive/").contains("Removed erased messages from 1 part"));

        assertThat(run("log-trimmer", "trim --archived archive/ --keep 1s"))
                .contains("The log starts at offset " + primary.admin().end() + "\n");
    }

    @Test
    void shouldEraseMessagesThatOnlyTheArchiveHas() {
        append("customer-1", "by its stream");
        long copy = primary.admin().end();
        append("failed:mailer", "{\"error\":\"by its offset\"}");
        append("customer-2", "kept");
        run(ADMIN, "audit init evidence --key key");
        run(ADMIN, "audit seal evidence --key key");
        run(BACKUP, "backup archive/");
        run(ADMIN, "trim --yes --force " + primary.admin().end());

        assertThat(as(ADMIN, "erase --yes customer-1").output(1)).contains("add --trimmed");
        assertThat(as(ADMIN, "erase --yes --offset " + copy).output(1)).contains("add --trimmed");
        assertThat(as(ADMIN, "erase --yes customer-1 --trimmed --until 2020-01-01T00:00:00Z")
                        .output(1))
                .contains("cannot have \"until\"");
        run(ADMIN, "erase --yes customer-1 --trimmed");
        run(ADMIN, "erase --yes --trimmed --offset " + copy);
        run(ADMIN, "audit seal evidence --key key");
        run(BACKUP, "backup archive/");
        run("", "copy archive clean");

        assertThat(new Program("sh", "-c", "cat clean/*.part | grep -aoE 'by its|kept'")
                        .in(folder)
                        .output())
                .isEqualTo("kept\n");
        assertThat(run("", "audit verify evidence --keep 0s --backup clean")).contains("2 of them erased");
    }

    /** @return the time of the entry */
    private Instant append(String stream, String message) {
        long before = System.currentTimeMillis();
        await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > before);
        return Instant.ofEpochMilli(primary.admin()
                .append(stream, message, 3, 30_000)
                .json()
                .getJsonNumber("timestamp")
                .longValue());
    }

    private String rclone(Bucket bucket, String... arguments) {
        String[] command = new String[arguments.length + 1];
        command[0] = "rclone";
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        return new Program(command)
                .with("RCLONE_CONFIG", bucket.settings())
                .in(folder)
                .output();
    }

    private String run(String role, String line) {
        return as(role, line).output();
    }

    /** @param role empty for a command that must need no node */
    private Program as(String role, String line) {
        Program program = Program.jar(line.split(" ")).in(folder);
        return role.isEmpty()
                ? program.with("REPLICATEDLOG_URL", "http://127.0.0.1:1")
                : program.with("REPLICATEDLOG_URL", secondary.url())
                        .with(
                                "REPLICATEDLOG_CACERT",
                                cluster.stores
                                        .directory()
                                        .resolve("authority.pem")
                                        .toString())
                        .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("operator", role));
    }
}
