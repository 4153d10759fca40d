package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import jakarta.json.JsonObject;
import picocli.CommandLine.Command;

@Command(name = "delete", description = "Remove a consumer from lists and metrics, and end its running instances.")
final class DeleteConsumer extends ConsumerCommand {

    DeleteConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        JsonObject before = log.consumerRoutes()
                .delete(Consumers.path(name, ""))
                .toCompletableFuture()
                .join()
                .getJsonObject("before");
        shell.print(name + " is deleted"
                + (before == null
                        ? ""
                        : "; to undo that: consumers rewind " + name + " --streams '" + before.getString("streams")
                                + "' --to " + number(before, "position")));
    }
}
