package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "promote", description = "Make a member the primary.")
final class Promote implements Callable<Integer> {

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "NODE", description = "Its URL, as status shows it.")
    String node;

    Promote(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        String url = connection.url(node);
        new AdminCalls(shell, connection)
                .change(
                        "POST",
                        AdminCalls.CLUSTER + "/primary",
                        JsonLine.of(json -> json.write("node", url)),
                        any -> true);
        shell.print(url + " is the primary");
        return 0;
    }
}
