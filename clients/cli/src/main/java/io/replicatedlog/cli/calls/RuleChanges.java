package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that add or remove a rule, and their request. */
public final class RuleChanges {

    public static final String PATH = "/api/v1/rules";

    public static final String REASON = "Why; stored with the change, and never erased.";

    private final Shell shell;

    @Option(names = "--reason", paramLabel = "TEXT", description = REASON)
    String reason = "";

    @Option(names = "--dry-run", description = "Only show what would change.")
    boolean isDryRun;

    public RuleChanges(Shell shell) {
        this.shell = shell;
    }

    /** @param action {@code add} or {@code remove} */
    public void send(Connection connection, String action, String rule) throws InterruptedException {
        String body = JsonLine.of(json -> json.writeStartArray(action)
                .write(rule)
                .writeEnd()
                .write("reason", reason)
                .write("dryRun", isDryRun));
        JsonObject result = new AdminCalls(shell, connection).change("POST", PATH, body, any -> true);
        String stored = NodeStates.texts(result, "rules").getFirst();
        shell.ending().reached(isDryRun ? "nothing was changed" : "the change is stored");
        shell.print(outcome(result, action, stored));
        if (result.get("deletes") instanceof JsonObject deletes) {
            deletions(deletes).forEach(shell::print);
        }
        cancelled(result)
                .forEach(offset ->
                        shell.print((isDryRun ? "It would cancel" : "Cancelled") + " the waiting change " + offset));
    }

    private String outcome(JsonObject result, String action, String rule) {
        return switch (result.getString("state")) {
            case "unchanged" -> "The log already has the rule " + rule;
            case "applied" ->
                isDryRun
                        ? "Would " + action + " " + rule + " at once; nothing was changed"
                        : ("add".equals(action) ? "Added " : "Removed ") + rule;
            default ->
                result.containsKey("offset")
                        ? "Change " + result.get("offset") + " will " + action + " " + rule + " "
                                + ShownRules.when(result) + ". To stop it, run: rules cancel " + result.get("offset")
                        : "Would " + action + " " + rule + " " + ShownRules.when(result) + "; nothing was changed";
        };
    }

    private static List<String> deletions(JsonObject deletes) {
        long expired = deletes.getJsonNumber("expired").longValue();
        long trimmed = deletes.getJsonNumber("trimmed").longValue();
        boolean isComplete = deletes.getBoolean("complete");
        if (expired == 0 && trimmed == 0) {
            return isComplete
                    ? List.of()
                    : List.of("The primary could not count what the change makes due for deletion");
        }
        return List.of("When this and all waiting changes apply, " + (isComplete ? "" : "at least ")
                + (expired == 0 ? "" : Words.count(expired, "message is", "messages are") + " due to expire")
                + (expired == 0 || trimmed == 0 ? "" : ", and ")
                + (trimmed == 0 ? "" : Words.count(trimmed, "entry is", "entries are") + " due to be trimmed"));
    }

    public static List<Long> cancelled(JsonObject result) {
        return result.getJsonArray("cancelled").getValuesAs(JsonNumber::longValue);
    }
}
