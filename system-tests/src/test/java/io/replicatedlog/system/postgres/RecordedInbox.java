package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.replicatedlog.client.EventType;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres.Db;
import java.sql.PreparedStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Continues the consumer {@code ledger} of a recording with the present inbox.
 *
 * @param node has the recorded log
 * @param load makes a database from a recorded dump
 */
record RecordedInbox(Release release, LibertyNode node, Function<String, Db> load) {

    private static final String LEDGER = "SELECT stream || ' ' || message FROM ledger ORDER BY n";
    private static final String EVENT_IDS =
            "SELECT message::json ->> 'eventId' FROM outbox WHERE stream = 'booking-1' ORDER BY id";
    private static final String CONFIRMATIONS =
            "SELECT message::jsonb - 'eventTime' FROM outbox WHERE stream = 'confirmation-1' ORDER BY id";
    private static final String UNHANDLED = "payment-2 {\"eventId\":\"unhandled\"}";

    record Booked() {}

    @EventType(value = "confirmed", formerly = "noted")
    record Confirmed() {}

    /** The steps share the consumer's positions, so their order matters. */
    void assertContinues() {
        Db latest = load.apply("inbox.sql");
        List<String> recordedIds = latest.sql(EVENT_IDS);
        List<String> expected = new ArrayList<>(latest.sql(LEDGER));
        assertThat(expected).hasSize(5);
        assertThat(recordedIds).hasSize(10).doesNotHaveDuplicates();
        assertThat(node.client().messages("consumer:ledger")).asString().contains("\"inbox\":", "\"catchUp\":");
        int generation = generation();
        expected.add(UNHANDLED);

        assertBooks(latest, expected);
        assertThat(generation()).as("the checkpoint needs no catch-up").isEqualTo(generation);

        if (release.hasFormerIdsAndNamedCatchUps()) {
            // This database has the entries that the recorded catch-up asks for.
            assertThat(assertBooks(load.apply("inbox-replaced.sql"), expected).orElse("no failure"))
                    .contains("runs on two databases", "another one uses " + databaseOfTheRecordedCatchUp());
        }

        Db restored = load.apply("inbox-earlier.sql");
        assertBooks(restored, expected);
        assertThat(restored.sql(EVENT_IDS)).as("the derived ids").startsWith(recordedIds.toArray(String[]::new));
        if (release.hasFormerIdsAndNamedCatchUps()) {
            assertThat(restored.sql(CONFIRMATIONS))
                    .as("the former ids")
                    .startsWith(latest.sql(CONFIRMATIONS).toArray(String[]::new));
            assertRecognisesRenamedEvents(restored);
        }

        // Only the keys that the release has stored can keep its five events from the handler.
        post(node.client(), "consumers/ledger/rewind", "{'to':'start','force':true}");
        expected.add("payment-1 skipped");
        assertBooks(latest, expected);
    }

    private String databaseOfTheRecordedCatchUp() {
        String position = node.client().messages("consumer:ledger").stream()
                .filter(message -> message.contains("\"catchUp\":"))
                .findFirst()
                .orElseThrow();
        String database = ClientJson.object(position).getJsonObject("catchUp").getString("database");
        assertThat(database).startsWith("ledger.");
        return database;
    }

    /** The last three recorded confirmations repeat earlier ones, which only their {@code formerEventIds} reveal. */
    private void assertRecognisesRenamedEvents(Db db) {
        List<String> recorded = node.client().messages("confirmation-1");
        assertThat(recorded).hasSize(8);
        assertThat(recorded.subList(5, 8)).allMatch(message -> message.contains("\"formerEventIds\":"));
        List<String> handled = new CopyOnWriteArrayList<>();
        try (HikariDataSource pool = db.pool(3);
                LogClient log = LogClient.of(node.url())) {
            Events<Confirmed> events = log.events(Confirmed.class);
            assertThat(events.history("confirmation-1")).hasSameSizeAs(recorded);
            LogConsumer reader = new Inbox(log, new JdbcTransactions(pool))
                    .consume(
                            "confirmations",
                            "confirmation-1",
                            events,
                            JdbcService.QUICK,
                            event -> handled.add(event.delivery().message()));
            soon().untilAsserted(() -> assertThat(log.droppedDuplicates())
                    .as("%s", reader.failure())
                    .containsEntry("confirmations", 3L));
        }
        assertThat(handled).isEqualTo(recorded.subList(0, 5));
    }

    private int generation() {
        return node.client().get("/api/v1/consumers/ledger").json().getInt("generation");
    }

    /**
     * Runs the handler of {@code tools/Book.java} until it has read all payments.
     *
     * @return what the consumer then reports to a health check
     */
    private Optional<String> assertBooks(Db db, List<String> expected) {
        Optional<String> failure;
        try (HikariDataSource pool = db.pool(3);
                LogClient log = LogClient.of(node.url())) {
            JdbcTransactions transactions = new JdbcTransactions(pool);
            Outbox<Booked> outbox = new Outbox<>(log.events(Booked.class), transactions);
            Outbox<Confirmed> confirmations = new Outbox<>(log.events(Confirmed.class), transactions);
            LogConsumer ledger = new Inbox(log, transactions)
                    .consume("ledger", "payment-*", JdbcService.QUICK, entry -> {
                        outbox.append("booking-1", new Booked());
                        outbox.append("booking-1", new Booked());
                        confirmations.append("confirmation-1", new Confirmed());
                        try (PreparedStatement insert = transactions
                                .connection()
                                .prepareStatement("INSERT INTO ledger (stream, message) VALUES (?, ?)")) {
                            insert.setString(1, entry.stream());
                            insert.setString(2, entry.message());
                            insert.execute();
                        }
                    });
            soon().untilAsserted(() -> {
                assertThat(db.sql(LEDGER)).as("%s", ledger.failure()).containsAll(expected);
                assertThat(node.client().get("/api/v1/consumers/ledger").body()).contains("\"count\":0");
            });
            failure = ledger.failure();
        }
        assertThat(db.sql(LEDGER)).isEqualTo(expected);
        return failure;
    }
}
