package io.replicatedlog.postgres.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.system.fixture.WithPostgres;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rows each statement of a mirror changes, and that an overtaken instance changes none. */
class MirrorTableIT extends WithPostgres {

    private static final Schema SCHEMA = new Schema("mirror", "orders");
    private static final State STATE = new State("order-*", new Bookmark("log", 5));
    private static final List<String> STREAMS = List.of("order-1", "order-12", "order-2", "order-1", "order-1");

    private Database database;
    private MirrorTable table;

    @BeforeEach
    void fill() throws SQLException {
        db.sql(SCHEMA.script());
        database = new Database(pool);
        table = new MirrorTable(database, SCHEMA, SCHEMA);
        table.replace(table.state(), STATE.at(0));
        table.insert(
                STATE.at(0),
                5,
                IntStream.range(0, 5).mapToObj(i -> entry(i, STREAMS.get(i))).toList());
    }

    @ParameterizedTest
    @CsvSource({"order-1, log, 5", "order-*, other, 5", "order-*, log, 4", "order-*, log, 6"})
    void shouldChangeNothingFromAnotherState(String streams, String logId, long offset) throws SQLException {
        State stale = new State(streams, new Bookmark(logId, offset));

        assertThat(table.insert(stale, 9, List.of(entry(8, "order-1")))).isFalse();
        assertThat(table.erase(stale, 9, new Erasure("order-*", 5), 10)).isEqualTo(-1);
        assertThat(table.replace(stale, stale.at(9))).isFalse();

        assertThat(offsets()).isEqualTo("0 1 2 3 4");
        assertThat(table.state()).isEqualTo(STATE);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            order-1,  5, 1 2
            order-1,  4, 1 2 4
            order-1*, 4, 2 4
            order-2*, 5, 0 1 3 4
            '',       4, 0 1 2 4
            """)
    void shouldEraseOnlyWhatIsSelected(String streams, long before, String kept) throws SQLException {
        table.erase(STATE, 9, new Erasure(streams, before), 10);

        assertThat(offsets()).isEqualTo(kept);
        assertThat(table.state()).isEqualTo(STATE.at(9));
    }

    @Test
    void shouldPassAnErasureOnlyWithItsLastPortion() throws SQLException {
        assertThat(table.erase(STATE, 9, new Erasure("order-1", 5), 2)).isEqualTo(2);
        assertThat(table.state()).isEqualTo(STATE);

        assertThat(table.erase(STATE, 9, new Erasure("order-1", 5), 2)).isOne();
        assertThat(table.state()).isEqualTo(STATE.at(9));
    }

    /** A trigger on inserts must see each new event, and none that was only sent again. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            resent          | log_offset = 7                      | 0 | 1 | 0 | 0 1 3 4 7
            later           | at = now()                          | 0 | 1 | 0 | 0 1 2 3 4
            another stream  | stream = 'order-3'                  | 1 | 0 | 1 | 0 1 2 3 4
            another message | log_offset = 7, message = 'changed' | 1 | 0 | 1 | 0 1 3 4 7
            """)
    void shouldMoveOnlyTheSameEventInARebuild(
            String event, String change, long deleted, long moved, long inserted, String after) throws SQLException {
        database.inTransaction(() -> {
            database.script("CREATE TEMPORARY TABLE rebuilt ON COMMIT DROP AS TABLE orders; UPDATE rebuilt SET "
                    + change + " WHERE log_offset = 2");
            assertThat(Differences.find(database, SCHEMA))
                    .as(event)
                    .isEqualTo(new Differences(5, deleted, moved, inserted));
            Differences.apply(database, SCHEMA);
            assertThat(Differences.find(database, SCHEMA)).isEqualTo(new Differences(5, 0, 0, 0));
            return true;
        });

        assertThat(offsets()).isEqualTo(after);
    }

    private static Entry entry(long offset, String stream) {
        return new Entry("log", offset, 1, 1_000, stream, "text");
    }

    private String offsets() {
        return String.join(" ", db.sql("SELECT log_offset FROM orders ORDER BY 1"));
    }
}
