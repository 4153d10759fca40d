package io.replicatedlog.postgres;

import io.replicatedlog.client.consumer.JdbcOutage;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * Runs statements on a connection of its own, or on those of a service's pool. It keeps no state in a session, so a pooler may stand in between.
 *
 * <p>A statement outside of {@link #inTransaction} is sent together with its commit. So a process that is paused holds no lock.
 * Not thread-safe.
 */
public final class Database implements AutoCloseable {

    /** At a database's higher default level, these statements and those of the services would abort each other. */
    private static final String LEVEL = "ISOLATION LEVEL READ COMMITTED;";

    /** A pool's driver prepares statements. A plan for all parameters would outlive the size of the table for which it was made. */
    private static final String OF_POOL = "SET LOCAL plan_cache_mode = force_custom_plan;";

    private static final String BY_INDEX = """
            SELECT set_config('enable_bitmapscan', 'off', true), set_config('enable_hashjoin', 'off', true),
                set_config('enable_mergejoin', 'off', true), set_config('random_page_cost', '1', true), set_config('jit', 'off', true),
                set_config('statement_timeout', '60s', true);
            """;

    private static final int NETWORK_TIMEOUT_MS = 60_000;

    private final Source source;
    private final String name;
    private final boolean isPooled;

    /** {@code null} while there is none. */
    private Connection connection;

    /** The settings with which the connection came. */
    private boolean wasAutoCommit;

    private int givenTimeoutMs;

    private boolean isInTransaction;

    /** Precedes each statement. */
    private String guard = "";

    private interface Source {
        Connection open() throws SQLException;
    }

    /** The result of a statement: its rows, or the number of changed ones. */
    private record Result<T>(List<T> rows, long changed) {}

    /** Reads the present row of a result. */
    public interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** The statements of a transaction. */
    public interface Steps {
        /** @return false to roll back */
        boolean run() throws SQLException;
    }

    /** Keeps one connection, and opens it again after a failure. */
    public Database(DatabaseAddress address) {
        this(address::connect, "database " + address, false);
    }

    /** Borrows a connection for each statement, and returns it as it came. */
    public Database(DataSource pool) {
        this(() -> borrow(pool), "the database", true);
    }

    private Database(Source source, String name, boolean isPooled) {
        this.source = source;
        this.name = name;
        this.isPooled = isPooled;
    }

    /** A pool that has no connection in time may name no state. */
    private static Connection borrow(DataSource pool) throws SQLException {
        try {
            return pool.getConnection();
        } catch (SQLException e) {
            throw e.getSQLState() == null ? new SQLTransientConnectionException(e.getMessage(), e) : e;
        }
    }

    /** @param isForbidden true to make each statement fail from which row-level security could hide rows */
    public void forbidRowSecurity(boolean isForbidden) {
        guard = isForbidden ? "SET LOCAL row_security = off;" : "";
    }

    /** @param parameters texts, numbers, booleans, or arrays of one of these */
    public <T> List<T> query(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        return run("", sql, reader, parameters).rows();
    }

    /**
     * As {@link #query}, for a few rows of a table that changes faster than its statistics. The planner would join by reading the whole
     * table. Or it would scan a bitmap, which visits the dead rows of an index again each time. The role's time-out does not apply,
     * because the rows of a receipt cannot be marked in portions.
     */
    public <T> List<T> queryByIndex(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        return run(BY_INDEX, sql, reader, parameters).rows();
    }

    /** As {@link #query}, for work that can be repeated later. It fails instead of waiting long for a lock. */
    public <T> List<T> queryUnlessLocked(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        return run("SET LOCAL lock_timeout = '200ms';", sql, reader, parameters).rows();
    }

    /** @param settings statements that each end with a semicolon, and have no other one */
    private <T> Result<T> run(String settings, String sql, RowReader<T> reader, Object... parameters)
            throws SQLException {
        String before = isInTransaction ? settings : "BEGIN " + LEVEL + guard + (isPooled ? OF_POOL : "") + settings;
        boolean hasEnded = false;
        try (PreparedStatement statement =
                connection().prepareStatement(before + sql + (isInTransaction ? "" : ";COMMIT"))) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            boolean hasRows = statement.execute();
            hasEnded = true;
            for (int end = before.indexOf(';'); end >= 0; end = before.indexOf(';', end + 1)) {
                hasRows = statement.getMoreResults();
            }
            return hasRows
                    ? new Result<>(all(statement.getResultSet(), reader), 0)
                    : new Result<>(List.of(), statement.getLargeUpdateCount());
        } finally {
            if (!isInTransaction) {
                release(hasEnded);
            }
        }
    }

    /** @param hasEnded false if a transaction may be open */
    private void release(boolean hasEnded) {
        try {
            if (!hasEnded && connection != null) {
                script("ROLLBACK");
            }
        } catch (SQLException e) {
            close();
        }
        if (isPooled) {
            close();
        }
    }

    public static <T> List<T> all(ResultSet rows, RowReader<T> reader) throws SQLException {
        List<T> all = new ArrayList<>();
        while (rows.next()) {
            all.add(reader.read(rows));
        }
        return all;
    }

    /** Reads the only row of a query of a table {@code …_state}, or of an aggregate. */
    public <T> T one(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        return query(sql, reader, parameters).stream().findFirst().orElseThrow(Database::withoutState);
    }

    /** A restore creates the tables before it fills them, so this may pass. */
    public static SQLException withoutState() {
        return new SQLException(
                "the table whose name ends with _state is empty; restore it together with the others. For a new beginning, add --create and start again");
    }

    /** @return the number of changed rows */
    public long update(String sql, Object... parameters) throws SQLException {
        return run("", sql, row -> true, parameters).changed();
    }

    /** Runs several statements without parameters, within {@link #inTransaction}. */
    public void script(String sql) throws SQLException {
        try (Statement statement = connection().createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    /**
     * Runs a transaction whose statements may take any time.
     *
     * @return true if it is committed
     */
    public boolean inTransaction(Steps steps) throws SQLException {
        boolean hasEnded = false;
        try {
            connection().setNetworkTimeout(Runnable::run, 0);
            isInTransaction = true;
            script("BEGIN " + LEVEL + guard
                    + "SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0");
            if (steps.run()) {
                script("COMMIT");
                hasEnded = true;
            }
            return hasEnded;
        } finally {
            isInTransaction = false;
            release(hasEnded);
            close();
        }
    }

    /** Call it before a transaction takes a lock that other instances need. The server then ends the transaction if this process hangs. */
    public void limitPauses() throws SQLException {
        script("SET LOCAL idle_in_transaction_session_timeout = '15s'");
    }

    /** Returns whether a failed statement has taken earlier ones with it. */
    public boolean isInTransaction() {
        return isInTransaction;
    }

    private Connection connection() throws SQLException {
        if (connection == null) {
            connection = source.open();
            wasAutoCommit = connection.getAutoCommit();
            givenTimeoutMs = connection.getNetworkTimeout();
            connection.setAutoCommit(true);
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
        }
        return connection;
    }

    /** Returns whether the connection or the server has failed, and not a statement. */
    public static boolean isOutage(SQLException failure) {
        return JdbcOutage.mayPass(failure) && RefusedLogin.remedy(failure).isEmpty();
    }

    /** The cause of a failure, on one line. */
    public String explain(SQLException failure) {
        return name + ": " + cause(failure)
                + RefusedLogin.remedy(failure).map(remedy -> ". " + remedy).orElse("");
    }

    public static String cause(SQLException failure) {
        return String.valueOf(failure.getMessage())
                        .replaceFirst("(?s)\n  .*", "") // the driver of a pool adds details, which quote rows
                        .replaceFirst("^(ERROR|FATAL): ", "")
                        .replaceFirst("\\. Check that the hostname .*", "")
                        .replaceAll("\\s+", " ")
                + (failure.getCause() instanceof IOException io ? " (" + io + ")" : "")
                + JdbcOutage.remedy(failure).map(remedy -> "; " + remedy).orElse("");
    }

    /** Gives the connection up. The next statement connects again. */
    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        try (open) {
            if (open != null) {
                open.setNetworkTimeout(Runnable::run, givenTimeoutMs);
                open.setAutoCommit(wasAutoCommit);
            }
        } catch (SQLException e) {
            // The server ends the session when its socket closes.
        }
    }
}
