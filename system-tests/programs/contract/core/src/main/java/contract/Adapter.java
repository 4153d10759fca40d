package contract;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;

/** What differs between the frameworks. Each one implements it as its users would. */
public interface Adapter {
    LogClient log();

    Inbox inbox();

    Outbox<Event> outbox();

    Outbox<Event.Invoiced> renamedOutbox();

    /** Runs work in a transaction of its own, also inside a handler. */
    void inNewTransaction(Runnable work) throws Exception;

    /** Appends in a transaction of its own. */
    default void appendSeparately(String stream, Event event) throws Exception {
        inNewTransaction(() -> outbox().append(stream, event));
    }

    Storage storage();

    /** Runs a failing statement in the current transaction, and hides the failure from the framework. */
    void swallowSqlError();

    String health() throws Exception;

    /** Runs the work once for each way in which the framework calls back after a commit. */
    default void afterCommit(Runnable work) throws Exception {
        throw new UnsupportedOperationException();
    }

    /**
     * Runs the work once in each place that has no transaction, and from which no exception reaches the caller.
     *
     * @return the number of places
     */
    default int unnoticed(Runnable work) {
        CompletableFuture.runAsync(work);
        return 1;
    }

    /** Runs the work just before the current transaction commits. */
    default void beforeCommit(Runnable work) {
        work.run();
    }

    /** Starts a handler whose method has {@code REQUIRES_NEW}. */
    default void consumeInNewTransaction(String name, String streams) {
        throw new UnsupportedOperationException();
    }

    /** Stops the application's context, and starts it again with the same beans. */
    default void stopAndStart() {
        throw new UnsupportedOperationException();
    }

    /** Writes in the current transaction. */
    @FunctionalInterface
    interface Storage {
        void update(String sql) throws SQLException;

        /** Adds 1 to the row of {@code counter}. */
        default void count() throws SQLException {
            update("UPDATE counter SET total = total + 1");
        }
    }
}
