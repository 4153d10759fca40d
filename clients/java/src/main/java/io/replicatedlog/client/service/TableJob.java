package io.replicatedlog.client.service;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;

/** An outbox or a mirror inside a service. Thread-safe. */
public interface TableJob {
    /** Returns a name such as {@code outbox:shop}. */
    String name();

    /** Starts the job in the background, also after a stop. */
    void start();

    /** Interrupts the job, and waits a limited time for its end. */
    void stop();

    /** Returns why the job makes no progress. Sends no request. */
    Optional<String> problem();

    /** Implemented by the library {@code replicated-log-postgres}. */
    interface Source {
        /**
         * Returns the jobs that the settings switch on. Opens no connection.
         *
         * @param pools takes a name, which is empty for the default; throws an {@link IllegalArgumentException} if there is no such pool
         */
        List<TableJob> read(ServiceSettings settings, Function<String, DataSource> pools);

        /** Returns a task for each inbox, outbox and mirror that is to create its missing tables. A task logs its own failure. */
        default List<Runnable> tableCreations(ServiceSettings settings, Function<String, DataSource> pools) {
            return List.of();
        }
    }
}
