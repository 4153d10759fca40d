package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.DatabaseAddress;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Run;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that works between the log and a table of PostgreSQL. */
abstract class DatabaseCommand implements Callable<Integer> {

    /** A read waits a second for entries. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

    final Shell shell;

    @Mixin
    Connection connection;

    @Option(
            names = "--database",
            paramLabel = "URL",
            description = "The connection URL, as for psql: postgresql://user@host:5432/name. Default: PGHOST,"
                    + " PGDATABASE and so on.")
    String url = "";

    @Option(names = "--print-schema", description = "Only print the SQL that creates the tables, for a migration.")
    boolean printsSchema;

    @Option(
            names = "--print-migration",
            description = "Only print the SQL that upgrades old tables, if the command asks for it.")
    boolean printsMigration;

    @Option(names = "--create", description = "First create the tables, if they are missing. Empty ones start over.")
    boolean creates;

    @Option(names = "--once", description = "Exit when nothing is left to do, or at the first outage.")
    boolean isOnce;

    DatabaseCommand(Shell shell) {
        this.shell = shell;
    }

    /** @throws IllegalArgumentException if the name is invalid */
    abstract Schema schema();

    /** Checks the other arguments. */
    abstract BiFunction<LogClient, Database, Work> work(Schema schema);

    /** Completes the line "Stopped by a signal; …". */
    abstract String afterSignal();

    @Override
    public Integer call() throws InterruptedException {
        Schema schema = valid(this::schema);
        if (printsSchema || printsMigration) {
            try (Lines out = shell.lines(false)) {
                out.write((printsSchema ? schema.script() : schema.migration()).stripTrailing());
            }
            return 0;
        }
        BiFunction<LogClient, Database, Work> work = work(schema);
        DatabaseAddress address = valid(() -> new DatabaseAddress(url, shell.environment()));
        Duration timeout = connection.timeout(Run.TIMEOUT_SECONDS);
        shell.ending().reached(afterSignal());
        try (Database database = new Database(address);
                LogClient log = connection
                        .client()
                        .timeout(timeout.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : timeout)
                        .maxMessageBytes(Run.MAX_MESSAGE_BYTES)
                        .build()) {
            Work begun = work.apply(log, database);
            shell.ending().onSignal(Work.STOPPING, begun::stopping);
            new Run(database, isOnce, shell::note).of(begun, Optional.of(schema).filter(any -> creates));
        } catch (OperatorNeededException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
        return 0;
    }

    private <T> T valid(Supplier<T> argument) {
        try {
            return argument.get();
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
    }
}
