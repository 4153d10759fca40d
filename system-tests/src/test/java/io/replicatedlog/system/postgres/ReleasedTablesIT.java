package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Gate;
import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.released.Manual;
import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import io.replicatedlog.released.ReleasedList;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The jar continues the outbox, the mirror and the inbox of a release; {@code system-tests/released/README.md} describes their rows. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestInstance(Lifecycle.PER_CLASS)
@ParameterizedClass
@MethodSource("tables")
@Gate
class ReleasedTablesIT {

    /** The recorded rows grow older, so the default age would delete them. */
    private static final String OUTBOX = "outbox shop --keep 99y";

    private static final String MIRROR = "mirror invoices invoice-*";

    @Parameter(0)
    private Release release;

    @Parameter(1)
    private boolean migratesFirst;

    private Postgres postgres;
    private LibertyNode node;

    /** The migration is optional, so the older tables run both ways. In the gate, only the test of the migration applies it. */
    static Stream<Arguments> tables() {
        return Stream.concat(
                Release.WITH_TABLES.andLaterOnNodes().map(recorded -> Arguments.of(recorded, false)),
                Stream.of(Arguments.of(Release.WITH_TABLES, !Release.IS_GATE)));
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start() throws IOException {
        postgres = new Postgres();
        RecordedData data = new RecordedData(release);
        node = LibertyCluster.node("tables-" + release, "updated", Map.of());
        node.advertise(data.url(RecordedData.ALONE));
        data.copy(RecordedData.ALONE, node.data());
        node.launch().awaitReady();
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        if (postgres != null) {
            postgres.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @Test
    void shouldContinueTheTablesExactlyOnce() {
        assertContinuesTheOutboxAndTheMirror();
        if (release.hasInbox()) {
            new RecordedInbox(release, node, dump -> load(recorded(dump))).assertContinues();
        }
    }

    private void assertContinuesTheOutboxAndTheMirror() {
        Db shop = load(recorded("outbox.sql"));
        Db reports = load(recorded("mirror.sql"));
        if (release.hasPinsAndLastEntries()) {
            assertStops(OUTBOX, shop, "--move-pin");
            pinHere(shop);
            assertNoticesAnotherLastEntry();
        }
        migrateIfAsked(shop, reports, "invoices");
        assertThat(shop.sql("SELECT message FROM outbox WHERE sent_at IS NULL")).contains("sent, not marked", "unsent");
        assertThat(messages()).contains("sent, not marked", "to be erased").doesNotContain("unsent");
        shop.sql(DatabaseCommands.insert("invoice-1 new"));
        reports.sql("""
                CREATE TABLE changes (change text);
                CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    INSERT INTO changes VALUES (TG_OP || ' ' || coalesce(NEW.message, OLD.message));
                    RETURN NULL;
                END $$;
                CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON invoices FOR EACH ROW EXECUTE FUNCTION note()""");

        runOnce(OUTBOX, shop);
        runOnce(MIRROR, reports);

        assertThat(messages())
                .containsExactly(
                        "{\"id\": \"e1\"}",
                        "sent 日本語 🎈",
                        "sent, not marked",
                        "unsent",
                        "behind an unsent erasure",
                        "new");
        assertThat(shop.sql("SELECT log_offset, stream, message FROM outbox WHERE NOT erases ORDER BY 1"))
                .isEqualTo(rowsOfLog());
        assertThat(shop.one("SELECT unsent, refused, lost FROM outbox_status")).isEqualTo("0|0|0");
        assertThat(reports.sql("SELECT log_offset, stream, coalesce(message, data::text) FROM invoices ORDER BY 1"))
                .isEqualTo(rowsOfLog());
        assertThat(reports.sql("SELECT change FROM changes"))
                .containsExactlyInAnyOrder(
                        "INSERT sent, not marked",
                        "DELETE erased in the log",
                        "INSERT unsent",
                        "DELETE to be erased",
                        "INSERT behind an unsent erasure",
                        "INSERT new");
    }

    @Test
    void shouldMigrateBesideAServiceAndRunningCommands(@TempDir Path folder) throws IOException, SQLException {
        Db shop = load(recorded("outbox.sql"));
        // The page calls its mirror "orders".
        String renamed = Files.readString(recorded("mirror.sql")).replace("invoices", "orders");
        Db reports = load(Files.writeString(folder.resolve("mirror.sql"), renamed));
        if (release.hasPinsAndLastEntries()) {
            pinHere(shop);
        }
        migrateIfAsked(shop, reports, "orders");
        int hints = migratesFirst || release.hasPinsAndLastEntries() ? 0 : 1;
        // Another outbox and other streams, because the tests share the log.
        shop.sql(
                "DELETE FROM outbox WHERE sent_at IS NOT NULL OR erases; UPDATE outbox SET stream = 'migrated'; UPDATE outbox_state SET name = 'migrated'");
        reports.sql("TRUNCATE orders; UPDATE orders_state SET streams = 'migrated'");
        List<String> expected = new ArrayList<>(shop.sql("SELECT message FROM outbox ORDER BY place"));
        try (DatabaseCommands commands = new DatabaseCommands(node.url());
                Connection service = shop.connect()) {
            Program relay = commands.start(commands.of("outbox migrated --database " + shop.url()));
            Program mirror = commands.start(
                    commands.of("mirror orders migrated --consumer migrated --database " + reports.url()));
            soon().until(() -> reports.sql("SELECT FROM orders").size() == expected.size());
            assertThat(List.of(relay.printed(), mirror.printed()))
                    .allSatisfy(notes -> assertThat(notes.lines())
                            .filteredOn(line -> line.contains("--print-migration"))
                            .hasSize(hints));
            relay.terminate();
            relay.awaitStatus();
            shop.sql(DatabaseCommands.insert("migrated unsent during the migration"));
            service.setAutoCommit(false);
            Postgres.run(service, DatabaseCommands.insert("migrated open during the migration"));

            Program migration = migrationOfThePage(folder, shop, reports);
            migration.output();
            migration.output(); // an operator may repeat it
            shop.sql(DatabaseCommands.insert("migrated after the migration"));
            service.commit();

            assertThat(commands.of("outbox migrated --pin --once --database " + shop.url())
                            .output())
                    .doesNotContain("--print-migration");
            expected.addAll(List.of("unsent during the migration", "after the migration", "open during the migration"));
            soon().untilAsserted(() -> assertThat(reports.sql("SELECT message FROM orders ORDER BY log_offset"))
                    .isEqualTo(expected));
            assertThat(reports.one("SELECT last_entry FROM orders_state")).contains("@");
        }
    }

    @Test
    void shouldCreateAllThatTheTablesOfTheLastReleaseHad() throws IOException {
        Db inbox = postgres.newDatabase();
        inbox.sql(new EmbeddedCommand("inbox", "--print-schema").output());

        assertStillThere("outbox-tables.txt", createdBy("outbox fresh"));
        assertStillThere("mirror-tables.txt", createdBy(MIRROR + " --consumer fresh"));
        assertStillThere("inbox-tables.txt", tablesOf(inbox));
    }

    /** The module map makes every table, view and function public API, but not every column. */
    private static void assertStillThere(String list, List<String> present) {
        ReleasedList.assertStillThere(
                list, present, line -> !line.startsWith("column ") || Manual.shows(line.split("[ .]")[2]));
    }

    /** Makes the loaded dump count as the original database. The pin keeps its recorded form, which {@code --move-pin} would replace. */
    private static void pinHere(Db shop) {
        shop.sql("""
                UPDATE outbox_state SET pinned_to = regexp_replace(
                    replace(pinned_to, 'shop', current_database()), '[0-9]+$', (pg_control_system()).system_identifier::text)""");
    }

    private void assertNoticesAnotherLastEntry() {
        Db reports = load(recorded("mirror.sql"));
        reports.sql("UPDATE invoices_state SET last_entry = regexp_replace(last_entry, '@[0-9]+$', '@5')");
        assertStops(MIRROR + " --consumer reverted", reports, "--rebuild");
    }

    private void assertStops(String command, Db db, String remedy) {
        try (DatabaseCommands commands = new DatabaseCommands(node.url())) {
            assertThat(embedded(commands.of(command + " --once --database " + db.url()))
                            .output(1))
                    .contains(remedy);
        }
    }

    private void migrateIfAsked(Db shop, Db reports, String mirror) {
        if (migratesFirst) {
            shop.sql(Program.jar("outbox", "--print-migration").output());
            reports.sql(Program.jar("mirror", mirror, "--print-migration").output());
        }
    }

    private List<String> createdBy(String command) throws IOException {
        Db db = postgres.newDatabase();
        runOnce(command + " --create", db);
        return tablesOf(db);
    }

    private static List<String> tablesOf(Db db) throws IOException {
        return db.sql(Files.readString(Path.of("system-tests/released/tools/tables.sql")));
    }

    private static Program migrationOfThePage(Path folder, Db shop, Db reports) throws IOException {
        List<String> lines = ManualPages.migrations();
        assertThat(lines).hasSize(2);
        return new Program("bash", "-euo", "pipefail", "-c", String.join("\n", lines))
                .with("PATH", Program.installJar(folder) + ":" + Postgres.BIN + ":" + System.getenv("PATH"))
                .with("SHOP", shop.url())
                .with("REPORTS", reports.url())
                .with("PGPASSWORD", Postgres.PASSWORD);
    }

    private Path recorded(String dump) {
        return release.file("data").resolve(dump);
    }

    private Db load(Path dump) {
        Db db = postgres.newDatabase();
        postgres.client("psql", "-X", "--single-transaction", "--set=ON_ERROR_STOP=1", "-f", dump.toString(), db.url())
                .output();
        return db;
    }

    private void runOnce(String command, Db db) {
        try (DatabaseCommands commands = new DatabaseCommands(node.url())) {
            embedded(commands.of(command + " --once --database " + db.url())).output();
        }
    }

    private List<String> messages() {
        return invoices().stream().map(entry -> entry.getString("message")).toList();
    }

    private List<String> rowsOfLog() {
        return invoices().stream()
                .map(entry ->
                        entry.getInt("offset") + "|" + entry.getString("stream") + "|" + entry.getString("message"))
                .toList();
    }

    private List<JsonObject> invoices() {
        return node.client()
                .get("/api/v1/entries?prefix=invoice-&level=linearizable")
                .json()
                .getJsonArray("entries")
                .getValuesAs(JsonObject.class);
    }
}
