package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * Rejects a row that no relay would send. A data source that routes by thread, as for tenants, can lead an append to another table than
 * the one that the service's relay reads. So each table is compared once with the one that a new thread gets. Thread-safe.
 */
final class RelayCheck {

    /** An expression that is cheap enough for each append, and differs between any two tables. */
    static final String TABLE_KEY =
            "concat_ws(' ', current_database(), '${table}'::regclass::oid, pg_postmaster_start_time())";

    /** The appends that wait may hold all connections of the pool. They then go ahead, and a wrong one is only logged. */
    private static final long WAIT_MS = 5_000;

    private final DataSource pool;
    private final Schema schema;
    private final String stateSql;

    /** By {@link #TABLE_KEY}. A rejection is dropped after its use, because an operator may start the missing relay. */
    private final Map<String, CompletableFuture<Optional<String>>> rejections = new ConcurrentHashMap<>();

    /** @param name empty until a relay has run */
    private record State(String table, String outboxId, String name) {

        static State of(ResultSet row) throws SQLException {
            return new State(row.getString(1), row.getString(2), row.getString(3));
        }
    }

    RelayCheck(DataSource pool, Schema schema) {
        this.pool = pool;
        this.schema = schema;
        this.stateSql = schema.sql("SELECT " + schema.qualifiedName() + ", outbox_id, name FROM ${table_state}");
    }

    /** @throws SQLException if no relay reads the connection's table */
    void require(Connection connection, String tableKey) throws SQLException {
        CompletableFuture<Optional<String>> verdict = rejections.get(tableKey);
        if (verdict == null) {
            Optional<State> written = stateOn(connection);
            verdict = rejections.computeIfAbsent(
                    tableKey,
                    any -> written.map(state -> compare(state, tableKey))
                            .orElse(CompletableFuture.completedFuture(Optional.empty())));
        }
        Optional<String> rejection = verdict.join();
        if (rejection.isPresent()) {
            rejections.remove(tableKey, verdict);
            throw new SQLException(rejection.get(), TableFailures.NO_RELAY);
        }
    }

    /** @return empty for a role that may only insert, which is the setup for a relay in another process */
    private Optional<State> stateOn(Connection connection) throws SQLException {
        String mayRead = schema.sql("SELECT WHERE has_table_privilege(to_regclass('${table_state}'), 'SELECT')");
        return JoinedStatement.query(connection, mayRead, row -> true).isEmpty()
                ? Optional.empty()
                : JoinedStatement.query(connection, stateSql, State::of).stream()
                        .findFirst();
    }

    private CompletableFuture<Optional<String>> compare(State written, String tableKey) {
        CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
        Thread thread = ServiceJobs.threads("replicated-log-relay-check").newThread(() -> {
            try (Database database = new Database(pool)) {
                Optional<String> rejection = rejection(written, database.one(stateSql, State::of));
                if (!verdict.complete(rejection) && rejection.isPresent()) {
                    Logger.getLogger(Outbox.class.getName()).severe("Events are waiting, because " + rejection.get());
                    rejections.put(tableKey, CompletableFuture.completedFuture(rejection));
                }
            } catch (SQLException | RuntimeException e) { // the relay fails in the same way, and health reports that
                rejections.compute(tableKey, (any, unchecked) -> null);
                verdict.complete(Optional.empty());
            }
        });
        thread.start();
        return verdict.completeOnTimeout(Optional.empty(), WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** A table with the same id is a copy, whose name comes from the original's relay. */
    private static Optional<String> rejection(State written, State relayed) {
        boolean hasRelay = written.outboxId().equals(relayed.outboxId())
                ? written.table().equals(relayed.table())
                : !written.name().isEmpty();
        return hasRelay
                ? Optional.empty()
                : Optional.of("no relay reads " + written.table() + ": the data source gives this service's relay "
                        + relayed.table()
                        + ". Run \"replicated-log outbox\" for each further database, with a name of its own");
    }
}
