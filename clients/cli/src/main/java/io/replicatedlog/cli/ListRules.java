package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.RuleChanges;
import io.replicatedlog.cli.calls.ShownRules;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "rules",
        description = "List the log's holds, protections, expiry, retention and revocations, and the waiting changes.",
        synopsisSubcommandLabel = "[COMMAND]",
        subcommands = {ChangeRules.Add.class, ChangeRules.Remove.class, ChangeRules.Cancel.class})
final class ListRules implements Callable<Integer> {

    private static final String NONE = "-";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Option(names = "--json", description = "Print the response to GET /api/v1/rules.")
    boolean isJson;

    ListRules(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        JsonObject all = new AdminCalls(shell, connection).read(RuleChanges.PATH);
        try (Lines out = shell.lines(!isJson)) {
            if (isJson) {
                out.write(all.toString());
            } else {
                write(all, out);
            }
        }
        return 0;
    }

    private static void write(JsonObject all, Lines out) {
        List<JsonObject> rules = all.getJsonArray("rules").getValuesAs(JsonObject.class);
        Table table = new Table("RULE", "SINCE", "BY", "REASON");
        for (JsonObject rule : rules) {
            table.add(
                    rule.getString("rule"),
                    rule.getString("at", NONE).replaceFirst("\\.[0-9]+", ""),
                    rule.getString("by", rule.getBoolean("setting") ? "(settings)" : NONE),
                    rule.getString("reason", NONE));
        }
        table.writeTo(out);
        rules.stream()
                .filter(rule -> rule.containsKey("note"))
                .forEach(rule -> out.write(ShownRules.NOTE + rule.getString("rule") + " " + rule.getString("note")));
        all.getJsonArray("waiting").getValuesAs(ShownRules::waiting).forEach(out::write);
        ShownRules.filtered(all).ifPresent(out::write);
    }
}
