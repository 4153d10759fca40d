package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "dismiss",
        description = "Accept that a consumer's failed and lost entries stay unhandled. This clears their alerts.")
final class DismissConsumer extends ConsumerCommand {

    @Parameters(
            index = "1..*",
            paramLabel = "OFFSET",
            description = "Only these failed entries. Default: all, and any loss.")
    List<Long> offsets = new ArrayList<>();

    DismissConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        long count = number(change(log, "/dismiss", chosen(offsets)), "entries");
        shell.print(name
                + (offsets.isEmpty()
                        ? " is no longer listed with failed or lost entries"
                        : " keeps its other failed entries")
                + "; " + Words.count(count, "failed entry stays", "failed entries stay") + " unhandled, and failed:"
                + name
                + " keeps its records");
    }
}
