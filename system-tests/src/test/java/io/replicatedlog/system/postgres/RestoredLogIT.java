package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.orders;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Both commands after a restore of the log, on one node. {@link DatabaseFaultsIT} restores three. */
@Timeout(600)
@Alone
class RestoredLogIT {

    @Test
    void shouldSendAgainWhatTheLogLacksAndNameEachDoubt(@TempDir Path folder) throws IOException {
        try (Postgres postgres = new Postgres();
                LibertyNode node = LibertyCluster.node("restored-log", "node", Map.of())
                        .launch()
                        .awaitReady();
                DatabaseCommands commands = new DatabaseCommands(node.url())) {
            Db db = postgres.newDatabase();
            soon().until(node::leads);
            Path empty = folder.resolve("empty");
            Path backup = folder.resolve("backup");
            node.client().append("before the outbox", 1);
            commands.of("backup " + empty).output();
            commands.outbox(db.url(), "--create --once").output();
            db.sql(insert("order-1 a", "order-2 address"));
            commands.outbox(db.url(), "--once").output();
            commands.of("backup " + backup).output();
            db.sql(insert("order-1 b") + "SELECT outbox_erase('order-2')");
            commands.outbox(db.url(), "--once").output();
            node.client().append("order-9", "direct", 1, 5_000);
            commands.mirror(db.url(), "--create --once").output();

            restore(node, commands, backup);
            assertThat(commands.outbox(db.url(), "--once").output()).contains("Sending 2 rows again");
            assertThat(orders(node.client())).containsExactly("order-1 a", "order-1 b");
            commands.mirror(db.url(), "--once").output();
            assertThat(db.sql("SELECT stream || ' ' || message FROM orders ORDER BY log_offset"))
                    .containsExactly("order-1 a", "order-1 b");

            db.sql("UPDATE outbox SET sent_at = now() - interval '8 days' WHERE message = 'b'");
            commands.outbox(db.url(), "--once").output();
            restore(node, commands, backup);
            assertThat(commands.outbox(db.url(), "").output(1)).contains("--keep has deleted them");

            restore(node, commands, empty);
            String stopped = commands.outbox(db.url(), "").output(1);
            assertThat(stopped).contains("--keep has deleted them");
            assertThat(orders(node.client())).isEmpty();
            commands.outbox(db.url(), "--once " + stopped.substring(stopped.indexOf("--resend")))
                    .output();
            assertThat(orders(node.client())).containsExactly("order-1 a");
        }
    }

    @Test
    void shouldNoticeARevertAndMoveResentEventsWithoutActingTwice() throws IOException {
        try (Postgres postgres = new Postgres();
                LibertyNode node = LibertyCluster.node(
                                "reverted-log", "node", Map.of("REPLICATEDLOG_EXPIRE", "outbox:*=1d"))
                        .launch()
                        .awaitReady();
                DatabaseCommands commands = new DatabaseCommands(node.url())) {
            Db db = postgres.newDatabase();
            soon().until(node::leads);
            assertThat(commands.outbox(db.url(), "--create --once").output()).containsOnlyOnce("outbox:*=1d");
            db.sql(insert("order-1 with an expired receipt"));
            commands.outbox(db.url(), "--once").output();
            post(node.client(), "erase", "{'streams':'outbox:*'}");
            db.sql(insert("order-1 kept"));
            commands.outbox(db.url(), "--once").output();
            commands.mirror(db.url(), "--create --once").output();
            node.freeze();
            Path snapshot = node.copyData();
            node.thaw();
            db.sql(insert("order-2 same", "order-2 same", "order-2 other"));
            commands.outbox(db.url(), "--once").output();
            node.client().append("order-9", "direct", 1, 5_000);
            commands.mirror(db.url(), "--once").output();
            long end = node.client().end();
            Db repaired = postgres.newDatabase();
            commands.mirror(repaired.url(), "--create --once --consumer repaired")
                    .output();
            db.sql("""
                    CREATE TABLE changes (change text);
                    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO changes VALUES (TG_OP); RETURN NULL; END $$;
                    CREATE TRIGGER note AFTER INSERT OR DELETE ON orders FOR EACH ROW EXECUTE FUNCTION note()""");

            node.kill();
            node.restore(snapshot);
            node.launch().awaitReady();
            soon().until(node::leads);
            node.client().append("order-9", "direct", 1, 5_000); // at the offset of a row that it overtakes
            while (node.client().end() <= end) {
                node.client().append("uses a lost offset", 1);
            }

            assertThat(commands.outbox(db.url(), "--once").output())
                    .contains("has lost the entries", "Sending 3 rows again");
            assertThat(commands.mirror(db.url(), "--rebuild --once").output()).contains("updated 4 rows");
            assertThat(db.sql("SELECT stream || ' ' || message FROM orders ORDER BY log_offset"))
                    .isEqualTo(orders(node.client()))
                    .containsExactly(
                            "order-1 with an expired receipt",
                            "order-1 kept",
                            "order-9 direct",
                            "order-2 same",
                            "order-2 same",
                            "order-2 other");
            assertThat(db.sql("SELECT * FROM changes")).isEmpty();
            assertThat(commands.mirror(repaired.url(), "--once --consumer repaired")
                            .output())
                    .contains("Deleted their 4 rows");
            assertThat(repaired.sql("SELECT * FROM orders ORDER BY 1"))
                    .isEqualTo(db.sql("SELECT * FROM orders ORDER BY 1"));

            String[] misspelled = ("mirror orders ordr-* --rebuild --once --database " + db.url()).split(" ");
            assertThat(new EmbeddedCommand(misspelled)
                            .with("REPLICATEDLOG_URL", node.url())
                            .with("PGPASSWORD", Postgres.PASSWORD)
                            .typing("n")
                            .output(1))
                    .contains("would delete 6 of 6 rows", "Not confirmed");
            assertThat(db.sql("SELECT FROM orders")).hasSize(6);
        }
    }

    @Test
    void shouldRefuseAnOldOffsetAndDoubleNoRowOfAnExpiredReceipt(@TempDir Path folder) throws IOException {
        try (Postgres postgres = new Postgres();
                LibertyNode node = LibertyCluster.node("expired-receipts", "node", Map.of())
                        .launch()
                        .awaitReady();
                DatabaseCommands commands = new DatabaseCommands(node.url())) {
            Db db = postgres.newDatabase();
            soon().until(node::leads);
            commands.outbox(db.url(), "--create --once").output();
            db.sql(insert("order-1 a"));
            commands.outbox(db.url(), "--once").output();
            post(node.client(), "erase", "{'streams':'outbox:*'}");
            commands.of("backup " + folder.resolve("backup")).output();
            long secret = node.client().append("order-7", "secret", 1, 5_000).offset();
            String noted = commands.of("erase --yes --offset " + secret)
                    .output()
                    .replaceFirst("(?s).*after a restore, note:  ([^\n]*).*", "$1");
            db.sql(insert("order-1 innocent"));
            commands.outbox(db.url(), "--once").output();

            restore(node, commands, folder.resolve("backup"));
            commands.outbox(db.url(), "--once").output();

            assertThat(db.one("SELECT max(log_offset) FROM outbox")).isEqualTo("" + secret);
            assertThat(commands.of("erase --yes " + noted).output(1)).contains("This is not log", "nothing was erased");
            assertThat(orders(node.client())).containsExactly("order-1 a", "order-1 innocent");
        }
    }

    private static void restore(LibertyNode node, DatabaseCommands commands, Path backup) {
        node.kill();
        node.moveDataAway();
        commands.of("restore " + backup + " " + node.data()).output();
        node.launch().awaitReady();
        soon().until(node::leads);
    }
}
