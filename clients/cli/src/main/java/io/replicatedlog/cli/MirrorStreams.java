package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.mirror.Mirror;
import io.replicatedlog.postgres.mirror.Rebuild;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "mirror", description = "Mirror streams into a PostgreSQL table, without their erased entries.")
final class MirrorStreams extends DatabaseCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The table.")
    String table;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "STREAM",
            description = "A stream, or a prefix like 'order-*'.")
    String streams = "";

    @Option(
            names = "--consumer",
            paramLabel = "NAME",
            description = "The mirror's consumer name. Default: the table's name.")
    String consumer;

    @Option(names = "--rebuild", description = "First read the log again, and correct the table in one transaction.")
    boolean rebuilds;

    @Option(
            names = "--trimmed",
            paramLabel = "keep|drop",
            description = "What a rebuild does with the rows that the log has trimmed. Default: it refuses.")
    Rebuild.Trimmed trimmed;

    @Option(names = "--dry-run", description = "Only count the rows that a rebuild would change.")
    boolean isDryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation before a rebuild deletes rows.")
    boolean isConfirmed;

    MirrorStreams(Shell shell) {
        super(shell);
    }

    @Override
    Schema schema() {
        return new Schema("mirror", table);
    }

    @Override
    BiFunction<LogClient, Database, Work> work(Schema schema) {
        if (!StreamPattern.of(streams).isValid()) {
            throw connection.misuse(
                    "STREAM must be a name, or a prefix with * behind it; a name has " + StreamName.ALLOWED);
        }
        if (trimmed != null && !rebuilds) {
            throw connection.misuse("--trimmed needs --rebuild");
        }
        if (isDryRun && (!rebuilds || creates)) {
            throw connection.misuse("--dry-run needs --rebuild, and cannot be combined with --create");
        }
        isOnce |= isDryRun;
        if (consumer != null && !consumer.matches("[A-Za-z0-9_.~:-]{1,191}")) {
            throw connection.misuse("--consumer must have 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :");
        }
        Mirror.Settings settings = new Mirror.Settings(
                streams,
                consumer == null ? table : consumer,
                Optional.of(new Rebuild.Order(
                                trimmed == null ? Rebuild.Trimmed.REFUSE : trimmed, isDryRun, this::confirms))
                        .filter(any -> rebuilds),
                !isOnce);
        return (log, database) -> new Mirror(log, database, schema, settings, shell::note);
    }

    @Override
    String afterSignal() {
        return "the next run continues at the table's position";
    }

    private boolean confirms(String question) {
        try {
            return isConfirmed || shell.confirms(() -> question);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
