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
        AdminCalls calls = new AdminCalls(shell, connection);
        List<String> otherRules = otherRules(calls, url);
        if (!otherRules.isEmpty()) {
            shell.note("Warning: " + url + " has other rules than the present primary (" + String.join(", ", otherRules)
                    + "), and only the primary's rules count");
        }
        calls.change(
                "POST", AdminCalls.CLUSTER + "/primary", JsonLine.of(json -> json.write("node", url)), any -> true);
        shell.print(url + " is the primary");
        return 0;
    }

    /** Empty if the primary does not tell. */
    private static List<String> otherRules(AdminCalls calls, String url) {
        return calls.best(calls.states(AdminCalls.Answer::isOfPrimary)).filter(AdminCalls.Answer::isOfPrimary).stream()
                .flatMap(state -> state.body().getJsonArray("secondaries").getValuesAs(JsonObject.class).stream())
                .filter(secondary -> url.equals(secondary.getString("url", "")))
                .flatMap(secondary -> NodeStates.texts(secondary, "otherRules").stream())
                .toList();
    }
}
