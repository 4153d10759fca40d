package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of a connection mean what they do for {@code psql}, and a wrong one is never taken for an outage. */
@OutsidePrograms
class DatabaseLoginIT extends BesideDatabase {
    @TempDir
    private Path home;

    private Program relay(String url, String options) {
        return commands.outbox(url, ("--create " + options).strip()).with("HOME", home.toString());
    }

    @Test
    void shouldEndForAPasswordThatIsRotatedOrThatAPoolerRefuses() throws IOException {
        String pooled = db.url(postgres.startPooler());
        assertThat(relay("jdbc:" + pooled + "?currentSchema=events", "").output(1))
                .contains("The pooler refuses that setting");
        assertThat(relay(pooled, "").with("PGPASSWORD", "wrong").output(1)).contains("Check the user, PGPASSWORD");

        postgres.administer("CREATE ROLE rotated LOGIN PASSWORD 'old' IN ROLE app");
        Program running = commands.start(relay(db.url().replace("app@", "rotated:old@"), ""));
        soon().until(() -> log.messages("outbox:shop").size() == 1);
        postgres.administer("ALTER ROLE rotated PASSWORD 'new'");
        postgres.administer("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotated'");

        assertThat(running.awaitStatus()).isOne();
        assertThat(running.printed()).contains("Check the user, PGPASSWORD");
    }

    @Test
    void shouldTakeThePasswordOfEachHostAndTheUrlOfAJavaService() throws IOException {
        Path passwords = Files.writeString(
                home.resolve("pgpass"), "127.0.0.1:" + postgres.port + ":*:app:" + Postgres.PASSWORD + "\n");
        String twoHosts = db.url().replace("@", "@127.0.0.1:" + LibertyCluster.freePort() + ",")
                + "?keepalives=1&keepalives_idle=30";
        relay(twoHosts, "--once")
                .with("PGPASSWORD", "")
                .with("PGPASSFILE", passwords.toString())
                .output();

        db.sql("CREATE SCHEMA events");
        relay("jdbc:" + db.url().replace("app@", "") + "?user=app&currentSchema=events", "--move-pin")
                .output();
        assertThat(db.one("SELECT name FROM events.outbox_state")).isEqualTo("shop");
    }

    @Test
    void shouldCheckTheServerAndPresentEachKindOfKey() throws IOException {
        Path authority = postgres.enableTls();
        openssl("ecparam -name prime256v1 -genkey -out ec.key");
        openssl("genrsa -traditional -out rsa.key");
        for (String kind : List.of("ec", "rsa")) {
            openssl("req -x509 -days 2 -subj /CN=certified/O=%1$s -key %1$s.key -out %1$s.crt".formatted(kind));
        }
        postgres.requireCertificate(
                "certified", Files.readString(home.resolve("ec.crt")) + Files.readString(home.resolve("rsa.crt")));
        String checked = db.url() + "?sslmode=verify-full&sslrootcert=" + authority;
        String certified =
                checked.replace("app@", "certified@") + "&sslcert=" + home + "/%s.crt&sslkey=" + home + "/%s.key";

        relay(certified.formatted("ec", "ec"), "--once").output();
        relay(certified.formatted("rsa", "rsa"), "--once").output();

        Files.copy(
                home.resolve("ec.crt"),
                Files.createDirectory(home.resolve(".postgresql")).resolve("root.crt"));
        for (String wrong : List.of(
                certified.formatted("ec", "rsa"),
                certified.formatted("ec", "ec").replace(authority.toString(), "system"),
                checked.replace("127.0.0.1", "localhost"),
                checked + "-missing",
                db.url() + "?sslmode=require")) {
            assertThat(relay(wrong, "").output(1)).as(wrong).contains("Check sslmode");
        }
    }

    @Test
    void shouldVerifyTheHostNameWithTheSystemCas() {
        Path trusted = home.resolve("system.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String certificate = postgres.enableTls().toString();
        new Program(
                        keytool,
                        "-importcert",
                        "-noprompt",
                        "-file",
                        certificate,
                        "-keystore",
                        trusted.toString(),
                        "-storepass",
                        "unused")
                .output();
        String trust = "-Djavax.net.ssl.trustStorePassword=unused -Djavax.net.ssl.trustStore=" + trusted;
        String wrongName = db.url().replace("127.0.0.1", "localhost");

        for (String mode : List.of("require", "verify-ca")) {
            String query = "?sslrootcert=system&sslmode=" + mode;
            relay(db.url() + query, "--once").with("JAVA_TOOL_OPTIONS", trust).output();
            for (Program rejected : List.of(
                    relay(wrongName + query, "--once"),
                    relay(wrongName, "--once").with("PGSSLROOTCERT", "system").with("PGSSLMODE", mode))) {
                assertThat(rejected.with("JAVA_TOOL_OPTIONS", trust).output(1))
                        .as(mode)
                        .contains("hostname localhost", "Check sslmode");
            }
        }
    }

    private void openssl(String arguments) {
        new Program(("openssl " + arguments).split(" ")).in(home).output();
    }
}
