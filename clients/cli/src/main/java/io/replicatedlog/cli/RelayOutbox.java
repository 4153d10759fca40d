package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.outbox.Relay;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.StreamName;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "outbox", description = "Relay the rows of a PostgreSQL outbox table to the log, exactly once.")
final class RelayOutbox extends DatabaseCommand {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Names the stream of receipts, outbox:NAME.")
    String name = "";

    @Option(names = "--table", paramLabel = "TABLE", description = "The outbox table. Default: outbox.")
    String table = "outbox";

    @Option(
            names = "--keep",
            converter = AgeOption.ToKeep.class,
            paramLabel = "AGE",
            description = "How long to keep sent rows, in case you restore the log. The database stores this period."
                    + " Default: the stored one, but at least 7d.")
    Age keep;

    @Option(
            names = "--resend",
            paramLabel = "OFFSET",
            description = "Send the rows in doubt. The command names this offset when it stops.")
    Long resend;

    @Option(names = "--pin", description = "Fail if the tables are too old to be pinned. Others are always pinned.")
    boolean pins;

    @Option(
            names = "--move-pin",
            description = "Tie the tables to this database, after it has replaced the original one. Implies --once.")
    boolean movesPin;

    RelayOutbox(Shell shell) {
        super(shell);
    }

    @Override
    Schema schema() {
        return new Schema("outbox", table);
    }

    @Override
    BiFunction<LogClient, Database, Work> work(Schema schema) {
        if (name.isEmpty() || !StreamName.isValid(Relay.RECEIPTS + name)) {
            throw connection.misuse("NAME must have 1 to 193 of the characters A-Z a-z 0-9 - _ . ~ :");
        }

        isOnce |= movesPin; // so that the option stays out of a supervisor's command, which a copy would inherit
        Relay.Pin pin = pins ? Relay.Pin.REQUIRED : Relay.Pin.IF_POSSIBLE;
        Relay.Settings settings = new Relay.Settings(
                name,
                Optional.ofNullable(keep),
                isOnce,
                resend == null ? OptionalLong.empty() : OptionalLong.of(resend),
                movesPin ? Relay.Pin.MOVE : pin);
        return (log, database) -> new Relay(log, database, schema, settings, shell::note);
    }

    @Override
    String afterSignal() {
        return "the next run sends the remaining rows";
    }
}
