package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import picocli.CommandLine.Command;

@Command(
        name = "dismiss",
        description = "Accept that a consumer's failed and lost entries stay unhandled. This ends their alerts.")
final class DismissConsumer extends ConsumerChange {

    DismissConsumer(Shell shell) {
        super(shell);
    }

    @Override
    String change(LogClient log) {
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        new Consumers(log).dismiss(name);
        return name + " is no longer listed with failed or lost entries; failed:" + name + " keeps its records";
    }
}
