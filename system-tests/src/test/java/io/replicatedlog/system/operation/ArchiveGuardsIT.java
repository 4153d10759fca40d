package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Bucket;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore by a node's settings, the age of an archive, and erasures in buckets, with the commands of the manual and of the units. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class ArchiveGuardsIT {

    private static final Path RELEASED = Release.WITH_PACKAGES.file("data/archive");
    private static final String FOLDER = "logs/20260301T020000Z/";

    /** Long enough for five calls of rclone on a busy machine. */
    private static final Duration LOCK = Duration.ofSeconds(30);

    private final int port = LibertyCluster.freePort();
    private final String url = "https://localhost:" + port;

    @TempDir
    private Path folder;

    private Path bin;

    @BeforeEach
    void install() throws IOException {
        bin = Program.installJar(folder);
    }

    @Test
    void shouldRestoreIntoTheDirectoryOfANodeAndKeepTheAgeOfItsArchiveInABucket() throws IOException {
        try (Bucket bucket = new Bucket(folder)) {
            String config = " --config prod/localhost-" + port;
            shell("replicated-log init prod --nodes " + url
                            + "; replicated-log token a --from prod --admin --valid 1h >token")
                    .output();
            assertThat(shell("replicated-log restore " + RELEASED + config).output())
                    .contains("to before 72");
            try (Program node = shell("exec replicated-log" + config).start()) {
                await().atMost(Duration.ofMinutes(4))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> !node.isAlive() || isReady());
                assertThat(shell("replicated-log status --timeout 120").output())
                        .contains("committed 72\n");
                bucket.createWithLocks("logs");

                assertThat(runUnit(bucket, "")).doesNotContain("keeps its entries");
                assertThat(runUnit(bucket, "forever")).contains("keeps its entries forever");
                assertThat(runUnit(bucket, "7y")).contains("keeps its entries for 7 years");
                node.terminate();
                node.awaitStatus();
            }
            rclone(bucket, "rclone copy s3:logs/$(cat archive/.folder)/ fetched")
                    .output();
        }

        assertThat(shell("replicated-log check fetched").output()).endsWith("for 7 years\n");
        assertThat(shell("replicated-log prune fetched --keep 7d --yes").output(1))
                .contains("for 7 years, and --keep 7d");
    }

    @Test
    void shouldLeaveNoVersionInALockedBucketAfterAllThreeCommands() throws IOException {
        List<String> manual = Files.readAllLines(Path.of("docs/compliance/archives.md")).stream()
                .filter(line -> line.matches(" +rclone .* s3:" + FOLDER + "( +#.*)?"))
                .toList();
        assertThat(manual).hasSize(3);
        try (Bucket bucket = new Bucket(folder)) {
            bucket.createWithLocks("logs");
            rclone(bucket, "rclone copy --exclude '.*' " + RELEASED + " s3:" + FOLDER)
                    .output();
            String part = rclone(bucket, "rclone -q lsf --include '*-e0-*.part' s3:" + FOLDER)
                    .output()
                    .strip();
            Instant end = Instant.now().plus(LOCK).truncatedTo(ChronoUnit.SECONDS);
            bucket.lock(FOLDER + part, end);

            rclone(bucket, manual.get(0)).output();
            rclone(bucket, manual.get(1)).output(1);
            assertThat(rclone(bucket, "rclone ls s3:" + FOLDER).output()).contains(part);
            await().atMost(LOCK.multipliedBy(2)).until(() -> Instant.now().isAfter(end));

            assertThat(rclone(bucket, manual.get(1) + "\n" + manual.get(2)).output())
                    .as("without the first command")
                    .contains(part);
            assertThat(rclone(bucket, String.join("\n", manual)).output()).doesNotContain(".part");
        }
    }

    @Test
    void shouldRemoveAnErasedMessageFromAVersionedBucketAndNothingElse() throws IOException {
        shell("replicated-log init prod --nodes " + url
                        + "; replicated-log token a --from prod --admin --valid 1h >token")
                .output();
        try (Bucket bucket = new Bucket(folder);
                Program node = shell("exec replicated-log --config prod/localhost-" + port)
                        .start()) {
            await().atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> !node.isAlive() || isReady());
            bucket.create("logs");
            rclone(bucket, "rclone backend versioning s3:logs Enabled").output();
            shell("echo 'only in the bucket' | replicated-log append order-1 --timeout 120")
                    .output();
            runUnit(bucket, "");
            shell("mkdir moved; cp archive/*.part moved; echo 'Main Street' | replicated-log append customer-1")
                    .output();
            runUnit(bucket, "");
            shell("replicated-log audit init evidence --key key; replicated-log erase customer-1 --yes;"
                            + " replicated-log audit seal evidence --key key; rm archive/$(ls moved)")
                    .output();
            runUnit(bucket, "");
            assertThat(allVersions(bucket)).contains("Main Street");

            assertThat(unit(bucket).with("ARCHIVE_ERASE_AFTER", "0s").output(1))
                    .contains("may remain: archive lacks a part");
            assertThat(allVersions(bucket))
                    .as("the missing part may have a hold")
                    .contains("Main Street");
            shell("cp moved/* archive").output();

            assertThat(unit(bucket).output()).contains("Removed erased messages from 1 part");

            assertThat(allVersions(bucket)).contains("only in the bucket").doesNotContain("Main Street");
            assertThat(shell("grep -r 'Main Street' archive").output(1)).isEmpty();
            assertThat(rclone(
                                    bucket,
                                    "rclone copy s3:logs/$(cat archive/.folder)/ fetched; replicated-log check fetched;"
                                            + " replicated-log restore fetched restored;"
                                            + " replicated-log audit verify evidence --backup fetched --accept-erasure 2")
                            .output())
                    .contains("1 of them erased");

            shell("rm archive/$(ls moved); echo 'Side Street' | replicated-log append customer-2")
                    .output();
            runUnit(bucket, "");
            shell("replicated-log erase customer-2 --yes").output();
            assertThat(unit(bucket).with("ARCHIVE_ERASE_AFTER", "0s").output(1))
                    .as("the holds of the missing part are known by now")
                    .contains("Removed erased messages from 1 part", "may remain: archive lacks a part");
            assertThat(allVersions(bucket)).contains("only in the bucket").doesNotContain("Side Street");

            shell("for part in archive/*-e0-*.part; do echo damage >>$part; done")
                    .output();
            unit(bucket).with("ARCHIVE_ERASE_AFTER", "forever").output(1);
            assertThat(allVersions(bucket)).doesNotContain("damage");

            shell("echo 'still uploaded' | replicated-log append order-2; replicated-log erase order-1 --yes")
                    .output();
            assertThat(unit(bucket).with("ARCHIVE_ERASE_AFTER", "0s").output(1)).contains("erased messages may remain");
            assertThat(allVersions(bucket)).contains("still uploaded").doesNotContain("damage");
        }
    }

    private String allVersions(Bucket bucket) {
        return rclone(bucket, "rclone cat --s3-versions s3:logs | tr -cd '[:print:]'")
                .output();
    }

    private boolean isReady() {
        return Command.succeeds("curl", "-fs", "--cacert", folder + "/prod/ca.pem", url + "/api/v1/ready");
    }

    private String runUnit(Bucket bucket, String keep) throws IOException {
        return unit(bucket)
                .with("ARCHIVE_ERASE_AFTER", keep.isEmpty() ? "" : "forever")
                .with("ARCHIVE_KEEP", keep)
                .output();
    }

    /** The lines of the backup's unit that extend and upload the archive. */
    private Program unit(Bucket bucket) throws IOException {
        String script = Files.readString(Path.of("systemd/replicated-log-backup.service"))
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.startsWith("ExecStart"))
                .map(line -> line.substring(line.indexOf('=') + 1))
                .collect(Collectors.joining("\n"))
                .replace("$$", "$")
                .replace("%%", "%")
                .replace("/usr/bin/java -Xmx128m -jar /opt/replicated-log.jar", "replicated-log");
        return rclone(bucket, script).with("UPLOAD_TO", "s3:logs");
    }

    private Program rclone(Bucket bucket, String script) {
        return shell(script).with("RCLONE_CONFIG", bucket.settings());
    }

    private Program shell(String script) {
        return new Program("sh", "-ec", script)
                .in(folder)
                .with("PATH", bin + ":" + System.getenv("PATH"))
                .with("HTTP_HOST", "127.0.0.1")
                .with("REPLICATEDLOG_URL", url)
                .with("REPLICATEDLOG_CACERT", "prod/ca.pem")
                .with("REPLICATEDLOG_TOKEN_FILE", "token");
    }
}
