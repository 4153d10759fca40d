package io.replicatedlog.postgres.messaging;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A framework's transactions on one PostgreSQL database. Each transaction belongs to a thread. Thread-safe. */
public interface Transactions {

    /** Returns the pool, for statements outside of any transaction. */
    DataSource dataSource();

    /**
     * Runs work in a new transaction, and returns only if that has committed.
     *
     * @throws Exception any failure of the work, checked or not, after a rollback; or the failure of the commit
     */
    void run(Work work) throws Exception;

    /**
     * Runs statements in the calling thread's transaction.
     *
     * @throws IllegalStateException if the thread has no transaction on this database; the message says how to begin one
     */
    <T> T join(Statements<T> statements) throws SQLException;

    /**
     * Makes the commit of the calling thread's transaction throw if one of its statements has failed. If the application has caught that
     * failure, PostgreSQL would silently roll back instead. Does nothing if every commit has this check anyway.
     */
    default void checkBeforeCommit() {}

    /** Throws if a statement of this connection's transaction has failed. */
    static void requireNotAborted(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT 1");
        }
    }

    /** Returns whether a method is declared to run outside of its caller's transaction, as with {@code REQUIRES_NEW}. */
    default boolean isLeftBy(Method method) {
        return false;
    }

    /** The body of a transaction. */
    @FunctionalInterface
    interface Work {
        void run() throws Exception;
    }

    /** Uses a connection, and neither closes it nor ends its transaction. */
    @FunctionalInterface
    interface Statements<T> {
        T run(Connection connection) throws SQLException;
    }
}
