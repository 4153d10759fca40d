package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import jakarta.json.JsonObject;
import picocli.CommandLine.Command;

@Command(name = "delete", description = "Remove a consumer from lists and metrics, and stop its running instances.")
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
        shell.print(name + " is deleted" + (before == null ? "" : undo(before)));
    }

    private String undo(JsonObject before) {
        if (before.getBoolean("mirror", false)) {
            return "; its mirror keeps the position in the database, and appears again with its next report";
        }
        return "; to undo that: consumers rewind " + name + " --restore " + number(before, "restore");
    }
}
