package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerReport;
import io.replicatedlog.client.consumer.Consumers;
import picocli.CommandLine.Command;

@Command(name = "delete", description = "Remove a consumer from lists and metrics, and end its running instances.")
final class DeleteConsumer extends ConsumerChange {

    DeleteConsumer(Shell shell) {
        super(shell);
    }

    @Override
    String change(LogClient log) {
        Consumers consumers = new Consumers(log);
        String undo = consumers
                .report(name)
                .map(ConsumerReport::status)
                .filter(status -> status.position() >= 0)
                .map(status -> "; to undo that: consumers rewind " + name + " --streams '" + status.streams()
                        + "' --to " + status.position())
                .orElse("");
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        consumers.delete(name);
        return name + " is deleted" + undo;
    }
}
