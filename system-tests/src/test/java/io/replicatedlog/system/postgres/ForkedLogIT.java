package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.orders;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The outbox, the mirror and the inbox in restored logs that know their ancestors. {@link OlderLogIT} has the logs that do not. */
@Timeout(600)
@Alone
class ForkedLogIT {

    private static Postgres postgres;

    @TempDir
    private Path folder;

    private LibertyNode node;
    private DatabaseCommands commands;
    private Db db;

    @BeforeAll
    static void start() throws IOException {
        postgres = new Postgres();
        postgres.administer("CREATE ROLE service LOGIN PASSWORD '" + Postgres.PASSWORD + "'");
    }

    @AfterAll
    static void stop() {
        postgres.close();
    }

    @BeforeEach
    void createLogAndTables() throws IOException {
        node = LibertyCluster.node("forked-log", "node", Map.of()).launch().awaitReady();
        soon().until(node::leads);
        commands = new DatabaseCommands(node.url());
        db = postgres.newDatabase();
        relay("--create");
        mirror("--create");
        db.sql("""
                CREATE TABLE changes (n serial, change text);
                CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    INSERT INTO changes (change) VALUES (TG_OP || ' ' || coalesce(NEW.message, OLD.message));
                    RETURN NULL;
                END $$;
                CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON orders FOR EACH ROW EXECUTE FUNCTION note()""");
    }

    @AfterEach
    void stopLogAndCommands() {
        commands.close();
        node.close();
    }

    @Test
    void shouldContinueBelowTheForkThroughTwoRestores() {
        send(insert("order-1 a", "order-2 address") + "SELECT outbox_erase('order-2')");
        String first = logId();
        long erasures = node.client().messages("log:erasures").size();
        mirror("");
        Path backup = backUp("complete");
        long fork = node.client().end();

        restore(backup);
        assertThat(relay("") + mirror("")).isBlank();
        String second = logId();
        send(insert("order-1 b"));
        mirror("");
        restore(backUp("again"));
        assertThat(relay("") + mirror("")).isBlank();

        assertThat(rows()).isEqualTo(orders(node.client())).containsExactly("order-1 a", "order-1 b");
        assertThat(changes()).containsExactly("INSERT a", "INSERT b");
        assertThat(node.client().messages("log:erasures")).hasSize((int) erasures);
        assertThat(Stream.of(first, second, logId())).allMatch(log -> hasPassed(fork - 1, log));
        assertThat(hasPassed(fork, second)).isTrue();
        assertThat(hasPassed(fork, first)).isFalse();
    }

    @Test
    void shouldResendAndRepairOnlyTheLostRangeAlsoInASiblingLog() {
        send(insert("order-1 a"));
        node.client().append("order-2", "address", 1, 5_000);
        post(node.client(), "erase", "{'streams':'outbox:*'}"); // no receipt is needed
        mirror("");
        Path backup = backUp("backup");
        long fork = node.client().end();
        send(insert("order-1 b"));
        node.client().append("order-9", "direct", 1, 5_000);
        post(node.client(), "erase", "{'streams':'order-2'}");
        mirror("");
        db.sql("TRUNCATE changes");
        String lost = "lost the entries from offset " + fork + " to before ";
        String ofOutbox = lost + db.one("SELECT next_offset FROM outbox_state") + ". Sending 1 rows again";
        String ofMirror = lost + db.one("SELECT next_offset FROM orders_state") + ". Deleted their 2 rows";

        restore(backup);
        assertThat(relay("")).contains(ofOutbox);
        assertThat(mirror("")).contains(ofMirror, "inserted 1 older");

        assertThat(rows())
                .isEqualTo(orders(node.client()))
                .containsExactly("order-1 a", "order-2 address", "order-1 b");
        assertThat(changes()).containsExactlyInAnyOrder("DELETE b", "DELETE direct", "INSERT address", "INSERT b");
        assertThat(node.client().get("/api/v1/consumers/orders").body()).contains("\"count\":0");

        // These commands are new processes, so only the tables know the ancestors of the log that is gone.
        restore(backup);
        assertThat(commands.outbox(db.url(), "--once").output()).contains(lost, "Sending 1 rows again");
        assertThat(commands.mirror(db.url(), "--once").output()).contains(lost, "Deleted their 1 rows");
        assertThat(rows()).isEqualTo(orders(node.client())).hasSize(3);
    }

    @Test
    void shouldReportLostEventsOfARunningInboxUntilTheyReturnOrAreDismissed() throws IOException {
        db.sql("CREATE TABLE effects (n serial, text text); GRANT ALL ON effects, effects_n_seq TO service;"
                + new Schema("inbox", "inbox").script() + ManualPages.grants("a service with an inbox", "service"));
        Program mirror = commands.start(commands.mirror(db.url(), ""));
        try (HikariDataSource pool = new HikariDataSource();
                LogClient log = LogClient.of(node.url())) {
            pool.setJdbcUrl(db.jdbcUrl());
            pool.setUsername("service");
            pool.setPassword(Postgres.PASSWORD);
            LogConsumer billing = consume(log, pool);
            send(insert("order-1 " + event("kept")));
            awaitEffects("kept");
            Path backup = backUp("backup");
            send(insert("order-1 " + event("resent")));
            long resent = Long.parseLong(db.one("SELECT max(log_offset) FROM outbox"));
            post(node.client(), "erase", "{'streams':'order-5','trimmed':true}");
            long direct =
                    node.client().append("order-2", event("direct"), 1, 5_000).offset();
            node.client().append("order-2", event("direct"), 1, 5_000);
            node.client().append("order-2", event("kept"), 1, 5_000); // another stream, so another event
            awaitEffects("kept", "resent", "direct", "kept");

            restore(backup);
            awaitFailure(billing, "3 events that the log has lost, at offsets from " + resent + " to ");
            relay("");
            awaitFailure(billing, "2 events that the log has lost, at offsets from " + direct + " to ");
            assertThat(listed()).hasSize(2).first().asString().startsWith(direct + "|");

            billing.close();
            restore(backup); // loses the resent copy too
            LogConsumer restarted = consume(log, pool);
            awaitFailure(restarted, "3 events");
            relay("");
            awaitFailure(restarted, "2 events");
            db.sql(restarted.failure().orElseThrow().replaceFirst(".*run: ", ""));
            soon().until(() -> restarted.failure().isEmpty());
            assertThat(listed()).isEmpty();

            send(insert("order-1 " + event("later")));
            awaitEffects("kept", "resent", "direct", "kept", "later");
            soon().untilAsserted(() -> assertThat(db.sql("SELECT data ->> 'eventId' FROM orders ORDER BY log_offset"))
                    .containsExactly("kept", "resent", "later"));
            assertThat(mirror.isAlive()).as(mirror.printed()).isTrue();
        }
    }

    @Test
    void shouldHandleSurvivingEventsAndWaitAtLostOnesWithoutAnId() {
        db.sql("CREATE TABLE effects (n serial, text text);" + new Schema("inbox", "inbox").script());
        try (HikariDataSource pool = db.pool(4);
                LogClient log = LogClient.of(node.url())) {
            node.client().append("order-1", "unread", 1, 5_000);
            Path backup = backUp("backup");
            restore(backup);
            LogConsumer billing = consume(log, pool);
            long lost = node.client().append("order-1", "lost", 1, 5_000).offset();
            awaitEffects("unread", "lost");
            assertThat(billing.failure()).isEmpty();

            restore(backup);
            awaitFailure(billing, "DELETE FROM inbox WHERE log_offset >= " + lost + " AND without_id");
            db.sql(billing.failure().orElseThrow().replaceFirst(".*run: ", ""));
            node.client().append("order-1", "later", 1, 5_000);
            awaitEffects("unread", "lost", "later");
        }
    }

    @Test
    void shouldNeedNoStepInARunningSpringBootService() throws Exception {
        ContractAdapter adapter = ContractAdapter.BOOT_3_JDBC;
        try (SecuredCluster cluster = new SecuredCluster("forked-service", Map.of())) {
            cluster.start();
            try (DatabaseCommands secured = new DatabaseCommands(cluster, DatabaseCommands.secondaryOf(cluster));
                    ContractService service = new ContractService(
                            adapter, new ContractBuilds(folder).commandOf(adapter), postgres, cluster)) {
                db = service.db;
                service.awaitReady();
                service.run("start", "c-fork", "copying");
                service.run("pay", "c-fork-ada", "before");
                awaitEffects("before");
                String backup = folder.resolve("backup").toString();
                secured.of("backup " + backup, "log-admin").output();

                cluster.members.forEach(member -> member.node().kill());
                cluster.members.forEach(member -> member.node().moveDataAway());
                secured.of("restore " + backup + " "
                                + cluster.members.getFirst().node().data())
                        .output();
                service.run("pay", "c-fork-ada", "meanwhile");
                cluster.start();

                awaitEffects("before", "meanwhile");
                assertThat(orders(cluster.awaitPrimary().admin())).hasSize(2);
                soon().untilAsserted(() -> assertThat(service.ask("health")).startsWith("UP"));
                assertThat(service.printed()).doesNotContain("rows again", "events that the log has lost", "goes back");
            }
        }
    }

    private LogConsumer consume(LogClient log, HikariDataSource pool) {
        JdbcTransactions transactions = new JdbcTransactions(pool);
        ConsumerOptions options = JdbcService.QUICK.withErasures();
        return new Inbox(log, transactions).consume("billing", "order-*", options, entry -> {
            if (!entry.erasure()) {
                try (Connection connection = transactions.connection();
                        PreparedStatement insert =
                                connection.prepareStatement("INSERT INTO effects (text) VALUES (?)")) {
                    insert.setString(1, entry.message().replaceAll(".*:\"|\"}", ""));
                    insert.execute();
                }
            }
        });
    }

    private static String event(String id) {
        return "{\"eventId\":\"" + id + "\"}";
    }

    /** Runs the manual's query. */
    private List<String> listed() throws IOException {
        return db.sql(Files.readString(Path.of("docs/develop/inbox.md"))
                .replaceFirst("(?s).*```sql\n(SELECT log_offset[^`]*)```.*", "$1"));
    }

    private void awaitEffects(String... expected) {
        soon().untilAsserted(() ->
                assertThat(db.sql("SELECT text FROM effects ORDER BY n")).containsExactly(expected));
    }

    private static void awaitFailure(LogConsumer consumer, String text) {
        soon().untilAsserted(() -> assertThat(consumer.failure().orElse("")).contains(text));
    }

    private boolean hasPassed(long offset, String logId) {
        return "t".equals(db.one("SELECT orders_wait(" + offset + ", timeout => '0', log_id => '" + logId + "')"));
    }

    private String logId() {
        return db.one("SELECT log_id FROM outbox_state");
    }

    private List<String> rows() {
        return db.sql("SELECT stream || ' ' || message FROM orders ORDER BY log_offset");
    }

    private List<String> changes() {
        return db.sql("SELECT change FROM changes ORDER BY n");
    }

    private void send(String sql) {
        db.sql(sql);
        relay("");
    }

    private String relay(String options) {
        return embedded(commands.outbox(db.url(), "--once " + options)).output();
    }

    private String mirror(String options) {
        return embedded(commands.mirror(db.url(), "--once " + options)).output();
    }

    private Path backUp(String name) {
        Path backup = folder.resolve(name);
        embedded(commands.of("backup " + backup)).output();
        return backup;
    }

    private void restore(Path backup) {
        node.kill();
        node.moveDataAway();
        commands.of("restore " + backup + " " + node.data()).output();
        node.launch().awaitReady();
        soon().until(node::leads);
    }
}
