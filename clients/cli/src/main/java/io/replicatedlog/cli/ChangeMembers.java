package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import jakarta.json.JsonObject;
import java.net.URLEncoder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "members", description = "Add or remove a node.")
final class ChangeMembers {

    private static final String NODES = AdminCalls.CLUSTER + "/nodes";

    private final Shell shell;

    ChangeMembers(Shell shell) {
        this.shell = shell;
    }

    @Command(name = "add", description = "Add a running node, and wait until it has caught up and is a member.")
    void add(
            @Mixin Connection connection, @Parameters(paramLabel = "NODE", description = "The node's URL.") String node)
            throws InterruptedException {
        String url = connection.url(node);
        new AdminCalls(shell, connection)
                .change("POST", NODES, JsonLine.of(json -> json.write("url", url)), change -> isDone(change, "member"));
        shell.print(url + " is a member");
    }

    @Command(name = "remove", description = "Remove a node, and wait until a majority has stored the change.")
    void remove(
            @Mixin Connection connection, @Parameters(paramLabel = "NODE", description = "The node's URL.") String node)
            throws InterruptedException {
        String url = connection.url(node);
        new AdminCalls(shell, connection)
                .change(
                        "DELETE",
                        NODES + "?url=" + URLEncoder.encode(url, UTF_8),
                        "",
                        change -> isDone(change, "removed"));
        shell.print(url + " is removed");
    }

    private static boolean isDone(JsonObject change, String state) {
        return change.getBoolean("done", false) && change.getString("state", "").equals(state);
    }
}
