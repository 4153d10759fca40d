package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import jakarta.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "retry", description = "Redeliver a consumer's dead-lettered entries.")
final class RetryConsumer extends ConsumerCommand {

    @Parameters(index = "1..*", paramLabel = "OFFSET", description = "Only these failed entries. Default: all.")
    List<Long> offsets = new ArrayList<>();

    RetryConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        JsonObject answer = change(log, "/retry", chosen(offsets));
        long count = number(answer, "entries");
        if (count > 0) {
            shell.print(name + " receives " + Words.count(count, "failed entry", "failed entries")
                    + " again, now or when an instance starts");
        } else {
            shell.print(name + " has no failed entries"
                    + (answer.getBoolean("mayHaveLost") ? " left in the log, but may have lost trimmed entries" : ""));
        }
    }
}
