package io.replicatedlog.postgres;

import io.replicatedlog.client.LogException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Work between a database and the log, in steps. A step may fail or be killed at any moment; a {@link Run} then repeats it. */
public interface Work {

    Duration STOPPING = Duration.ofSeconds(2);

    /** Runs first, and only then: later, tables may be missing for the time of a restore. */
    void requireTables() throws SQLException;

    /**
     * Checks the features of the database. Runs before the start, after each failure, and now and then.
     *
     * @param mayBegin whether tables without a state get their first one
     * @param warnings receives what works, but needs an operator's attention
     * @throws OperatorNeededException if steps would go wrong
     */
    void inspect(boolean mayBegin, Consumer<String> warnings) throws SQLException;

    /** Checks the rights. Until it has succeeded, a failure that is no outage ends the command. */
    void start() throws SQLException;

    /** @return false if nothing was left to do */
    boolean step() throws SQLException;

    /**
     * Ends a single run.
     *
     * @throws OperatorNeededException if work is left that further steps cannot do
     */
    default void finish() throws SQLException {}

    /** What needs an operator, although the steps succeed. Asks neither side. */
    default Optional<String> unsettled() {
        return Optional.empty();
    }

    /** Announces an orderly end. Another thread calls this method beside a step, and waits for at most {@link #STOPPING}. */
    default void stopping() {}

    /** The pause after a step that had nothing to do. */
    long idleMs();

    /** Learns that a step has failed. */
    void failed(Exception failure, String cause);

    /** Waits for a call of the log, and throws its {@link LogException}. An interrupt stays set, and causes a {@link CancellationException}. */
    static <T> T answer(CompletionStage<T> call) {
        try {
            return call.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof LogException failure ? failure : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("Interrupted while waiting for the log");
        }
    }
}
