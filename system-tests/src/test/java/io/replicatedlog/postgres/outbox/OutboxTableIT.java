package io.replicatedlog.postgres.outbox;

import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.outbox.OutboxTable.Row;
import io.replicatedlog.postgres.outbox.Receipt.Key;
import io.replicatedlog.postgres.outbox.Receipt.Sent;
import io.replicatedlog.system.fixture.WithPostgres;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What each statement of the relay must leave alone, above all when another relay has overtaken it. */
class OutboxTableIT extends WithPostgres {

    private static final Schema SCHEMA = new Schema("outbox", "outbox");
    private static final Bookmark NEXT = new Bookmark("log", 50);
    private static final Duration KEEP = Duration.ofDays(7);

    private OutboxTable table;

    @BeforeEach
    void createTables() throws SQLException {
        db.sql(SCHEMA.script());
        table = new OutboxTable(new Database(pool), SCHEMA);
        table.require();
        table.bind("shop", NEXT);
        table.state();
    }

    @Test
    void shouldBindOnlyOnce() throws SQLException {
        table.bind("late", new Bookmark("other", 0));

        assertThat(db.one("SELECT name, log_id, next_offset FROM outbox_state")).isEqualTo("shop|log|50");
    }

    @ParameterizedTest
    @CsvSource({"other, 50", "log, 49", "log, 51"})
    void shouldMarkNothingFromAnotherState(String logId, long offset) throws SQLException {
        db.sql(insert("order-1 a"));
        List<Sent> sent = List.of(new Sent(unsent().key(), 60), new Sent(new Key(9, "f", "order-1", ""), 61));

        table.mark(new Bookmark(logId, offset), new Bookmark(logId, 62), sent);

        assertThat(db.one("SELECT next_offset, unsent, lost FROM outbox_state, outbox_status"))
                .isEqualTo("50|1|0");
    }

    @Test
    void shouldListUnsentRowsOnlyAtItsOwnState() throws SQLException {
        assertThat(table.unsentIds(NEXT)).isPresent();
        assertThat(table.unsentIds(new Bookmark("other", 50))).isEmpty();
        assertThat(table.unsentIds(new Bookmark("log", 49))).isEmpty();
    }

    @Test
    void shouldForgetOnlyTheLostRowWhoseEventIsWrittenAgain() throws SQLException {
        db.sql(insert("order-1 a") + "INSERT INTO outbox_lost (id, tag, log_id, log_offset)"
                + " VALUES (7, 'a:again', 'log', 1), (8, 'b:other', 'log', 2), (9, 'c', 'log', 3)");
        Key key = unsent().key();

        table.mark(NEXT, new Bookmark("log", 62), List.of(new Sent(new Key(key.id(), key.tag(), "", "again"), 60)));

        assertThat(db.sql("SELECT id FROM outbox_lost")).containsExactlyInAnyOrder("8", "9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sent_at = now()", "tag = 'f'", "erases = true, sent_at = now(), erased_at = now()"})
    void shouldNotRefuseARowThatWasSettledOrReplacedMeanwhile(String change) throws SQLException {
        db.sql(insert("order-1 a"));
        Row row = unsent();
        db.sql("UPDATE outbox SET " + change);

        assertThat(table.refuse(Map.of(row, "forbidden"))).isEmpty();
        assertThat(db.sql("SELECT FROM outbox WHERE refusal IS NOT NULL")).isEmpty();
    }

    @Test
    void shouldRetryOnlyTheFirstRefusedRowOfAStream() throws SQLException {
        db.sql(insert("order-1 first", "order-1 second")
                + "UPDATE outbox SET refusal = 'forbidden', refused_at = now() - id * interval '1 s'");

        assertThat(table.refused().rows()).extracting(Row::message).containsExactly("first");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            an earlier row           | log_offset = 19                     | 1
            a row marked by hand     | log_offset = NULL                   | 1
            the next row             | log_offset = 20                     | 0
            an unsent row            | log_offset = NULL, sent_at = NULL   | 0
            a row of a longer stream | stream = 'order-12'                 | 0
            an earlier erasure       | erases = true, erased_at = now()    | 0
            """)
    void shouldEraseOnlyTheEarlierEventsOfTheStream(String row, String change, int deleted) throws SQLException {
        Row erasure = erasureAfterOneRow();
        db.sql("UPDATE outbox SET " + change + " WHERE id = 1");

        assertThat(table.deleteErased(erasure, "log", 10)).as(row).isEqualTo(deleted);
        assertThat(db.sql("SELECT FROM outbox")).hasSize(2 - deleted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "outbox_state SET log_id = 'restored'",
                "outbox SET log_offset = 5 WHERE erases",
                "outbox SET tag = 'f' WHERE erases"
            })
    void shouldEraseNothingAfterARestore(String change) throws SQLException {
        Row erasure = erasureAfterOneRow();
        db.sql("UPDATE " + change);

        table.deleteErased(erasure, "log", 10);

        assertThat(db.one("SELECT count(*), count(erased_at) FROM outbox")).isEqualTo("2|0");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            an old row            | outbox SET log_offset = 10                    | 1 | 10
            a finished erasure    | outbox SET erases = true, erased_at = now()   | 1 | 10
            below an earlier one  | outbox_state SET deleted_offset = 30          | 1 | 30
            a younger row         | outbox SET sent_at = now() - interval '167 h' | 0 | -1
            an unsent row         | outbox SET sent_at = NULL                     | 0 | -1
            an unfinished erasure | outbox SET erases = true                      | 0 | -1
            after a restore       | outbox_state SET log_id = 'restored'          | 0 | -1
            """)
    void shouldDeleteOnlyOldRowsThatAreSettled(String row, String change, int deleted, long deletedOffset)
            throws SQLException {
        db.sql(insert("order-1 a") + "UPDATE outbox SET log_offset = 10, created_at = now() - interval '1 year',"
                + " sent_at = now() - interval '169 h'");
        db.sql("UPDATE " + change);

        assertThat(table.deleteOld(KEEP, "log", 10)).as(row).isEqualTo(deleted);
        assertThat(table.state().deletedOffset()).isEqualTo(deletedOffset);
    }

    @ParameterizedTest
    @CsvSource({"20, 20", "40, 30"})
    void shouldForgetDeletedOffsetsThatARestoredLogUsesAgain(long inherited, long expected) throws SQLException {
        db.sql("UPDATE outbox_state SET deleted_offset = 30");

        table.moveTo(new Bookmark("restored", 45), inherited);

        assertThat(table.state().deletedOffset()).isEqualTo(expected);
    }

    @Test
    void shouldRejectAReasonThatTheLogWouldRefuse() {
        db.sql("SELECT outbox_erase('order-1', repeat('ä', 500))");

        assertThatThrownBy(() -> db.sql("SELECT outbox_erase('order-1', repeat('ä', 500) || 'x')"))
                .hasMessageContaining("1000_bytes");
    }

    @Test
    void shouldLetNoCallerChooseTheTableOfAFunctionWithItsOwnersRights() {
        db.sql(insert("order-1 a") + "CREATE TEMPORARY TABLE outbox (stream text, message text, erases boolean);"
                + "SELECT outbox_erase('order-1')");

        assertThat(db.sql("SELECT erases FROM outbox ORDER BY place")).containsExactly("f", "t");
    }

    private Row unsent() throws SQLException {
        return table.unsent(1).rows().get(0);
    }

    /** The row is at offset 10, and the erasure at 20. */
    private Row erasureAfterOneRow() throws SQLException {
        db.sql(insert("order-1 a") + "SELECT outbox_erase('order-1');"
                + "UPDATE outbox SET sent_at = now(), log_offset = 10 * id");
        return table.erasures(false, 1).rows().get(0);
    }
}
