package io.replicatedlog.system.postgres;

import com.zaxxer.hikari.HikariDataSource;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.Tokens;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A service with plain JDBC. Its table {@code effects} has no constraint, so it shows every duplicate. */
final class JdbcService implements AutoCloseable {

    static final ConsumerOptions QUICK = new ConsumerOptions().positionPeriod(Duration.ofSeconds(1));

    final Postgres.Db db;
    final LogClient log;
    final JdbcTransactions transactions;
    final Inbox inbox;

    private final HikariDataSource pool;
    private final ServiceJobs relay;

    /** The service knows only a secondary. */
    JdbcService(String name, Postgres.Db db, SecuredCluster cluster) {
        this(
                name,
                db,
                DatabaseCommands.secondaryOf(cluster),
                cluster.stores.directory().resolve("authority.pem"),
                cluster.tokens);
    }

    JdbcService(String name, Postgres.Db db, String urls, Path authority, Tokens tokens) {
        this.db = db;
        db.sql("CREATE TABLE effects (n serial, text text);" + new Schema("inbox", "inbox").script());
        Map<String, String> values = Map.of(
                "replicatedlog.client.nodes",
                urls,
                "replicatedlog.client.ca-file",
                authority.toString(),
                "replicatedlog.client.token",
                tokens.named(
                        name,
                        "log-consumer:" + name,
                        "log-reader:order-*",
                        "log-writer:order-*",
                        "log-eraser:order-*",
                        "log-reader:outbox:" + name,
                        "log-writer:outbox:" + name),
                "replicatedlog.outbox.name",
                name);
        ServiceSettings settings =
                ServiceSettings.of(setting -> Optional.ofNullable(values.get(setting)), values.keySet());
        pool = db.pool(6);
        log = ClientSettings.builder(settings).build();
        transactions = new JdbcTransactions(pool);
        inbox = new Inbox(log, transactions);
        relay = new ServiceJobs(settings, any -> pool);
    }

    <E> Outbox<E> startOutbox(Class<E> type) {
        db.sql(new Schema("outbox", "outbox").script());
        relay.start();
        return new Outbox<>(log.events(type), transactions);
    }

    void save(String text) throws SQLException {
        try (Connection connection = transactions.connection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO effects (text) VALUES (?)")) {
            insert.setString(1, text);
            insert.execute();
        }
    }

    List<String> effects() {
        return db.sql("SELECT text FROM effects ORDER BY n");
    }

    @Override
    public void close() {
        log.close();
        relay.stop();
        pool.close();
    }
}
