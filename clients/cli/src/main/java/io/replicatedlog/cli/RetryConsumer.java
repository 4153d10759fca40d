package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import picocli.CommandLine.Command;

@Command(name = "retry", description = "Deliver the entries that a consumer has set aside again.")
final class RetryConsumer extends ConsumerChange {

    RetryConsumer(Shell shell) {
        super(shell);
    }

    @Override
    String change(LogClient log) {
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        Consumers consumers = new Consumers(log);
        long count = consumers.retry(name);
        if (count == 0
                && consumers
                        .report(name)
                        .filter(report -> report.status().mayHaveLost())
                        .isPresent()) {
            return name + " has no failed entries left in the log, but may have lost trimmed entries";
        }
        return count == 0
                ? name + " has no failed entries"
                : name + " receives " + Words.count(count, "failed entry", "failed entries")
                        + " again, as soon as an instance runs";
    }
}
