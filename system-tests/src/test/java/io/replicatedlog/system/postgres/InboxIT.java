package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static io.replicatedlog.system.postgres.JdbcService.QUICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.postgres.messaging.Tracing;
import io.replicatedlog.postgres.messaging.Transactions;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.Postgres;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The inbox and the typed outbox with plain JDBC. {@link MessagingContract} has the rules that depend on an adapter, and {@code JavaServicesIT} kills real processes. */
class InboxIT extends BesideDatabase {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private JdbcService billing;

    record Placed(int order, String traceparent) {}

    record Billed(int order) {}

    @BeforeEach
    void openBilling() {
        billing = new JdbcService("billing", db, cluster);
    }

    @AfterEach
    void closeBilling() {
        billing.close();
    }

    @Test
    void shouldBillAndShipEachOrderOnceThroughExceptionsAndARestore() throws Exception {
        try (JdbcService orders = new JdbcService("orders", postgres.newDatabase(), cluster);
                JdbcService shipping = new JdbcService("shipping", postgres.newDatabase(), cluster)) {
            Outbox<Placed> placed = orders.startOutbox(Placed.class);
            Outbox<Billed> billed = billing.startOutbox(Billed.class);
            billing.inbox.consume(
                    "billing",
                    "order-*",
                    billing.log.events(Placed.class).ignoring("billed"),
                    QUICK.parallel(4),
                    event -> {
                        billing.save("" + event.data().order());
                        billed.append(event.stream(), new Billed(event.data().order()));
                        if (event.data().order() % 50 == 7 && event.delivery().attempt() == 1) {
                            throw new IOException("after both writes");
                        }
                    });
            shipping.inbox.consume(
                    "shipping",
                    "order-*",
                    shipping.log.events(Billed.class).ignoring("placed"),
                    QUICK,
                    event -> shipping.save(event.data().order() + " "
                            + Tracing.traceparentOf(event.delivery()).orElseThrow()));

            place(orders, placed, 0);
            soon().until(() -> shipping.effects().size() >= 50);
            Path backup = db.dump();
            place(orders, placed, 100);
            soon().until(() -> shipping.effects().size() >= 200);
            db.restore(backup);
            place(orders, placed, 200);

            List<String> all =
                    IntStream.range(0, 300).mapToObj(Integer::toString).toList();
            soon().untilAsserted(() -> assertThat(billing.effects()).containsExactlyInAnyOrderElementsOf(all));
            soon().until(() -> "0".equals(db.one("SELECT unsent FROM outbox_status")));
            awaitPosition("shipping", Long.parseLong(db.one("SELECT max(log_offset) FROM outbox")));
            assertThat(shipping.effects())
                    .containsExactlyInAnyOrderElementsOf(
                            all.stream().map(order -> order + " " + TRACE).toList());
            assertThat(DatabaseCommands.orders(log))
                    .as("with the events that billing wrote twice")
                    .hasSizeGreaterThanOrEqualTo(700);
            assertThat(db.sql("TABLE outbox_lost"))
                    .as("rows that the handler has written again")
                    .isEmpty();
        }
    }

    private static void place(JdbcService orders, Outbox<Placed> outbox, int first) throws Exception {
        orders.transactions.run(() -> IntStream.range(first, first + 100)
                .forEach(order -> outbox.append("order-" + order, new Placed(order, TRACE))));
    }

    @Test
    void shouldEndTheOpenTransactionOfAPausedPredecessorEvenUnderAnotherRole() {
        postgres.administer(
                "CREATE ROLE biller ROLE app; ALTER ROLE app IN DATABASE " + db.name + " SET role = biller");
        db.sql("SET ROLE NONE; GRANT ALL ON effects, effects_n_seq TO biller; GRANT SELECT, INSERT ON inbox TO biller;"
                + " GRANT SELECT, INSERT, UPDATE ON inbox_state TO biller");
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        LogConsumer first = billing.inbox.consume("billing", "order-*", QUICK.closeTimeout(Duration.ZERO), entry -> {
            billing.save("by the paused one");
            paused.complete(null);
            resumed.join();
        });
        try {
            append("a");
            soon().until(paused::isDone);
            first.stop();
            consume(QUICK);
            awaitEffects("a");
        } finally {
            resumed.complete(null);
        }
        awaitPosition("billing", append("b"));
        assertThat(billing.effects()).containsExactly("a", "b");
    }

    /** As after a failover to a lagging standby, the last commit is gone while the checkpoint is still the newest one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void shouldLetNoEventOvertakeALostCommit(int parallel) {
        append("a");
        long lost = append("b");
        append("c");
        AtomicBoolean loses = new AtomicBoolean(true);
        billing.inbox.consume("billing", "order-*", new ConsumerOptions().parallel(parallel), entry -> {
            billing.save(entry.message());
            if (entry.offset() == lost && loses.getAndSet(false)) {
                Postgres.run(
                        billing.transactions.connection(),
                        "DELETE FROM effects WHERE text = 'b'; DELETE FROM inbox WHERE log_offset = " + lost);
            }
        });

        awaitEffects("a", "b", "c");
    }

    @Test
    void shouldLetNoEventOvertakeALostCommitWhoseResponseWasLostToo() {
        append("a");
        append("b");
        Transactions faulty = new Transactions() {
            private int begun;

            @Override
            public DataSource dataSource() {
                return billing.transactions.dataSource();
            }

            @Override
            public void run(Work work) throws Exception {
                billing.transactions.run(work);
                begun++;
                if (begun == 1) {
                    throw new SQLException("no response to the commit", "08006");
                } else if (begun == 2) {
                    db.sql("DELETE FROM effects; DELETE FROM inbox");
                }
            }

            @Override
            public <T> T join(Statements<T> statements) throws SQLException {
                return billing.transactions.join(statements);
            }
        };
        new Inbox(billing.log, faulty)
                .consume("billing", "order-*", new ConsumerOptions(), entry -> billing.save(entry.message()));

        awaitEffects("a", "b");
    }

    @Test
    void shouldRestoreWhatWasHandledButNotWhatWasSkippedOrDeadLettered() {
        Path backup = db.dump();
        append("a");
        long retried = append("bad, then retried");
        append("bad");
        LogConsumer picky = billing.inbox.consume("billing", "order-*", QUICK.attempts(1), entry -> {
            billing.save(entry.message());
            if (entry.message().startsWith("bad")) {
                throw new IOException("no");
            }
        });
        awaitPosition("billing", append("b"));
        picky.close();
        post(log, "consumers/billing/rewind", "{'to':" + (append("skipped") + 1) + "}");
        post(log, "consumers/billing/retry", "{'offsets':[" + retried + "]}");
        consume(QUICK);
        awaitPosition("billing", append("c"));
        assertThat(billing.effects()).containsExactly("a", "b", "bad, then retried", "c");

        db.restore(backup);

        awaitEffects("a", "bad, then retried", "b", "c");
    }

    @Test
    void shouldReportWhatWasTrimmedSinceTheBackup() {
        LogConsumer consumer = consume(QUICK);
        awaitPosition("billing", append("a"));
        Path backup = db.dump();
        awaitPosition("billing", append("trimmed"));
        trimAll();
        awaitPosition("billing", append("b"));
        consumer.close();
        assertThat(state("billing").getBoolean("mayHaveLost")).isFalse();

        db.restore(backup);
        LogConsumer restored = consume(QUICK);

        awaitEffects("a", "b");
        soon().until(() -> state("billing").getBoolean("mayHaveLost"));
        soon().until(() -> restored.failure().orElse("").contains("consumers dismiss billing"));
        post(log, "consumers/billing/dismiss", "{}");
        soon().until(() -> restored.failure().isEmpty());
    }

    @Test
    void shouldReportWhatItSkipsByBeginningAtTheEndOfARestoredLog() {
        String handled = "{\"eventId\":1}";
        String waiting = "{\"eventId\":2}";
        LogConsumer before = consume(QUICK);
        awaitPosition("billing", append(handled));
        before.close();
        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
        long resent = append(handled);
        append(waiting);

        LogConsumer consumer = consume(QUICK.fromEnd());

        soon().until(() -> consumer.failure().orElse("").endsWith("consumers dismiss billing"));
        consumer.close();
        LogConsumer restarted = consume(QUICK.fromEnd());
        soon().until(() -> restarted.failure().orElse("").endsWith("consumers dismiss billing"));
        post(log, "consumers/billing/rewind", "{'to':" + resent + "}");
        awaitEffects(handled, waiting);
        post(log, "consumers/billing/dismiss", "{}");
        soon().until(() -> restarted.failure().isEmpty());
    }

    @Test
    void shouldWaitIfItsHandledEventsAreInAnotherTable() {
        LogConsumer before = consume(QUICK);
        awaitPosition("billing", append("a"));
        before.close();

        LogConsumer moved = billing.inbox
                .table("seen")
                .creatingTables()
                .consume("billing", "order-*", QUICK, entry -> billing.save(entry.message()));
        append("b");

        soon().until(() -> moved.failure().orElse("").contains("in another inbox, inbox. Use that one"));
        moved.close();
        consume(QUICK);
        awaitEffects("a", "b");
    }

    @Test
    void shouldRecogniseResentEventsByTheirIdAndStopForOthers() {
        String paid = "{\"eventId\":\"e1\",\"id\":17}";
        String refunded = "{\"eventId\":\"e2\",\"id\":17}";
        LogConsumer consumer = consume(QUICK);
        append(paid);
        awaitPosition("billing", append("{\"id\":17}"));

        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
        append(paid);
        append(refunded);

        soon().until(() -> consumer.failure().orElse("").contains("DELETE"));
        assertThat(billing.effects()).hasSize(2);
        db.sql(consumer.failure().orElseThrow().replaceFirst(".*DELETE", "DELETE"));
        awaitEffects(paid, "{\"id\":17}", refunded);
    }

    @Test
    void shouldWaitForMissingTablesAndNameTheRemedy() {
        Outbox<Billed> outbox = new Outbox<>(billing.log.events(Billed.class), billing.transactions).table("sent");
        append("a");
        LogConsumer consumer = billing.inbox.table("seen").consume("billing", "order-*", QUICK.attempts(1), entry -> {
            billing.save(entry.message());
            outbox.append("order-1", new Billed(1));
        });

        for (String command : List.of("inbox --table seen --print-schema", "outbox --table sent --print-schema")) {
            soon().untilAsserted(() -> assertThat(consumer.failure().orElse(""))
                    .contains("replicated-log " + command, ".table=SCHEMA.TABLE"));
            db.sql(new EmbeddedCommand(command.split(" ")).output());
        }

        awaitEffects("a");
        assertThatIllegalStateException()
                .isThrownBy(() -> outbox.append("order-1", new Billed(2)))
                .withMessageContaining("JdbcTransactions.run");
        assertThat(db.sql("SELECT json_object_keys(message::json) FROM sent"))
                .containsExactly("type", "order", "eventId", "eventTime");
    }

    @Test
    void shouldDeadLetterHandlersThatBreakTheirTransaction() {
        Outbox<Billed> outbox = billing.startOutbox(Billed.class);
        List.of("swallows", "commits", "appends", "reuses").forEach(this::append);
        long last = append("good");
        billing.inbox.consume("billing", "order-*", QUICK.attempts(1), entry -> {
            billing.save(entry.message());
            try {
                switch (entry.message()) {
                    case "swallows" -> Postgres.run(billing.transactions.connection(), "SELECT 1 / 0");
                    case "commits" -> billing.transactions.connection().commit();
                    case "appends" -> entry.append("order-2", "lost in a crash");
                    case "reuses" -> {
                        outbox.erase("order-2", "a request");
                        outbox.append("order-2", new Billed(2));
                    }
                    default -> {}
                }
            } catch (SQLException e) {
                // The mistake under test.
            }
        });

        awaitPosition("billing", last);
        assertThat(billing.effects()).containsExactly("good");
        assertThat(log.messages("failed:billing"))
                .hasSize(4)
                .asString()
                .contains("use a savepoint", "Do not call commit", "Use an Outbox", "Use another stream");
    }

    @Test
    void shouldFailATransactionWhoseErrorWasCaught() {
        assertThatThrownBy(() -> billing.transactions.run(
                        () -> catchThrowable(() -> Postgres.run(billing.transactions.connection(), "SELECT 1 / 0"))))
                .hasMessageContaining("transaction is aborted");
    }

    @Test
    void shouldFailASecondTransactionOfAHandlerWhoseErrorWasCaught() {
        JdbcTransactions second = new JdbcTransactions(billing.transactions.dataSource());
        long last = append("swallows");
        billing.inbox.consume("billing", "order-*", QUICK.attempts(1), entry -> {
            billing.save(entry.message());
            second.run(() -> catchThrowable(() -> Postgres.run(second.connection(), "SELECT 1 / 0")));
        });

        awaitPosition("billing", last);
        assertThat(billing.effects()).isEmpty();
        assertThat(log.messages("failed:billing")).singleElement().asString().contains("transaction is aborted");
    }

    @Test
    void shouldEraseAgainInARestoredDatabase() throws Exception {
        Outbox<Billed> outbox = billing.startOutbox(Billed.class);
        billing.inbox.consume("billing", "order-*", QUICK.withErasures().parallel(2), entry -> {
            if (entry.erasure()) {
                Postgres.run(billing.transactions.connection(), "DELETE FROM effects");
            } else {
                billing.save("address");
            }
        });
        awaitPosition("billing", append("{\"eventId\":\"Ada\",\"name\":\"Ada\"}"));
        assertThat(db.one("SELECT * FROM inbox, inbox_state")).doesNotContain("Ada", "order-1");
        Path backup = db.dump();
        billing.transactions.run(() -> outbox.erase("order-1", "a request"));
        awaitEffects();

        db.restore(backup);

        awaitEffects();
        assertThat(DatabaseCommands.orders(log)).isEmpty();
    }

    @Test
    void shouldAdoptAPositionAndPruneAndReprocessAsTheManualSays() throws IOException {
        List<String> recipes = Pattern.compile("(?s)```sql\n(DELETE.*?)```")
                .matcher(Files.readString(Path.of("docs/develop/inbox.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        LogConsumer plain = billing.log.consume("billing", "order-*", QUICK, entry -> {});
        awaitPosition("billing", append("handled before there was an inbox"));
        plain.close();
        db.sql("DROP TABLE inbox, inbox_state");
        Map<String, String> values =
                Map.of("replicatedlog.inbox.create", "true", "replicatedlog.consumer.billing.id-field", "n, m");
        ServiceSettings settings = ServiceSettings.of(name -> Optional.ofNullable(values.get(name)), values.keySet());
        new MessagingSettings(settings, billing.log, any -> billing.transactions, Tracing.NONE)
                .inboxOf("billing")
                .consume("billing", "order-*", QUICK, entry -> billing.save(entry.message()));
        long old = append("{\"n\":1}");
        append("\uFEFF{\"m\":1}\r\n");
        long again = append("b");
        awaitPosition("billing", again);
        soon().until(() -> Long.parseLong(db.one("SELECT next_offset FROM inbox_state")) > again);

        db.sql("UPDATE inbox SET handled_at = now() - interval '1 year' WHERE log_offset = " + old);
        db.sql(recipes.get(0));
        assertThat(db.sql("SELECT log_offset FROM inbox")).containsExactly("" + again);
        post(log, "consumers/billing/rewind", "{'to':" + again + "}");
        awaitPosition("billing", again);
        assertThat(billing.effects()).as("a rewind alone").containsExactly("{\"n\":1}", "b");

        db.sql(recipes.get(1).replace("5120", "" + again));
        post(log, "consumers/billing/rewind", "{'to':" + again + "}");
        awaitEffects("{\"n\":1}", "b", "b");
    }

    @Test
    void shouldRecogniseEventsFromBeforeItHadAnIdField() {
        String ofOutbox = "{\"n\":0,\"eventId\":\"01a0c0de-0000-8000-8000-000000000000\"}";
        String first = "{\"n\":1,\"eventId\":\"concert\"}";
        String second = "{\"n\":2,\"eventId\":\"concert\"}";
        LogConsumer before = consume(QUICK);
        append(ofOutbox);
        awaitPosition("billing", append(first));
        before.close();
        post(log, "consumers/billing/rewind", "{'to':'start'}");
        append(ofOutbox);
        append(second);

        billing.inbox.idField("n").consume("billing", "order-*", QUICK, entry -> billing.save(entry.message()));

        awaitEffects(ofOutbox, first, second);
    }

    private LogConsumer consume(ConsumerOptions options) {
        return billing.inbox.consume("billing", "order-*", options, entry -> billing.save(entry.message()));
    }

    private long append(String message) {
        return log.append("order-1", message, 3, 30_000).offset();
    }

    private JsonObject state(String consumer) {
        return log.get("/api/v1/consumers/" + consumer).json();
    }

    private void awaitPosition(String consumer, long past) {
        soon().untilAsserted(() -> {
            JsonObject state = state(consumer);
            assertThat((long) state.getInt("position", 0)).as("%s", state).isGreaterThan(past);
        });
    }

    private void awaitEffects(String... expected) {
        soon().untilAsserted(() -> assertThat(billing.effects()).containsExactly(expected));
    }
}
