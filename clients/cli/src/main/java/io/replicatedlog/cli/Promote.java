package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.NodeStates;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "promote", description = "Make a member the primary (leader).")
final class Promote implements Callable<Integer> {

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "NODE", description = "The node's URL, as status shows it.")
    String node;

    Promote(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        String url = connection.url(node);
        AdminCalls calls = new AdminCalls(shell, connection);
        calls.best(calls.states(AdminCalls.Answer::isOfPrimary)).ifPresent(state -> warn(url, state, calls));
        calls.change(
                "POST", AdminCalls.CLUSTER + "/primary", JsonLine.of(json -> json.write("node", url)), any -> true);
        shell.print(url + " is the primary");
        return 0;
    }

    private void warn(String url, AdminCalls.Answer state, AdminCalls calls) {
        List<String> otherRules = state.isOfPrimary() ? otherRules(url, state.body()) : List.of();
        if (!otherRules.isEmpty()) {
            shell.note("Warning: " + url + " has other rules than the present primary (" + String.join(", ", otherRules)
                    + "), and its settings will count beside the rules of the log");
        }
        List<String> missing =
                NodeStates.around(state, calls, calls.logs().nodes()).missingGuards(url);
        if (!otherRules.containsAll(missing)) {
            shell.note("Warning: " + url + " lacks guards of other nodes (" + String.join(", ", missing) + ")");
        }
    }

    private static List<String> otherRules(String url, JsonObject ofPrimary) {
        return ofPrimary.getJsonArray("secondaries").getValuesAs(JsonObject.class).stream()
                .filter(secondary -> url.equals(secondary.getString("url", "")))
                .flatMap(secondary -> NodeStates.texts(secondary, "otherRules").stream())
                .toList();
    }
}
