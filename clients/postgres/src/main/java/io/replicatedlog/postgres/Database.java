package io.replicatedlog.postgres;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLHandshakeException;

/**
 * One connection, which is opened again after a failure. It keeps no state in its session, so a pooler may stand in between.
 *
 * <p>A statement outside of {@link #inTransaction} commits by itself. So a process that is paused holds no lock. Not thread-safe.
 */
public final class Database implements AutoCloseable {

    /** The driver writes no lines of its own. The field keeps the logger, and so its level, alive. */
    private static final Logger DRIVER = Logger.getLogger("org.postgresql");

    /** The driver sends both statements as one transaction, with which these settings end. */
    private static final String BY_INDEX = """
            SELECT set_config('enable_bitmapscan', 'off', true), set_config('enable_hashjoin', 'off', true),
                set_config('enable_mergejoin', 'off', true), set_config('random_page_cost', '1', true), set_config('jit', 'off', true);
            """;

    private final DatabaseAddress address;

    /** {@code null} while there is none. */
    private Connection connection;

    /** Reads the present row of a result. */
    public interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** The statements of a transaction. */
    public interface Steps {
        /** @return false to roll back */
        boolean run() throws SQLException;
    }

    public Database(DatabaseAddress address) {
        this.address = address;
        DRIVER.setLevel(Level.OFF);
    }

    /** @param parameters texts, numbers, booleans, or arrays of one of these */
    public <T> List<T> query(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepared(sql, parameters)) {
            return all(statement.executeQuery(), reader);
        }
    }

    /**
     * As {@link #query}, for a few rows of a table that changes faster than its statistics. The planner would join by reading the whole
     * table. Or it would scan a bitmap, which visits the dead rows of an index again each time.
     */
    public <T> List<T> queryByIndex(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepared(BY_INDEX + sql, parameters)) {
            statement.execute();
            return statement.getMoreResults() ? all(statement.getResultSet(), reader) : List.of();
        }
    }

    private static <T> List<T> all(ResultSet rows, RowReader<T> reader) throws SQLException {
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
        return new SQLException("the table whose name ends with _state is empty; restore it together with the others");
    }

    /** @return the number of changed rows */
    public long update(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepared(sql, parameters)) {
            return statement.executeLargeUpdate();
        }
    }

    /** Runs several statements without parameters. */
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
        try {
            connection().setNetworkTimeout(Runnable::run, 0);
            connection.setAutoCommit(false);
            script("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = 0");
            boolean isDone = steps.run();
            if (isDone) {
                connection.commit();
            }
            return isDone;
        } finally {
            close();
        }
    }

    /** Call it before a transaction takes a lock that other instances need. The server then ends the transaction if this process hangs. */
    public void limitPauses() throws SQLException {
        script("SET LOCAL idle_in_transaction_session_timeout = '15s'");
    }

    /** Returns whether a failed statement has taken earlier ones with it. */
    public boolean isInTransaction() throws SQLException {
        return connection != null && !connection.isClosed() && !connection.getAutoCommit();
    }

    private PreparedStatement prepared(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection().prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    private Connection connection() throws SQLException {
        if (connection == null) {
            connection = address.connect();
        }
        return connection;
    }

    /** Returns whether the connection or the server has failed, and not a statement. */
    public static boolean isOutage(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        // Class 08 also has a password that is missing, and a certificate that is not trusted.
        return state.matches("(08|53|57P|58|40).*|25006|25P03")
                && !"08004".equals(state)
                && !(failure.getCause() instanceof SSLHandshakeException);
    }

    /** The cause of a failure, on one line. */
    public String explain(SQLException failure) {
        return "database " + address + ": " + cause(failure);
    }

    public static String cause(SQLException failure) {
        return String.valueOf(failure.getMessage())
                        .replaceFirst("^(ERROR|FATAL): ", "")
                        .replaceFirst("\\. Check that the hostname .*", "")
                        .replaceAll("\\s+", " ")
                + (failure.getCause() instanceof IOException io ? " (" + io + ")" : "");
    }

    /** Rolls an open transaction back. The next statement connects again. */
    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (SQLException e) {
            // The server ends the session when its socket closes.
        }
    }
}
