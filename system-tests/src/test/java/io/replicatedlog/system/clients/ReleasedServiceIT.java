package io.replicatedlog.system.clients;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.released.Manual;
import io.replicatedlog.released.PublicApi;
import io.replicatedlog.released.Release;
import io.replicatedlog.released.ReleasedList;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import io.replicatedlog.system.fixture.SpringClassPath;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A Spring Boot service that was compiled against the last release runs with the present libraries, without being compiled again. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReleasedServiceIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldRunTheListenersTheOutboxAndTheMirror() throws IOException, SQLException {
        assertThat(primary.post("/api/test/clean", "").status()).isEqualTo(200);
        List<String> expected = Files.readAllLines(Release.last().file("service/output.txt"));
        try (Postgres postgres = new Postgres()) {
            Db db = postgres.newDatabase();
            try (Program service = service(db).start()) {
                soon().failFast(() -> assertThat(service.isAlive())
                                .as(service.printed())
                                .isTrue())
                        .untilAsserted(
                                () -> assertThat(service.printed().lines().filter(line -> line.startsWith("> ")))
                                        .as(service.printed())
                                        .containsExactlyInAnyOrderElementsOf(expected));

                soon().until(() -> db.sql("SELECT tablename FROM pg_tables").contains("ticket_history"));
                soon().untilAsserted(() -> assertThat(
                                db.sql("SELECT data ->> 'type' FROM ticket_history ORDER BY log_offset"))
                        .containsExactly("ticketOpened", "assigned", "closed"));
                assertThat(db.one("SELECT pinned_to FROM ticket_outbox_state")).startsWith(db.name);
            }
        }
    }

    /** The other lists of classes are in {@code JavaApiTest}, whose class path lacks Spring. */
    @Test
    void shouldStillHaveEveryPublicClassOfTheStarter() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String jar : classPath()) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        try (URLClassLoader loader =
                        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                JarFile starter = new JarFile(SpringClassPath.STARTER)) {
            ReleasedList.assertStillThere(
                    "spring-api.txt",
                    PublicApi.of(new ClassFileImporter().importJar(starter), loader),
                    Manual::showsPackagesOf);
        }
    }

    private static Program service(Db db) throws IOException, SQLException {
        try (Connection connection = db.connect()) {
            return Program.java(String.join(File.pathSeparator, classPath()), "tickets.TicketsApplication")
                    .with("REPLICATEDLOG_CLIENT_NODES", cluster.primary().url())
                    .with("JDBC_URL", connection.getMetaData().getURL())
                    .with("PGUSER", connection.getMetaData().getUserName())
                    .with("PGPASSWORD", Postgres.PASSWORD);
        }
    }

    private static List<String> classPath() {
        List<String> jars = SpringClassPath.of("");
        jars.add(Release.last().file("service/tickets.jar").toString());
        return jars;
    }
}
