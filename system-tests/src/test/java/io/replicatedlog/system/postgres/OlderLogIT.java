package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.orders;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The outbox and the mirror after a restore of the log. A new log with the first entries of the old one stands for the restore, so
 * the shared nodes suffice. {@link RestoredLogIT} restores real backups.
 */
class OlderLogIT extends BesideDatabase {

    @BeforeEach
    void sendOneRow() {
        db.sql(embedded(commands.of("outbox --print-schema")).output());
        send(insert("order-1 a"));
    }

    @Test
    void shouldSendAgainOnlyWhatTheLogLacks() {
        List<JsonObject> backup = backUp();
        send(insert("order-1 b"));
        restore(backup);

        assertThat(relay("", 0)).contains("Sending 1 rows again");

        assertThat(orders(log)).containsExactly("order-1 a", "order-1 b");
    }

    /** A restore with {@code --from} leaves the same log as a trim. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotSendARowAgainWhoseReceiptIsGoneIfTheLogHasALaterOne(boolean isTrimmed) {
        long behindFirstReceipt = log.end();
        send(insert("order-1 b"));
        List<JsonObject> backup = backUp();
        send(insert("order-1 c"));
        restore(backup);
        if (isTrimmed) {
            trim(behindFirstReceipt);
        } else {
            post(log, "erase", "{'streams':'outbox:*','before':" + behindFirstReceipt + "}");
        }

        assertThat(relay("", 0)).contains("Sending 1 rows again");

        assertThat(orders(log)).endsWith("order-1 b", "order-1 c").hasSize(isTrimmed ? 2 : 3);
    }

    @Test
    void shouldRepeatAnErasureIfTheBackupEndsWithItsReceipt() {
        List<JsonObject> backup = new ArrayList<>(backUp());
        send("SELECT outbox_erase('order-1')");
        backup.add(backUp().stream()
                .filter(entry -> entry.getInt("offset") == backup.size())
                .findFirst()
                .orElseThrow());
        restore(backup);
        assertThat(orders(log)).containsExactly("order-1 a");

        relay("", 0);

        assertThat(orders(log)).isEmpty();
    }

    @Test
    void shouldListWhatTheDatabaseLacksIfBothWereRestored() {
        Path dump = db.dump();
        send(insert("order-2 lost"));
        restore(backUp());
        db.restore(dump);

        assertThat(relay("", 0)).contains("It has 1 rows that the database lacks");

        assertThat(db.sql("SELECT id FROM outbox_lost")).containsExactly("2");
    }

    @Test
    void shouldStopIfItHasDeletedRowsThatTheLogLacks() {
        List<JsonObject> backup = backUp();
        send(insert("order-1 b"));
        send("UPDATE outbox SET sent_at = now() - interval '8 days' WHERE message = 'b'");
        restore(backup);

        assertThat(relay("", 1)).contains("--keep has deleted them");
    }

    @Test
    void shouldSendNothingToALogWithoutItsReceiptsUnasked() {
        restore(List.of());

        String stopped = relay("--resend 999", 1);
        assertThat(stopped).contains("no receipt of this outbox");
        assertThat(orders(log)).isEmpty();

        relay(stopped.substring(stopped.indexOf("--resend")), 0);
        assertThat(orders(log)).containsExactly("order-1 a");
    }

    @Test
    void shouldDoubleNoRowWhoseReceiptIsErased() {
        send(insert("order-1 b"));
        List<JsonObject> backup = backUp();
        send(insert("order-1 c"));
        restore(backup);
        post(log, "erase", "{'streams':'outbox:*'}");

        String stopped = relay("", 1);
        assertThat(stopped).contains("would double them");
        db.sql(stopped.replaceFirst("(?s).*(DELETE FROM [^.]*).*", "$1"));
        relay(stopped.substring(stopped.lastIndexOf("--resend")), 0);

        assertThat(orders(log)).containsExactly("order-1 a", "order-1 b", "order-1 c");
    }

    @Test
    void shouldStopAMirrorAndDeleteItsRowsOnlyAfterAConfirmation() {
        List<JsonObject> backup = backUp();
        send(insert("order-1 b"));
        embedded(commands.mirror(db.url(), "--create --once")).output();
        restore(backup);

        assertThat(embedded(commands.mirror(db.url(), "--once")).output(1)).contains("was restored", "--rebuild");
        assertThat(embedded(commands.mirror(db.url(), "--rebuild --once"))
                        .typing("n")
                        .output(1))
                .contains("would delete 1 of 2 rows", "Not confirmed");
        assertThat(db.sql("SELECT message FROM orders")).hasSize(2);

        embedded(commands.mirror(db.url(), "--rebuild --once")).typing("y").output();
        assertThat(db.sql("SELECT message FROM orders")).containsExactly("a");
    }

    private void send(String sql) {
        db.sql(sql);
        relay("", 0);
    }

    private String relay(String options, int status) {
        return embedded(commands.outbox(db.url(), "--once --timeout 60 " + options))
                .output(status);
    }

    private List<JsonObject> backUp() {
        return log.get("/api/v1/entries?level=linearizable")
                .json()
                .getJsonArray("entries")
                .getValuesAs(JsonObject.class);
    }

    private void restore(List<JsonObject> backup) {
        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
        for (JsonObject entry : backup) {
            String body = Json.createObjectBuilder()
                    .add("message", entry.get("message"))
                    .build()
                    .toString();
            assertThat(log.post("/api/v1/streams/" + entry.getString("stream"), body)
                            .offset())
                    .isEqualTo(entry.getInt("offset"));
        }
    }
}
