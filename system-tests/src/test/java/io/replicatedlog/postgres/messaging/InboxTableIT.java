package io.replicatedlog.postgres.messaging;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.messaging.InboxTable.Expected;
import io.replicatedlog.postgres.messaging.InboxTable.Row;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.WithPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The inbox's statements reject a stale owner, and keep apart the consumers that share a table. */
class InboxTableIT extends WithPostgres {

    private static final Schema SCHEMA = new Schema("inbox", "inbox");
    private static final String STORED = "{\"n\": 1}";
    private static final String NEWER = "{\"n\": 2}";
    private static final Row HANDLED = row(1, false);

    /** Both consumers have the claim 7 and the serial number 3. */
    private static final Expected OF_BILLING = new Expected(100, 7, 3, Set.of());

    private static final Expected OF_SHIPPING = new Expected(200, 7, 3, Set.of());

    private Transactions transactions;
    private InboxTable billing;
    private InboxTable shipping;

    @BeforeEach
    void createTables() {
        db.sql(SCHEMA.script() + "INSERT INTO inbox_state (consumer, lock_key, claim, serial, checkpoint)"
                + " VALUES ('billing', 100, 7, 3, '%1$s'), ('shipping', 200, 7, 3, '%1$s')".formatted(STORED));
        transactions = new JdbcTransactions(pool);
        billing = tableOf("billing");
        shipping = tableOf("shipping");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE inbox_state SET claim = 8",
                "UPDATE inbox_state SET serial = 2",
                "DELETE FROM inbox_state",
                "DELETE FROM inbox"
            })
    void shouldAcceptNothingAfterATakeoverOrARestore(String change) throws SQLException {
        record(billing, HANDLED, OF_BILLING);
        record(shipping, HANDLED, OF_SHIPPING);
        Expected expected = new Expected(100, 7, 3, Set.of(HANDLED.key()));
        assertThat(billing.holds(expected)).isTrue();

        db.sql(change + " WHERE consumer = 'billing'");

        assertThat(record(billing, row(2, false), expected)).as("an event").isFalse();
        assertThat(billing.holds(expected)).as("a check").isFalse();
        assertThat(billing.store(expected, 4, NEWER)).as("a checkpoint").isFalse();
    }

    @Test
    void shouldIgnoreACheckpointThatArrivesAfterItsSuccessor() {
        assertThat(billing.store(OF_BILLING, 5, NEWER)).isTrue();

        assertThat(billing.store(OF_BILLING, 4, STORED)).isFalse();
        assertThat(billing.read()).contains(NEWER);
        assertThat(shipping.read()).contains(STORED);
    }

    @Test
    void shouldClaimOnlyTheCheckpointThatItHasRead() {
        assertThat(billing.claim(Optional.of(NEWER), NEWER)).isEmpty();
        assertThat(billing.claim(Optional.empty(), NEWER)).isEmpty();
        assertThat(billing.holds(OF_BILLING)).isTrue();

        assertThat(billing.claim(Optional.of(STORED), NEWER)).isPresent();
        assertThat(billing.holds(OF_BILLING)).isFalse();
        assertThat(shipping.holds(OF_SHIPPING)).isTrue();
    }

    @Test
    void shouldFindNoRowOfAnotherConsumer() throws SQLException {
        Row row = row(1, true);
        record(shipping, row, OF_SHIPPING);

        try (Connection connection = pool.getConnection()) {
            assertThat(shipping.find(connection, row.key())).contains(row);
            assertThat(billing.find(connection, row.key())).isEmpty();
            assertThat(billing.withoutIdAt(connection, 1)).isEmpty();
        }
    }

    @Test
    void shouldNotTakeAnotherConsumersRowForItsCommit() throws SQLException {
        record(shipping, HANDLED, OF_SHIPPING);

        assertThat(shipping.contains(HANDLED.key())).isTrue();
        assertThat(billing.contains(HANDLED.key())).isFalse();
    }

    @Test
    void shouldRecogniseByOffsetOnlyAnEventWithoutId() throws SQLException {
        record(billing, HANDLED, OF_BILLING);
        record(billing, row(2, true), OF_BILLING);

        try (Connection connection = pool.getConnection()) {
            assertThat(billing.withoutIdAt(connection, 1)).isEmpty();
            assertThat(billing.withoutIdAt(connection, 2)).contains(row(2, true));
        }
    }

    @Test
    void shouldFindItsLastRowWithoutIdBelowAnOffset() throws SQLException {
        recordMixedRows();

        assertThat(billing.lastWithoutId(5)).contains(row(2, true).entry());
    }

    @Test
    void shouldForgetOnlyItsOwnLaterRowsWithoutId() throws SQLException {
        recordMixedRows();

        db.sql(billing.statementToForget(2));

        assertThat(db.sql("SELECT log_offset FROM inbox ORDER BY 1")).containsExactly("1", "3", "4");
    }

    @Test
    void shouldFindTheFirstDeliveryOfARenamedEventBeforeItArrives() throws Exception {
        EntryMark first = recordEvent("noted", 1);
        Entry renamed = entry(7, "{'eventId':'confirmed','formerEventIds':['unknown','noted']}");
        Entry other = entry(8, "{'eventId':'paid','formerEventIds':['unknown']}");

        assertThat(firstDeliveries(billing, renamed, other, entry(9, "{'eventId':'noted'}")))
                .containsExactly(first, EntryMark.of(other), first);
        assertThat(firstDeliveries(shipping, renamed)).containsExactly(EntryMark.of(renamed));
    }

    @Test
    void shouldFindTheFirstDeliveryFromBeforeAnIdFieldOnlyByAnIdOfTheOutbox() throws Exception {
        String ofOutbox = EventKeys.fresh(1_000).toString();
        EntryMark first = recordEvent(ofOutbox, 1);
        recordEvent("17", 2);
        Entry resent = entry(7, "{'number':1,'eventId':'" + ofOutbox + "'}");
        Entry other = entry(8, "{'number':2,'eventId':'17'}");

        assertThat(firstDeliveries(tableOf("billing", new EventIdentity(List.of("number"))), resent, other))
                .containsExactly(first, EntryMark.of(other));
    }

    @Test
    void shouldFollowTheLinkOfADuplicateWhoseEventHasNoRow() throws Exception {
        Entry duplicate = entry(7, "{'eventId':'noted'}");
        try (Connection connection = pool.getConnection()) {
            billing.link(connection, EntryMark.of(duplicate), HANDLED.entry());
        }

        assertThat(firstDeliveries(billing, duplicate, entry(7, ""))).containsExactly(HANDLED.entry(), HANDLED.entry());

        EntryMark handledAgain = recordEvent("noted", 7);
        assertThat(firstDeliveries(billing, duplicate)).containsExactly(handledAgain);
    }

    @Test
    void shouldRefuseTheFormatOfALaterRelease() {
        db.sql("UPDATE inbox_state SET format = 2");

        assertThatThrownBy(billing::read)
                .isInstanceOf(HandlerUnavailableException.class)
                .hasMessageContaining("format 2");
    }

    @Test
    void shouldEndOnlyTheTransactionsOfItsPredecessor() throws SQLException {
        try (Connection predecessor = open(billing, HANDLED, OF_BILLING);
                Connection neighbour = open(shipping, HANDLED, OF_SHIPPING)) {
            String pid = Postgres.run(predecessor, "SELECT pg_backend_pid()").get(0);
            db.sql("UPDATE inbox_state SET claim = 8 WHERE consumer = 'billing'");
            try (Connection own = open(billing, row(2, false), new Expected(100, 8, 3, Set.of()))) {
                billing.endRivals(7); // the predecessor has lost that right
                billing.endRivals(8);

                soon().until(() -> db.sql("SELECT FROM pg_stat_activity WHERE pid = " + pid)
                        .isEmpty());
                own.commit();
                neighbour.commit();
            }
        }

        assertThat(db.sql("SELECT consumer, log_offset FROM inbox ORDER BY 1"))
                .containsExactly("billing|2", "shipping|1");
    }

    private Connection open(InboxTable table, Row row, Expected expected) throws SQLException {
        Connection connection = db.connect();
        connection.setAutoCommit(false);
        table.insert(connection, row, expected);
        return connection;
    }

    private void recordMixedRows() throws SQLException {
        record(billing, row(1, true), OF_BILLING);
        record(billing, row(2, true), OF_BILLING);
        record(billing, row(3, false), OF_BILLING);
        record(shipping, row(4, true), OF_SHIPPING);
        record(billing, row(5, true), OF_BILLING);
    }

    private boolean record(InboxTable table, Row row, Expected expected) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return table.insert(connection, row, expected).isPresent();
        }
    }

    private EntryMark recordEvent(String id, long offset) throws SQLException {
        EntryMark mark = EntryMark.of(entry(offset, ""));
        record(billing, new Row(EventKeys.ofId("order-1", id), mark, false), OF_BILLING);
        return mark;
    }

    private List<EntryMark> firstDeliveries(InboxTable table, Entry... entries) throws Exception {
        List<EntryMark> found = new ArrayList<>();
        transactions.run(() -> found.addAll(table.firstDeliveries(List.of(entries))));
        return found;
    }

    private InboxTable tableOf(String consumer) {
        return tableOf(consumer, EventIdentity.DEFAULT);
    }

    private InboxTable tableOf(String consumer, EventIdentity identity) {
        return new InboxTable(transactions, SCHEMA, consumer, identity, new ConsumerOptions().withErasures(), false);
    }

    private static Entry entry(long offset, String json) {
        return new Entry("log", offset, 0, 1_000 + offset, "order-1", json.replace('\'', '"'));
    }

    private static Row row(long offset, boolean isWithoutId) {
        return new Row(new UUID(0, offset), new EntryMark(offset, 1_000 + offset), isWithoutId);
    }
}
