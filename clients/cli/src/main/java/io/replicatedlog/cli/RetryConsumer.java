package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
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
        long count = new Consumers(log).retry(name);
        return count == 0
                ? name + " has no failed entries"
                : name + " receives " + Words.count(count, "failed entry", "failed entries")
                        + " again, as soon as an instance runs";
    }
}
