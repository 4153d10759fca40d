package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Postgres;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outbox and a mirror on a pool of one connection, which resets nothing and has no auto-commit. */
class InsideServiceIT extends BesideDatabase {
    private static final String SESSION =
            "SELECT name, setting FROM pg_settings WHERE source <> 'default' ORDER BY name";

    private final Semaphore free = new Semaphore(1, true);
    private final Map<String, String> values = new HashMap<>();
    private Connection only;
    private ServiceJobs jobs;
    private LogClient client;
    private List<String> session;

    private void start(String nodes, boolean creates) throws SQLException {
        only = db.connect();
        session = Postgres.run(only, SESSION);
        only.setAutoCommit(false);
        only.setNetworkTimeout(Runnable::run, 123_000);
        values.putAll(Map.of(
                "replicatedlog.client.nodes",
                nodes,
                "replicatedlog.client.ca-file",
                cluster.stores.directory() + "/authority.pem",
                "replicatedlog.client.token",
                cluster.tokens.of("log-admin"),
                "replicatedlog.outbox.name",
                "shop",
                "replicatedlog.outbox.create",
                "true",
                "replicatedlog.inbox.create",
                "" + creates,
                "replicatedlog.mirror.orders.streams",
                "order-*",
                "replicatedlog.mirror.orders.create",
                "" + creates));
        ServiceSettings settings = ServiceSettings.of(name -> Optional.ofNullable(values.get(name)), values.keySet());
        client = ClientSettings.builder(settings).build();
        jobs = new ServiceJobs(settings, any -> proxy(DataSource.class, (pool, method, arguments) -> borrow()));
        jobs.start();
    }

    /** As in some real pools, a time-out has no state, and an interrupt is lost. */
    private Connection borrow() throws SQLException {
        try {
            if (!free.tryAcquire(2, TimeUnit.SECONDS)) {
                throw new SQLException("exhausted");
            }
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
        return proxy(Connection.class, (connection, method, arguments) -> {
            if ("close".equals(method.getName())) {
                free.release();
                return null;
            }
            return method.invoke(only, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(InsideServiceIT.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @AfterEach
    void shouldLeaveTheConnectionAsItCame() throws SQLException {
        assertTimeout(Duration.ofSeconds(8), jobs::stop);
        client.close();
        try (Connection used = only) {
            assertThat(threads()).isEmpty();
            assertThat(free.availablePermits()).isOne();
            assertThat(db.sql("SELECT pid FROM pg_stat_activity WHERE state LIKE 'idle in%'"))
                    .isEmpty();
            assertThat(used.getAutoCommit()).isFalse();
            assertThat(used.getNetworkTimeout()).isEqualTo(123_000);
            assertThat(Postgres.run(used, SESSION)).isEqualTo(session);
        }
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("replicated-log-(outbox|mirror):.*"))
                .toList();
    }

    @Test
    void shouldContinueAfterAnExhaustedPoolAMissingTableAndAFailedStatement() throws Exception {
        free.acquire();
        start(DatabaseCommands.secondaryOf(cluster), false);
        awaitProblem("Waiting for the database: exhausted");
        free.release();
        awaitProblem("Needs an operator: The database has no table orders");
        db.sql(new Schema("mirror", "orders").script()
                + ";ALTER TABLE orders ADD CONSTRAINT never CHECK (stream = '')");
        soon().until(() -> "outbox".equals(db.one("SELECT to_regclass('outbox')")));
        db.sql(DatabaseCommands.insert("order-1 Ada", "order-2 Bob"));
        awaitProblem("never");
        assertThat(jobs.problemsWith(client).toString()).doesNotContain("Ada");

        db.sql("ALTER TABLE orders DROP CONSTRAINT never; SELECT outbox_erase('order-1', 'a request')");

        soon().untilAsserted(
                        () -> assertThat(db.sql("SELECT message FROM orders")).containsExactly("Bob"));
        soon().untilAsserted(() -> assertThat(jobs.problemsWith(client)).isEmpty());
    }

    @Test
    void shouldCreateAllTablesBeforeStartupContinues() throws Exception {
        start(DatabaseCommands.secondaryOf(cluster), true);

        assertThat(db.sql("SELECT tablename FROM pg_tables")).contains("inbox", "outbox", "orders");
    }

    @Test
    void shouldHoldNoConnectionWhileTheLogIsDown() throws Exception {
        start("https://127.0.0.1:" + LibertyCluster.freePort(), true);

        soon().until(() -> threads().stream()
                        .filter(thread -> Stream.of(thread.getStackTrace())
                                .anyMatch(call -> "answer".equals(call.getMethodName())))
                        .count()
                == 2);

        assertThat(free.availablePermits()).isOne();
        awaitProblem("Waiting for the log");
    }

    @Test
    void shouldShowLostAndRefusedRowsUntilTheyAreGone() throws Exception {
        db.sql(new Schema("outbox", "outbox").script());
        Path dump = db.dump();
        db.sql(DatabaseCommands.insert("order-1 lost"));
        embedded(commands.outbox(db.url(), "--once --timeout 60")).output();
        db.restore(dump);
        db.sql("ALTER TABLE outbox DROP CONSTRAINT message_has_at_most_1_mib;"
                + " INSERT INTO outbox (stream, message) VALUES ('order-2', repeat('x', 1100000))");

        start(DatabaseCommands.secondaryOf(cluster), true);

        soon().untilAsserted(() -> assertThat(jobs.problemsWith(client).get("outbox:shop"))
                .contains("has refused 1 row", "outbox_lost lists 1 row"));
        db.sql("DELETE FROM outbox_lost; DELETE FROM outbox");
        soon().untilAsserted(() -> assertThat(jobs.problemsWith(client)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"'', 7 days", "30d, 30 days"})
    void shouldKeepSentRowsForAsLongAsItsSettingSays(String keep, String age) throws Exception {
        db.sql(new Schema("outbox", "outbox").script() + DatabaseCommands.insert("order-1 old", "order-1 young")
                + "UPDATE outbox SET sent_at = now() - interval '" + age + "' + (2 * id - 3) * interval '2 hours'");
        values.put("replicatedlog.outbox.keep", keep);

        start(DatabaseCommands.secondaryOf(cluster), true);

        soon().until(() -> db.sql("SELECT FROM outbox").size() < 2);
        assertThat(db.sql("SELECT message FROM outbox")).containsExactly("young");
    }

    @Test
    void shouldPinItsOutboxButNeverMoveThePin() throws Exception {
        start(DatabaseCommands.secondaryOf(cluster), true);
        soon().until(() -> db.one("SELECT pinned_to FROM outbox_state").startsWith(db.name));
        jobs.stop();
        db.sql("UPDATE outbox_state SET pinned_to = 'production';" + DatabaseCommands.insert("order-1 masked"));

        jobs.start();

        soon().until(() -> jobs.problemsWith(client).toString().contains("is a copy")
                || !DatabaseCommands.orders(log).isEmpty());
        assertThat(DatabaseCommands.orders(log)).isEmpty();
    }

    private void awaitProblem(String text) {
        soon().untilAsserted(() ->
                assertThat(jobs.problemsWith(client).get("mirror:orders")).contains(text));
    }
}
