package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.AdminCalls.Answer;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.NodeStates;
import io.replicatedlog.cli.calls.ShownSites;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "site",
        description = "Move the log between its active site and the standby site. URLS takes the place of --url.")
final class ChangeSite {

    private static final String PATH = "/api/v1/site";
    private static final String NODES = "URLS";
    private static final String FORK = "fork";

    private final Shell shell;

    ChangeSite(Shell shell) {
        this.shell = shell;
    }

    @Command(
            name = "switch",
            description = "Make the standby site the active one, and lose nothing. Both sites must run.")
    void switchTo(
            @Mixin Connection connection,
            @Parameters(paramLabel = NODES, description = "One or more nodes of the standby site.") String nodes) {
        JsonObject result = send(connection, nodes, "switch", false, false);
        shell.print(
                isChanged(result)
                        ? site(result) + " is now active with log " + result.getString("logId")
                                + ", and the other one is its standby"
                        : site(result) + " is active with log " + result.getString("logId"));
        warnOfSilence(result, "they follow when they return");
    }

    @Command(
            name = "takeover",
            description =
                    "Continue at the standby site after the active one is lost. Entries that it has not copied are lost.")
    void takeOver(
            @Mixin Connection connection,
            @Parameters(paramLabel = NODES, description = "One or more nodes of the standby site.") String nodes,
            @Option(names = "--force", description = "Also if the active site answers, or no copy has caught up.")
                    boolean isForced,
            @Option(names = "--dry-run", description = "Only show the last entry that would be kept.") boolean isDryRun)
            throws IOException {
        if (isDryRun) {
            JsonObject preview = send(connection, nodes, "takeover", isForced, true);
            boolean isStandby = preview.containsKey(FORK)
                    && preview.getJsonObject(FORK).getString("logId").equals(preview.getString("logId"));
            shell.print((isStandby ? "A takeover would keep " + kept(preview) : "This site is active")
                    + "; nothing was changed");
            return;
        }
        confirm("Take over at " + nodes + "? Entries that only the other site has will be missing.");
        JsonObject result = send(connection, nodes, "takeover", isForced, false);
        shell.print(site(result) + " is " + (isChanged(result) ? "now " : "") + "active with log "
                + result.getString("logId"));
        if (result.containsKey(FORK)) {
            shell.print("It has kept " + kept(result));
        }
        if (isChanged(result)) {
            shell.print("The old site is fenced once this one reaches it. Then run site rejoin there");
        }
        warnOfSilence(result, "they follow when they return");
    }

    private static String kept(JsonObject result) {
        JsonObject fork = result.getJsonObject(FORK);
        long offset = fork.getJsonNumber("offset").longValue();
        return (offset == 0 ? "no entry" : "the entries up to offset " + (offset - 1))
                + (fork.containsKey("lastAt") ? ", appended at " + fork.getString("lastAt") + "," : "")
                + " of log " + fork.getString("logId");
    }

    @Command(name = "fence", description = "Stop the appends at the old site for good, if the new one cannot reach it.")
    void fence(
            @Mixin Connection connection,
            @Parameters(paramLabel = NODES, description = "One or more nodes of the old site.") String nodes)
            throws IOException {
        confirm("Fence " + nodes + "? Only a takeover there makes it accept appends again.");
        JsonObject result = send(connection, nodes, "fence", false, false);
        shell.print(site(result) + " accepts no appends" + (isChanged(result) ? " from now on" : ""));
        warnOfSilence(result, "they have no majority, and are fenced when they return");
    }

    @Command(
            name = "rejoin",
            description = "Make the old site the standby after a takeover. Its nodes save the entries beyond the fork.")
    void rejoin(
            @Mixin Connection connection,
            @Parameters(paramLabel = NODES, description = "One or more nodes of the old site.") String nodes) {
        JsonObject result = send(connection, nodes, "rejoin", false, false);
        shell.print(site(result) + " is " + (isChanged(result) ? "now " : "") + "a standby of log "
                + result.getString("logId"));
        List<String> saved = result.getJsonArray("nodes").getValuesAs(JsonObject.class).stream()
                .flatMap(node -> NodeStates.texts(node, "saved").stream()
                        .map(file -> node.getString("url") + " has saved " + file))
                .sorted()
                .toList();
        saved.forEach(shell::print);
        shell.print(
                saved.isEmpty()
                        ? "No node has entries beyond the fork"
                        : "The log lacks these entries, including any erasures and changes of rules. Show them with read --backup FILE");
        warnOfSilence(result, "repeat the command when they return");
    }

    private void confirm(String question) throws IOException {
        if (!shell.confirms(() -> question)) {
            throw new CommandFailure("Not confirmed; nothing was changed");
        }
    }

    private static String site(JsonObject result) {
        return "The site of " + result.getJsonArray("nodes").getJsonObject(0).getString("url");
    }

    private static boolean isChanged(JsonObject result) {
        return result.getBoolean("changed");
    }

    private void warnOfSilence(JsonObject result, String consequence) {
        List<String> silent = NodeStates.texts(result, "silent");
        if (!silent.isEmpty()) {
            shell.note("Warning: no answer from " + String.join(", ", silent) + "; " + consequence);
        }
    }

    /** The first node that answers decides which site is meant, so all must be of one site. */
    private JsonObject send(Connection connection, String nodes, String action, boolean isForced, boolean isDryRun) {
        if (!connection.urls.isEmpty()) {
            throw connection.misuse("Give the nodes without --url");
        }
        connection.urls.add(nodes);
        AdminCalls calls = new AdminCalls(shell, connection);
        String node = anyNode(calls, connection);
        shell.ending().reached(isDryRun ? "nothing was changed" : AdminCalls.UNKNOWN_OUTCOME);
        String body = JsonLine.of(
                json -> json.write("action", action).write("force", isForced).write("dryRun", isDryRun));
        Answer answer = calls.post(node, PATH, body).join();
        if (!answer.isSuccess()) {
            throw answer.status() == 0 && !isDryRun
                    ? new CommandFailure(answer.cause() + "; the command may take effect, so repeat it")
                    : AdminCalls.failure(List.of(answer));
        }
        shell.ending().reached(isDryRun ? "nothing was changed" : "the command has finished");
        return answer.body();
    }

    private static String anyNode(AdminCalls calls, Connection connection) {
        List<String> urls = connection.urls();
        if (urls.size() == 1) {
            return urls.getFirst();
        }
        List<Answer> states = urls.stream().map(url -> calls.get(url, AdminCalls.CLUSTER)).toList().stream()
                .map(CompletableFuture::join)
                .toList();
        List<Answer> running = states.stream().filter(Answer::isSuccess).toList();
        for (Answer state : running) {
            if (running.stream()
                    .map(one -> one.body().getString("url", ""))
                    .anyMatch(ShownSites.otherNodes(state.body())::contains)) {
                throw new CommandFailure("The URLs lead to both sites; name only the one that the command is for");
            }
        }
        return running.stream()
                .findFirst()
                .orElseThrow(() -> AdminCalls.failure(states))
                .node();
    }
}
