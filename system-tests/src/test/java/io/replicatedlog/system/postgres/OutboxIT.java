package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.orders;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.Postgres;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxIT extends BesideDatabase {

    private String relay(String options) {
        return embedded(commands.outbox(db.url(), "--create --once --timeout 60 " + options))
                .output();
    }

    private void awaitOrders(String... expected) {
        soon().untilAsserted(() -> assertThat(orders(log)).containsExactly(expected));
    }

    @Test
    void shouldKeepTheOrderOfCommitsAndNotThatOfInserts() throws SQLException {
        relay("");
        try (Connection slow = db.connect();
                Connection open = db.connect()) {
            slow.setAutoCommit(false);
            open.setAutoCommit(false);
            Postgres.run(open, insert("order-3 late"));
            Postgres.run(slow, insert("order-1 second", "order-2 third", "order-1 fourth"));
            db.sql(insert("order-1 first"));
            slow.commit();
            db.sql("BEGIN;" + insert("order-1 never") + "ROLLBACK");

            commands.start(commands.outbox(db.url(), ""));
            awaitOrders("order-1 first", "order-1 second", "order-2 third", "order-1 fourth");
            open.commit();
        }
        awaitOrders("order-1 first", "order-1 second", "order-2 third", "order-1 fourth", "order-3 late");
        soon().until(() ->
                db.sql("SELECT message FROM outbox WHERE sent_at IS NULL").isEmpty());
        assertThat(log.get("/api/v1/entries/" + db.one("SELECT log_offset FROM outbox WHERE message = 'third'"))
                        .body())
                .contains("third");
    }

    @Test
    void shouldRefuseABadRowAtItsInsertAndNeedOnlyThatRight() {
        postgres.client(
                        "psql",
                        db.url(),
                        "-1",
                        "-v",
                        "ON_ERROR_STOP=1",
                        "-c",
                        embedded(commands.of("outbox --print-schema")).output())
                .output();
        for (String stream : List.of("", "a b", "..", "ä", "x".repeat(201), "outbox:shop")) {
            assertThatThrownBy(() -> db.sql("INSERT INTO outbox (stream, message) VALUES ('" + stream + "', 'm')"))
                    .hasMessageContaining("check constraint");
        }
        assertThatThrownBy(() -> db.sql("INSERT INTO outbox (stream, message) VALUES ('order-1', repeat('ä', 524289))"))
                .hasMessageContaining("1_mib");

        postgres.administer("CREATE ROLE service; GRANT service TO app");
        db.sql("GRANT INSERT (stream, message) ON outbox TO service; SET ROLE service;" + insert("order-1 placed"));
        assertThatThrownBy(() -> db.sql("SET ROLE service; SELECT outbox_erase('order-1')"))
                .hasMessageContaining("permission denied");
        db.sql(
                "INSERT INTO outbox (stream, message) SELECT 'order-2', repeat(chr(1), 1048576) FROM generate_series(1, 3)");
        assertThat(db.one("SELECT unsent, oldest_unsent_seconds < 60, refused, lost FROM outbox_status"))
                .isEqualTo("4|t|0|0");

        commands.outbox(db.url(), "--once --timeout 60").output(); // the jar, whose heap is small
        assertThat(orders(log)).hasSize(4).startsWith("order-1 placed");
        assertThat(db.one("SELECT * FROM outbox_status")).isEqualTo("0|0|0|0");
    }

    /** The command reads the table once at its start, to forget refusals. */
    @Test
    void shouldNotReadTheSentRowsAgainForEachBatch() {
        String rows = "INSERT INTO outbox (stream, message) SELECT 'order-1', 'm' FROM generate_series(1, %d)";
        relay("");
        db.sql("ALTER TABLE outbox SET (autovacuum_enabled = off);" + rows.formatted(20_000));
        commands.outbox(db.url(), "--once --timeout 60").output(); // the jar, whose heap is small
        db.sql(rows.formatted(400));
        long before = rowsRead();

        relay("");

        assertThat(rowsRead() - before).isBetween(400L, 60_000L);
        assertThat(db.one("SELECT count(sent_at) FROM outbox")).isEqualTo("20400");
    }

    /** A session reports its work when it ends. */
    private long rowsRead() {
        soon().until(
                        () -> "1"
                                .equals(
                                        db.one(
                                                "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND usename = 'app'")));
        return Long.parseLong(db.one("""
                SELECT seq_tup_read + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'outbox')
                FROM pg_stat_user_tables WHERE relname = 'outbox'"""));
    }

    @Test
    void shouldHoldBackOnlyTheStreamOfARefusedRow() {
        relay("");
        db.sql(insert("order-1 a", "salary-1 b", "order-1 c", "salary-1 d", "order-2 e"));

        assertThat(embedded(commands.outbox(db.url(), "--once")).output(1))
                .contains("The log refuses row 2, which holds back the stream salary-1", "log-writer")
                .contains("The log has refused 1 row of the table outbox");
        assertThat(orders(log)).containsExactly("order-1 a", "order-1 c", "order-2 e");
        assertThat(db.one("SELECT unsent, refused FROM outbox_status")).isEqualTo("2|1");

        embedded(commands.of("outbox shop --once --database " + db.url(), "log-writer", "log-reader"))
                .output();
        assertThat(log.messages("salary-1")).containsExactly("b", "d");
        assertThat(embedded(commands.of("outbox shop --once --database " + db.url(), "log-writer"))
                        .output(1))
                .contains("log-reader:outbox:shop");
        db.sql(insert("order-1 f"));
        assertThat(embedded(commands.of(
                                "outbox shop --once --database " + db.url(), "log-writer:order-*", "log-reader"))
                        .output(1))
                .contains("log-writer:outbox:shop");
        assertThat(db.one("SELECT refused FROM outbox_status")).isEqualTo("0");
    }

    @Test
    void shouldEraseInOrderWithTheRowsAndNoNewerEntryLater() {
        relay("");
        db.sql(insert("order-1 address", "order-12 other") + "SELECT outbox_erase('order-1', 'request 7');"
                + insert("order-1 again"));
        Path before = db.dump();

        relay("");
        assertThat(orders(log)).containsExactly("order-12 other", "order-1 again");
        assertThat(db.sql("SELECT message FROM outbox ORDER BY id")).containsExactly("other", "request 7", "again");

        db.restore(before); // so the relay repeats the erasure, as one does that was paused
        relay("");
        assertThat(log.messages("log:erasures")).hasSize(2).allMatch(erasure -> erasure.contains("request 7"));
        assertThat(orders(log)).containsExactly("order-12 other", "order-1 again");
        assertThat(db.sql("SELECT message FROM outbox")).doesNotContain("address");
    }

    @Test
    void shouldNotTakeTheNewRowsOfARestoredDatabaseForItsLostOnes() {
        relay("");
        db.sql(insert("order-1 kept"));
        Path dump = db.dump();
        db.sql(insert("order-2 lost") + "SELECT outbox_erase('order-9')");
        relay("");

        db = postgres.newDatabase();
        db.restore(dump);
        db.sql(insert("order-3 with the id of the lost one"));

        assertThat(relay("--move-pin")).contains("The log has 2 rows that the database lacks", "outbox_lost");
        assertThat(orders(log)).containsExactly("order-1 kept", "order-2 lost", "order-3 with the id of the lost one");
        assertThat(log.get("/api/v1/entries/" + db.one("SELECT log_offset FROM outbox_lost WHERE erases IS NULL"))
                        .body())
                .contains("order-2");
        assertThat(db.one("SELECT * FROM outbox_status")).isEqualTo("0|0|0|2");
        assertThat(relay("")).as("a later run").contains("outbox_lost lists 2 rows");
        assertThat(db.sql("SELECT erases FROM outbox_lost JOIN outbox_state USING (log_id)"))
                .containsExactlyInAnyOrder("", "order-9");
    }

    @Test
    void shouldRepeatAnErasureThatARestoredDatabaseHasLostAndKeepLaterEvents() {
        relay("");
        db.sql(insert("order-1 address"));
        Path dump = db.dump();
        db.sql("SELECT outbox_erase('order-1');" + insert("order-1 returned"));
        relay("");
        db.restore(dump);
        db.sql(insert("order-1 newest"));

        relay("");

        assertThat(orders(log)).containsExactly("order-1 returned", "order-1 newest");
        assertThat(db.sql("SELECT message FROM outbox WHERE NOT erases")).containsExactly("newest");
    }

    @Test
    void shouldSendNothingFromACopyOfTheTables() {
        assertThat(relay("")).contains("Pinned");
        Path dump = db.dump();
        db.restore(dump);
        db.sql(insert("order-1 real"));
        relay("");
        db = postgres.newDatabase();
        db.restore(dump);
        db.sql(insert("order-2 masked") + "SELECT outbox_erase('order-1')");

        assertThat(embedded(commands.outbox(db.url(), "--create")).output(1)).contains("is a copy", "--move-pin");
        assertThat(orders(log)).containsExactly("order-1 real");

        embedded(commands.outbox(db.url(), "--move-pin")).output();
        assertThat(orders(log)).containsExactly("order-2 masked");

        db.sql("TRUNCATE outbox, outbox_state, outbox_lost;" + insert("order-3 of another stage"));
        assertThat(embedded(commands.outbox(db.url(), "--create")).output(1)).contains("Check the log's URL");
        assertThat(orders(log)).containsExactly("order-2 masked");
    }

    @Test
    void shouldKeepTheOrderOfRowsThatAreRestoredIntoExistingTables() {
        relay("");
        db.sql(insert("order-1 first", "order-1 second"));
        db.sql("UPDATE outbox SET message = message WHERE id = 1"); // now the dump has that row last
        Path dump = db.dump();
        db.sql("TRUNCATE outbox, outbox_state");
        postgres.client("pg_restore", "--single-transaction", "--data-only", "-d", db.url(), dump.toString())
                .output();

        relay("");
        assertThat(orders(log)).containsExactly("order-1 first", "order-1 second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"A trim may have taken", "An erasure has taken"})
    void shouldNameTheRowsInDoubtIfAnUnreadReceiptIsGone(String cause) {
        relay("");
        db.sql(insert("order-1 sent"));
        Path dump = db.dump();
        relay("");
        db.restore(dump);
        db.sql(insert("order-2 new"));
        if (cause.contains("trim")) {
            trimAll();
        } else {
            post(log, "erase", "{'streams':'outbox:*'}");
        }

        String stopped = embedded(commands.outbox(db.url(), "--resend 999")).output(1);
        assertThat(stopped).contains(cause, "2 unsent rows", "ids from 1 to 2", "also erases the later events");
        db.sql("UPDATE outbox SET sent_at = now() WHERE id = 1");
        relay(stopped.substring(stopped.indexOf("--resend")));
        assertThat(orders(log)).containsOnlyOnce("order-2 new").doesNotHaveDuplicates();
    }

    @Test
    void shouldPassATrimWithoutUnsentRowsAndDeleteOldRows() {
        relay("");
        db.sql(insert("order-1 old", "order-1 young"));
        relay("");
        db.sql("UPDATE outbox SET sent_at = now() - interval '8 days' WHERE message = 'old'");
        trimAll();

        relay("");
        assertThat(db.sql("SELECT message FROM outbox")).containsExactly("young");
        db.sql("UPDATE outbox SET sent_at = now() - interval '2 hours';" + insert("order-1 new"));
        relay("--keep 1h");
        assertThat(db.sql("SELECT message FROM outbox")).containsExactly("new");
        assertThat(orders(log)).containsExactly("order-1 new");
    }

    @ParameterizedTest
    @CsvSource({"30d, 30 days", "1h, 7 days"})
    void shouldDeleteNoRowSoonerThanTheStoredPeriodOrTheDefault(String keep, String age) {
        db.sql(new Schema("outbox", "outbox").script());
        relay("--keep " + keep);
        addSentRowsAround(age);

        relay("");

        assertThat(db.sql("SELECT message FROM outbox")).containsExactly("young");
    }

    @Test
    void shouldDeleteNoRowInASingleRunUntilOlderTablesHaveStoredTheirPeriod() {
        Schema schema = new Schema("outbox", "outbox");
        db.sql(schema.script() + "ALTER TABLE outbox_state DROP keep");
        assertThat(relay("--keep 30d")).contains("cannot store the period 30d", "--print-migration");
        addSentRowsAround("30 days");

        assertThat(relay("")).contains("Deleting no old rows", "--print-migration");
        db.sql(schema.migration());
        assertThat(relay("")).contains("Deleting no old rows", "--keep once");
        assertThat(db.sql("SELECT FROM outbox")).hasSize(2);

        assertThat(relay("--keep 30d") + relay("")).doesNotContain("--keep", "--print-migration");
        assertThat(db.sql("SELECT message FROM outbox")).containsExactly("young");
    }

    private void addSentRowsAround(String age) {
        db.sql(insert("order-1 old", "order-1 young") + "UPDATE outbox SET sent_at = now() - interval '" + age
                + "' + (2 * id - 3) * interval '2 hours'");
    }

    @Test
    void shouldNameTheRemedyAndNoPassword(@TempDir Path folder) throws IOException {
        assertThat(embedded(commands.outbox(db.url(), "")).output(1)).contains("no table outbox", "--create");
        db.sql("CREATE TABLE outbox (id int, stream text)");
        assertThat(embedded(commands.outbox(db.url(), "")).output(1)).contains("no complete outbox", "--print-schema");
        assertThat(embedded(commands.outbox(db.url(), "--create")).output(1)).contains("Choose another name");
        assertThat(embedded(commands.outbox(db.url().replace("app@", "app:wrong-secret@"), ""))
                        .output(1))
                .contains("password authentication failed")
                .doesNotContain("secret");

        assertThat(embedded(commands.of("outbox shop postgresql://app:secret@localhost/shop"))
                        .output(2))
                .contains("Unmatched")
                .doesNotContain("secret");

        db.sql("CREATE SCHEMA \"order\"");
        Path passwords = Files.writeString(folder.resolve("pgpass"), "127.0.0.1:*:*:app:" + Postgres.PASSWORD + "\n");
        Path certificate = postgres.enableTls();
        String secured = db.url() + "?sslmode=verify-full&sslrootcert=";
        commands.outbox(secured + certificate, "--create --once --table order.user")
                .with("PGPASSWORD", "")
                .with("PGPASSFILE", passwords.toString())
                .output();
        assertThat(embedded(commands.outbox(secured + cluster.stores.directory().resolve("authority.pem"), ""))
                        .output(1))
                .contains("SSL error");
        assertThat(embedded(commands.of("outbox other --table order.user --database " + db.url()))
                        .output(1))
                .contains("is the outbox shop");
        db.sql("ALTER TABLE \"order\".user DISABLE TRIGGER number_at_commit");
        assertThat(embedded(commands.outbox(db.url(), "--table order.user")).output(1))
                .contains("number_at_commit");
    }

    /** A listener with an inbox would otherwise delete its copy of an event that is still to be resent. */
    @Test
    void shouldSendItsBacklogBeforeItErases() {
        relay("");
        db.sql(
                "SELECT outbox_erase('order-1'); INSERT INTO outbox (stream, message) SELECT 'order-1', n FROM generate_series(1, 9000) n");

        relay("");

        JsonObject erasure = log.get("/api/v1/entries?prefix=log:erasures&level=linearizable")
                .json()
                .getJsonArray("entries")
                .getJsonObject(0);
        assertThat(erasure.getInt("offset"))
                .isGreaterThan(Integer.parseInt(db.one("SELECT max(log_offset) FROM outbox")));
    }
}
