package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.postgres.Schema;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The inbox itself runs inside a service, so this command only supplies its migration. */
@Command(name = "inbox", description = "Print the SQL that creates the inbox tables of a Java service.")
final class PrintInboxSchema implements Callable<Integer> {

    private final Shell shell;

    @Spec
    CommandSpec command;

    @Option(names = "--print-schema", required = true, description = "Print the SQL, for a migration.")
    boolean printsSchema;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "The table, optionally as SCHEMA.TABLE. Default: inbox.")
    String table = "inbox";

    PrintInboxSchema(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        String script = schema().script();
        try (Lines out = shell.lines(false)) {
            out.write(script.stripTrailing());
        }
        return 0;
    }

    private Schema schema() {
        try {
            return new Schema("inbox", table);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }
}
