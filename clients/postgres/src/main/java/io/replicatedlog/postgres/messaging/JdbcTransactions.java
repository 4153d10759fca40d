package io.replicatedlog.postgres.messaging;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;

/** Transactions for a service without a framework. Inside {@link #run} or an inbox handler, use {@link #connection}. Thread-safe. */
public final class JdbcTransactions implements Transactions {

    private final DataSource pool;
    private final ThreadLocal<Connection> current = new ThreadLocal<>();

    public JdbcTransactions(DataSource pool) {
        this.pool = Objects.requireNonNull(pool, "The transactions need a DataSource");
    }

    @Override
    public DataSource dataSource() {
        return pool;
    }

    /** @throws IllegalStateException if the thread is already in a transaction */
    @Override
    public void run(Work work) throws Exception {
        if (current.get() != null) {
            throw new IllegalStateException(
                    "This thread is already in a transaction. Use connection() to take part in it");
        }
        try (Connection connection = pool.getConnection()) {
            boolean wasAutoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                current.set(guarded(connection));
                work.run();
                if (!HandlerScope.isRecordedIn(this)) { // the inbox notices a lost commit without this round trip
                    Transactions.requireNotAborted(connection);
                }
                connection.commit();
            } catch (Exception | Error e) {
                try {
                    connection.rollback();
                    connection.setAutoCommit(wasAutoCommit);
                } catch (SQLException broken) {
                    e.addSuppressed(broken);
                }
                throw e;
            } finally {
                current.remove();
            }
            connection.setAutoCommit(wasAutoCommit);
        }
    }

    /**
     * Returns the connection of the calling thread's transaction. Closing it has no effect, and it refuses to end the transaction.
     *
     * @throws IllegalStateException if the thread is in none
     */
    public Connection connection() {
        Connection connection = current.get();
        if (connection == null) {
            throw new IllegalStateException(
                    "This thread is in no transaction. Make the call inside JdbcTransactions.run or an inbox handler");
        }
        return connection;
    }

    @Override
    public <T> T join(Statements<T> statements) throws SQLException {
        return statements.run(connection());
    }

    /** An early commit would record an event whose handler can still fail. */
    private static Connection guarded(Connection connection) {
        return (Connection) Proxy.newProxyInstance(
                JdbcTransactions.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                    boolean endsTransaction = switch (method.getName()) {
                        case "commit", "rollback" -> arguments == null;
                        case "setAutoCommit" -> (boolean) arguments[0];
                        default -> false;
                    };
                    if (endsTransaction) {
                        throw new IllegalStateException(
                                "Do not call " + method.getName() + " here: return to commit, or throw to roll back");
                    }
                    try {
                        return switch (method.getName()) {
                            case "close" -> null;
                            case "equals" -> proxy == arguments[0];
                            default -> method.invoke(connection, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
