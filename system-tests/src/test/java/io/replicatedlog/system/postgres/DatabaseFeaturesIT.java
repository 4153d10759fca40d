package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.orders;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each feature of a database either works, or is refused with a remedy that helps. */
class DatabaseFeaturesIT extends BesideDatabase {

    private String relay(int status) {
        return embedded(commands.outbox(db.url(), "--create --once --timeout 60"))
                .output(status);
    }

    private String mirror(int status) {
        return embedded(commands.mirror(db.url(), "--create --once --timeout 60"))
                .output(status);
    }

    /** Runs the SQL at the end of a message. */
    private void follow(String message, String firstWord) {
        db.sql(message.substring(message.indexOf(firstWord)).lines().findFirst().orElseThrow());
    }

    @BeforeEach
    void createTables() {
        db.sql(new Schema("outbox", "outbox").script() + new Schema("mirror", "orders").script());
    }

    @Test
    void shouldAbortNoSerializableWriterOfAnotherStream() {
        db.sql("ALTER DATABASE " + db.name + " SET default_transaction_isolation = serializable");
        Program relay = commands.start(commands.outbox(db.url(), ""));
        db.sql(insert("order-0 first"));
        soon().until(() -> !orders(log).isEmpty());

        IntStream.rangeClosed(1, 8)
                .mapToObj(writer -> CompletableFuture.runAsync(
                        () -> write("order-" + writer, 200), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        soon().until(() -> orders(log).size() == 1_601);
        assertThat(relay.printed()).doesNotContain("Waiting");
    }

    private void write(String stream, int count) {
        assertThatCode(() -> {
                    try (Connection connection = db.connect()) {
                        for (int row = 0; row < count; row++) {
                            Postgres.run(connection, insert(stream + " " + row));
                        }
                    }
                })
                .doesNotThrowAnyException();
    }

    @Test
    void shouldNumberARowThatIsUpdatedBeforeItsCommit() throws SQLException {
        try (Connection slow = db.connect()) {
            slow.setAutoCommit(false);
            Postgres.run(slow, insert("order-1 draft") + "UPDATE outbox SET message = 'second'");
            db.sql(insert("order-1 first"));
            slow.commit();
        }
        assertThat(db.sql("SELECT message FROM outbox ORDER BY place")).containsExactly("first", "second");
    }

    @Test
    void shouldStopWhenRowLevelSecurityBeginsAndWorkWithTheNamedPolicy() {
        db.sql(insert("order-1 address"));
        Program relay = commands.start(commands.outbox(db.url(), ""));
        Program mirror = commands.start(commands.mirror(db.url(), ""));
        soon().until(() -> db.sql("SELECT FROM orders").size() == 1);
        String secure = "ALTER TABLE %s ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;";

        db.sql(secure.formatted("outbox") + secure.formatted("orders")
                + "CREATE POLICY reading ON orders FOR SELECT USING (true)");
        assertThat(relay.awaitStatus()).isOne();
        follow(relay.printed(), "CREATE POLICY");
        db.sql("SELECT outbox_erase('order-1');" + insert("order-2 placed"));
        relay(0);
        assertThat(mirror.awaitStatus()).isOne();
        follow(mirror.printed(), "CREATE POLICY");
        mirror(0);

        assertThat(db.sql("SELECT message FROM orders")).containsExactly("placed");
    }

    @Test
    void shouldWarnOfRolesThatCanEraseByDefault() {
        postgres.administer("CREATE ROLE web");
        Path dump = db.dump();
        db = postgres.newDatabase();
        db.sql(
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON FUNCTIONS TO web; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO web");
        postgres.client("pg_restore", "--no-acl", "-d", db.url(), dump.toString())
                .output();

        String warning = relay(0);
        assertThat(warning).contains("a schema of its own");
        follow(warning, "REVOKE");

        assertThat(
                        db.one(
                                "SELECT has_function_privilege('web', 'outbox_erase(text, text)', 'EXECUTE'), has_table_privilege('web', 'outbox', 'INSERT')"))
                .isEqualTo("f|f");
        assertThat(relay(0)).doesNotContain("REVOKE");
    }

    @Test
    void shouldRefuseASequenceThatIsBehindAndMendTheOrder() {
        db.sql("ALTER TABLE outbox ALTER place RESTART 1000;" + insert("order-1 address", "order-2 first"));
        db.sql("ALTER TABLE outbox ALTER place RESTART 1; SELECT outbox_erase('order-1');" + insert("order-2 second"));

        follow(relay(1), "SELECT outbox_mend_order");
        relay(0);

        assertThat(orders(log)).containsExactly("order-2 first", "order-2 second");
    }

    @Test
    void shouldKeepSendingWhileAForeignKeyPreventsDeletes() {
        db.sql(insert("order-1 address", "order-2 old"));
        relay(0);
        db.sql("CREATE TABLE notes (id bigint REFERENCES outbox); INSERT INTO notes VALUES (1), (2);"
                + "UPDATE outbox SET sent_at = now() - interval '8 days' WHERE id = 2; SELECT outbox_erase('order-1')");
        Program relay = commands.start(commands.outbox(db.url(), ""));
        soon().untilAsserted(() -> assertThat(relay.printed())
                .contains("Cannot delete the erased rows", "older than --keep", "ON DELETE CASCADE"));

        db.sql(insert("order-1 returned"));
        soon().untilAsserted(() -> assertThat(orders(log)).containsExactly("order-2 old", "order-1 returned"));
        assertThat(db.one("SELECT refused FROM outbox_status")).isEqualTo("1");

        db.sql("DELETE FROM notes");
        soon().untilAsserted(() -> assertThat(db.sql("SELECT message FROM outbox WHERE NOT erases"))
                .containsExactly("returned"));
        assertThat(log.messages("log:erasures")).hasSize(1);
    }

    /** A statement that deletes over 50 rows fails here, as it would for a time-out. */
    @Test
    void shouldDeleteInPortions() {
        db.sql("""
                INSERT INTO outbox (stream, message) SELECT 'order-1', 'address' FROM generate_series(1, 300);
                CREATE FUNCTION cancel() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN IF (SELECT count(*) FROM gone) > 50 THEN RAISE query_canceled; END IF; RETURN NULL; END $$;
                CREATE TRIGGER slow AFTER DELETE ON outbox REFERENCING OLD TABLE gone EXECUTE FUNCTION cancel();
                CREATE TRIGGER slow AFTER DELETE ON orders REFERENCING OLD TABLE gone EXECUTE FUNCTION cancel()""");
        relay(0);
        mirror(0);
        db.sql("SELECT outbox_erase('order-1');" + insert("order-1 returned"));

        relay(0);
        mirror(0);

        assertThat(db.sql("SELECT message FROM outbox WHERE NOT erases UNION ALL SELECT message FROM orders"))
                .containsExactly("returned", "returned");
    }

    @Test
    void shouldMarkSentRowsAlthoughThatOutlastsTheStatementTimeout() {
        db.sql(insert("order-1 placed") + """
                CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(2.5); RETURN NULL; END $$;
                CREATE TRIGGER slow AFTER UPDATE OF sent_at ON outbox FOR EACH ROW EXECUTE FUNCTION delay()""");
        db.sql("ALTER DATABASE " + db.name + " SET statement_timeout = '2s'");

        relay(0);

        assertThat(db.one("SELECT unsent FROM outbox_status")).isEqualTo("0");
    }

    @Test
    void shouldNotBeginAnewWhileARestoreHasEmptiedTheTables() throws SQLException {
        relay(0);
        db.sql(insert("order-1 once"));
        Path dump = db.dump();
        Program relay = commands.start(commands.outbox(db.url(), "--create"));
        soon().until(() -> "0".equals(db.one("SELECT unsent FROM outbox_status")));
        String sessions = "SELECT sessions FROM pg_stat_database WHERE datname = current_database()";

        try (Connection restoring = db.connect()) {
            Postgres.run(restoring, "DELETE FROM outbox_state; DELETE FROM outbox; DELETE FROM orders_state");
            long before = Long.parseLong(Postgres.run(restoring, sessions).get(0));
            // Each attempt of the command has a new session.
            soon().until(() -> Long.parseLong(Postgres.run(restoring, sessions).get(0)) > before + 4);
        }
        postgres.client("pg_restore", "--data-only", "--single-transaction", "-d", db.url(), dump.toString())
                .output();

        soon().until(() -> "0".equals(db.one("SELECT unsent FROM outbox_status")));
        assertThat(orders(log)).containsExactly("order-1 once");
        assertThat(relay.printed()).doesNotContain("new outbox");
    }

    @Test
    void shouldPassThousandsOfForbiddenStreamsInAFewStatements() {
        db.sql("INSERT INTO outbox (stream, message) SELECT 'salary-' || n, 'm' FROM generate_series(1, 5000) n;"
                + insert("order-1 allowed"));

        assertThat(relay(1)).contains("has refused 5000 rows");

        assertThat(orders(log)).containsExactly("order-1 allowed");
        assertThat(Integer.parseInt(db.one("SELECT count(DISTINCT refused_at) FROM outbox")))
                .isLessThan(50);
    }

    @Test
    void shouldBeginAnewWithEmptiedTablesButNotWithOldRows() throws SQLException {
        db.sql("TRUNCATE outbox, outbox_state, outbox_lost, orders, orders_state;" + insert("order-1 {\"id\":\"e1\"}"));
        assertThat(embedded(commands.outbox(db.url(), "")).output(1)).contains("add --create");

        relay(0);
        mirror(0);

        try (Connection other = db.connect()) {
            Postgres.run(other, "SET search_path = pg_catalog");
            assertThat(
                            Postgres.run(
                                    other,
                                    "SELECT public.orders_wait(id => 'e1'), public.orders_wait(id => 'e1', log_id => 'other', timeout => '0')"))
                    .containsExactly("t|f");
        }
        db.sql("TRUNCATE orders_state");
        assertThat(mirror(1)).contains("Restore both together");
    }
}
