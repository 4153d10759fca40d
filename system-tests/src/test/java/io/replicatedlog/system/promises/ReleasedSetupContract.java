package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;

/** The jar takes over all that an operator of a release has: the directory of {@code init}, tokens, data and an archive. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestInstance(Lifecycle.PER_CLASS)
abstract class ReleasedSetupContract {

    private static final String RECORDED_URL = "https://localhost:26443";
    private static final String NODE = "prod/localhost-26443";

    private Release release;
    private Path folder;
    private String url;
    private Program node;

    void start(Release recorded, Path empty) throws Exception {
        release = recorded;
        folder = empty;
        url = RECORDED_URL;
        RecordedData data = new RecordedData(release);
        data.copyInit(folder);
        data.copy(RecordedData.ALONE, folder.resolve(NODE + "/data"));
        data.copy("archive", folder.resolve("archive"));
        data.copy("archive", folder.resolve("untouched"));
        Command.run("chmod", "-R", "go=", folder.toString()); // Git does not keep permissions
        if (certificateEnd().isBefore(Instant.now().plus(Duration.ofDays(1)))) {
            as("admin", "init prod --renew " + RECORDED_URL).output();
        }
        int port = LibertyCluster.freePort();
        url = "https://localhost:" + port;
        node = Program.jar("--config", NODE)
                .in(folder)
                .with("HTTP_HOST", "127.0.0.1")
                .with("HTTPS_PORT", Integer.toString(port))
                .with("REPLICATEDLOG_NODES", url)
                .with("REPLICATEDLOG_ADVERTISED_URL", url)
                .with("JAVA_TOOL_OPTIONS", "-Duser.home=" + folder)
                .start();
        await().atMost(Duration.ofMinutes(3)).until(() -> node.printed().contains("CWWKF0011I"));
    }

    private Instant certificateEnd() throws IOException, GeneralSecurityException {
        try (InputStream pem = Files.newInputStream(folder.resolve(NODE + "/node.pem"))) {
            return ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem))
                    .getNotAfter()
                    .toInstant();
        }
    }

    void stop() {
        try (Program running = node) {
            running.terminate();
            assertThat(running.awaitStatus()).isZero();
        }
    }

    @Test
    void shouldKeepTheRightsOfEachToken() throws IOException {
        assertThat(as("orders", "read order-1 --json").output())
                .contains("\"packed\",\"stream\":\"order-1\",\"by\":\"orders\"");
        assertThat(as("orders", "read customer-1").output(1)).contains("lacks the role log-reader:customer-1");
        assertThat(as("leaked", "read order-1").output(1)).contains("revoked");

        String issued =
                as("admin", "token notes --from prod --read notes --valid 1h").output();
        Files.writeString(
                folder.resolve("notes.token"), issued.lines().findFirst().orElseThrow());
        assertThat(as("notes", "read notes").output()).isEqualTo("stays\nErased entries of notes are left out\n");
    }

    @Test
    void shouldMakeTheDirectoryOfAnotherNode() {
        as("admin", "init prod --add https://localhost:26444").output();

        assertThat(folder.resolve("prod/localhost-26444/ca.pem"))
                .hasSameTextualContentAs(folder.resolve("prod/ca.pem"));
        assertThat(folder.resolve("prod/localhost-26444/revoked")).hasContent("leaked");
    }

    @Test
    void shouldRetryAFailedEntry() {
        assertThat(as("admin", "consumers --json").output().lines())
                .anySatisfy(line -> assertThat(line).contains("\"shipping\"", "\"failed\":1"));

        as("admin", "consumers retry shipping").output();

        assertThat(as("admin", "consume shipping parcel-* --until-end -- cat").output())
                .isEqualTo("no address");
    }

    @Test
    void shouldReadAnArchiveAsTheReleaseDid() throws IOException {
        assertThat(as("admin", "read --backup untouched/ --json").output())
                .isEqualTo(Files.readString(release.file("data/archive.ndjson")));
        assertThat(as("admin", "check untouched/").output())
                .contains("from offset 4 to before " + new RecordedData(release).end());
    }

    @Test
    void shouldContinueAnArchiveAndApplyItsErasures() {
        new Program("sh", "-c", "cat archive/*.part | grep -aq personal")
                .in(folder)
                .output();
        as("admin", "erase long --yes").output();

        as("admin", "backup archive/").output();
        as("admin", "copy archive/ clean/").output();

        assertThat(new Program("sh", "-c", "cat clean/*.part | grep -aoE 'personal|long 1|after the erasure'")
                        .in(folder)
                        .output())
                .isEqualTo("after the erasure\n");
    }

    private Program as(String token, String line) {
        return Program.jar(line.split(" "))
                .in(folder)
                .with("LC_ALL", "C.UTF-8")
                .with("REPLICATEDLOG_URL", url)
                .with("REPLICATEDLOG_CACERT", "prod/ca.pem")
                .with("REPLICATEDLOG_TOKEN_FILE", token + ".token");
    }
}
