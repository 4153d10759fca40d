package io.replicatedlog.system.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.system.fixture.Postgres;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The process of {@link InboxBenchmark}. In each round, both kinds of consumers turn the same backlog of new events into bills. */
final class InboxRounds {

    private static final int EVENTS = 8_000;
    private static final int STREAMS = 200;
    private static final int ROUNDS = 5;

    private final LogClient log;
    private final DataSource pool;
    private final JdbcTransactions transactions;

    record Paid(String eventId, int order, long cents) {}

    private InboxRounds(LogClient log, DataSource pool) {
        this.log = log;
        this.pool = pool;
        this.transactions = new JdbcTransactions(pool);
    }

    /** @param arguments the URLs of the log and the database, and the number of recorded events */
    public static void main(String[] arguments) throws Exception {
        try (LogClient log = LogClient.of(arguments[0]);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(arguments[1]);
            pool.setUsername("app");
            pool.setPassword(Postgres.PASSWORD);
            pool.setMaximumPoolSize(17);
            new InboxRounds(log, pool).run(Integer.parseInt(arguments[2]));
        }
    }

    private void run(int recorded) throws Exception {
        sql("CREATE TABLE bills (id integer, cents bigint); CREATE TABLE handled (id text PRIMARY KEY);"
                + new Schema("inbox", "inbox").script());
        compare("warm-up", 16, 3);
        compare("new tables", 1, ROUNDS);
        compare("new tables", 16, ROUNDS);
        // Only the inbox gets the old rows. Like the outbox's ids, their keys rise with time.
        sql("""
                TRUNCATE inbox, handled;
                INSERT INTO inbox (event_key, log_offset, log_time, without_id, consumer)
                SELECT (lpad(to_hex(n), 12, '0') || '80008000000000000000')::uuid, 0, n, false, 'billing' FROM generate_series(1, %d) n""".formatted(recorded));
        sql("VACUUM ANALYZE inbox");
        sql("CHECKPOINT");
        System.out.println("inbox, bytes per event: "
                + sql("SELECT pg_total_relation_size('inbox') / " + recorded).get(0));
        compare(recorded + " recorded", 1, ROUNDS);
        compare(recorded + " recorded", 16, ROUNDS);
    }

    private void compare(String title, int parallel, int rounds) throws Exception {
        double[][] rates = new double[3][rounds];
        for (int i = 0; i < rounds; i++) {
            fill();
            for (int turn = i; turn < i + 2; turn++) {
                rates[turn % 2][i] = rate(turn % 2 == 0, parallel);
            }
            rates[2][i] = rates[0][i] / rates[1][i];
        }
        Stream.of(rates).forEach(Arrays::sort);
        System.out.printf(
                "inbox, %s, parallel %d: %.0f events/s, by hand %.0f; ratio %.2f (%.2f to %.2f)%n",
                title,
                parallel,
                rates[0][rounds / 2],
                rates[1][rounds / 2],
                rates[2][rounds / 2],
                rates[2][0],
                rates[2][rounds - 1]);
    }

    private void fill() {
        Events<Paid> events = log.events(Paid.class);
        AtomicAppend batch = new AtomicAppend();
        for (int i = 1; i <= EVENTS; i++) {
            UUID id = new UUID(
                    System.currentTimeMillis() << 16 | 0x8000, UUID.randomUUID().getLeastSignificantBits());
            batch = batch.add("order-" + i % STREAMS, events.toMessage(new Paid(id.toString(), i, 1_200)));
            if (i % 50 == 0) {
                log.appendAll(batch).toCompletableFuture().join();
                batch = new AtomicAppend();
            }
        }
    }

    private double rate(boolean hasInbox, int parallel) throws Exception {
        sql("TRUNCATE bills");
        CountDownLatch left = new CountDownLatch(EVENTS);
        Events<Paid> events = log.events(Paid.class);
        ConsumerOptions options = new ConsumerOptions().parallel(parallel);
        long startNanos = System.nanoTime();
        LogConsumer consumer = hasInbox
                ? new Inbox(log, transactions).consume("billing", "order-*", events, options, event -> {
                    bill(transactions.connection(), event.data());
                    left.countDown();
                })
                : events.consume("by-hand", "order-*", options, event -> {
                    byHand(event.data());
                    left.countDown();
                });
        boolean isDone = left.await(5, TimeUnit.MINUTES);
        consumer.close();
        double rate = EVENTS * 1e9 / (System.nanoTime() - startNanos);
        if (!isDone || !sql("SELECT count(*) FROM bills").equals(List.of("" + EVENTS))) {
            throw new IllegalStateException("Expected " + EVENTS + " bills");
        }
        return rate;
    }

    private void byHand(Paid paid) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement mark =
                        connection.prepareStatement("INSERT INTO handled VALUES (?) ON CONFLICT DO NOTHING")) {
            connection.setAutoCommit(false);
            mark.setString(1, paid.eventId());
            if (mark.executeUpdate() == 1) {
                bill(connection, paid);
            }
            connection.commit();
        }
    }

    private static void bill(Connection connection, Paid paid) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO bills VALUES (?, ?)")) {
            insert.setInt(1, paid.order());
            insert.setLong(2, paid.cents());
            insert.execute();
        }
    }

    private List<String> sql(String statement) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return Postgres.run(connection, statement);
        }
    }
}
