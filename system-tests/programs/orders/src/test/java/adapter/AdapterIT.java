package adapter;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import adapter.ledger.Ledger;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.junit.TestLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The injected inbox and outbox on Liberty. */
@KeptLog
class AdapterIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String FEATURES = "cdi concurrent jsonb mpConfig mpHealth";

    /** Without XA, a transaction fails as soon as it takes a second connection. */
    private static final String POOLS =
            """
            <library id="driver"><file name="%s"/></library>
            <dataSource id="DefaultDataSource" type="javax.sql.ConnectionPoolDataSource">
              <jdbcDriver libraryRef="driver"/>
              <properties.postgresql URL="${DATABASE_URL}" user="${PGUSER}" password="${PGPASSWORD}"/>
            </dataSource>
            <dataSource jndiName="jdbc/loose" transactional="false">
              <jdbcDriver libraryRef="driver"/>
              <properties.postgresql URL="${DATABASE_URL}" user="${PGUSER}" password="${PGPASSWORD}"/>
            </dataSource>
            """.formatted(Path.of("target/usr/servers/orders/postgresql.jar").toAbsolutePath());

    private static Map<String, String> files(String settings) throws IOException {
        return Map.of(
                "persistence.xml",
                Files.readString(Path.of("src/main/resources/META-INF/persistence.xml")),
                "microprofile-config.properties",
                """
                replicatedlog.client.nodes=${LOG_URL}
                replicatedlog.outbox.name=ledger
                replicatedlog.outbox.table=ledger_outbox
                replicatedlog.inbox.table=ledger_inbox
                otel.traces.exporter=none
                otel.metrics.exporter=none
                otel.logs.exporter=none
                """ + settings);
    }

    @Test
    void shouldCommitEachEventOnceTogetherWithJpa(TestLog node, LogClient log) throws Exception {
        try (Connection database = DriverManager.getConnection(
                        System.getenv("DATABASE_URL"), System.getenv("PGUSER"), System.getenv("PGPASSWORD"));
                Statement sql = database.createStatement();
                LibertyServer server = new LibertyServer(FEATURES + " restfulWS persistence mpTelemetry", POOLS)) {
            sql.execute("CREATE TABLE bookings (id text)");
            server.deploy("ledger", "adapter/ledger", files("""
                    otel.sdk.disabled=false
                    replicatedlog.outbox.create=true
                    replicatedlog.inbox.create=true
                    replicatedlog.consumer.ledger.attempts=5
                    replicatedlog.consumer.ledger.atempts=5
                    replicatedlog.outbox.keep=${NOT_SET}
                    """));
            server.deploy("loose", "adapter/ledger", files("""
                    replicatedlog.outbox.data-source=jdbc/loose
                    replicatedlog.outbox.enabled=false
                    replicatedlog.consumer.ledger.enabled=false
                    """));
            server.start(node.url());

            assertContains(server.call("PUT", "/loose/unenlisted"), "does not take part");
            for (String fault : List.of("checked", "marked", "replaced")) {
                assertEquals("written", server.call("PUT", "/ledger/" + fault));
            }

            Events<Ledger.Booked> booked = log.events(Ledger.Booked.class);
            await().atMost(LIMIT).until(() -> booked.history("booked").size() >= 3);
            assertEquals(Collections.nCopies(3, new Ledger.Booked(2, 1)), booked.history("booked"));
            assertEquals(
                    "checked marked replaced",
                    one(
                            sql,
                            "SELECT string_agg(b.id, ' ' ORDER BY b.id) FROM bookings b JOIN ledger_inbox i ON i.xmin = b.xmin"));
            assertEquals("3", one(sql, "SELECT count(*) FROM bookings"));
            assertEquals(
                    "6",
                    one(
                            sql,
                            "SELECT count(DISTINCT substring(message FROM '" + LibertyServer.TRACE
                                    + "-.{16}')) FROM ledger_outbox"),
                    "spans in the caller's trace");
            assertContains(server.output(), "replicatedlog.consumer.ledger.atempts has no effect");
            assertContains(server.output(), "replicatedlog.outbox.keep has no effect");
            assertFalse(server.output().contains("ledger.attempts"));
        }
    }

    @Test
    void shouldWatchAndStopAnOwnClientWithoutADatabase(TestLog node, LogClient log) throws Exception {
        try (LibertyServer server = new LibertyServer(FEATURES + " servlet", "")) {
            server.deploy("bare", "adapter/bare", Map.of());
            server.start(node.url());

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertContains(server.call("GET", "/health"), "the printer is off"));
        }
        assertTrue(new Consumers(log)
                .list().stream()
                        .anyMatch(consumer -> "bare".equals(consumer.name())
                                && consumer.owner().isEmpty()));
    }

    private static String one(Statement sql, String query) throws SQLException {
        try (ResultSet row = sql.executeQuery(query)) {
            assertTrue(row.next());
            return row.getString(1);
        }
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
