package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.ConsumerHealth;
import io.replicatedlog.cli.calls.NodeStates;
import io.replicatedlog.cli.calls.NodeStorage;
import io.replicatedlog.cli.calls.ShownRules;
import io.replicatedlog.cli.calls.ShownSites;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = "Show the state of the nodes, and any consumers with a problem. Fails if the log accepts"
                + " no appends or commits nothing, a node has diverged, or the URLs lead to several logs. At a standby"
                + " site, fails if that does not follow the log.")
final class ShowStatus implements Callable<Integer> {

    /** What the times of a slow node measure, by its cause. */
    private static final Map<String, String> SYMPTOMS =
            Map.of("disk", "fsyncs take ", "network", "round trips take ", "process", "timers are late by ");

    private static final String FAILING_INDEX =
            "The primary's index of streams or idempotency keys fails, so appends with a key or a"
                    + " condition are rejected, or soon will be. Its log file has the cause";

    private static final String NO_APPENDS = "The log accepts no appends: ";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Option(names = "--json", description = "Print the primary's response to GET /api/v1/cluster.")
    boolean isJson;

    ShowStatus(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        shell.ending().reached("the state of the log is unknown");
        AdminCalls calls = new AdminCalls(shell, connection);
        List<AdminCalls.Answer> answers = calls.states(ShowStatus::acceptsAppends);
        AdminCalls.Answer best = calls.best(answers).orElseThrow(() -> AdminCalls.failure(answers));
        JsonObject state = best.body();
        NodeStates states = NodeStates.around(best, calls, calls.logs().nodes());
        List<String> consumers = isJson || !acceptsAppends(best) ? List.of() : ConsumerHealth.lines(calls, best);
        try (Lines out = shell.lines(true)) {
            if (isJson) {
                out.write(state.toString());
            } else {
                (ShownSites.isPassive(state) ? ShownSites.table(state) : table(state, states)).writeTo(out);
                out.write("Log " + text(state, "logId") + ", epoch " + text(state, "epoch") + ": start "
                        + text(state, "start") + ", committed " + text(state, "committed"));
                lastFork(state).ifPresent(out::write);
                if (!ShownSites.isPassive(state)) {
                    ShownSites.lines(state).forEach(out::write);
                }
                ShownRules.lines(state).forEach(out::write);
                erasures(states).forEach(out::write);
                consumers.forEach(out::write);
            }
        } catch (Lines.ReaderGone e) {
            // The exit status still depends on the log.
        }
        if (!states.diverged().isEmpty()) {
            throw new CommandFailure(
                    "The log has lost committed entries, as after a revert of disks. Their last copy may be on "
                            + String.join(", ", states.diverged())
                            + ". Delete nothing there, and follow \"A diverged node\" in docs/operate/troubleshooting.md");
        }
        calls.logs()
                .ancestorThatRuns()
                .or(() -> ShownSites.obstacle(state))
                .or(() -> ShownSites.isPassive(state) ? Optional.empty() : obstacle(calls, best))
                .ifPresent(cause -> {
                    throw new CommandFailure(cause);
                });
        return 0;
    }

    private static Optional<String> lastFork(JsonObject state) {
        return state.getOrDefault("forks", JsonValue.EMPTY_JSON_ARRAY).asJsonArray().stream()
                .map(JsonValue::asJsonObject)
                .reduce((_, later) -> later)
                .map(fork -> "Forked from log " + text(fork, "logId") + " at offset " + text(fork, "offset"));
    }

    /** A line for each node with pending erasures, and for each one with kept files. */
    private static List<String> erasures(NodeStates states) {
        List<String> lines = new ArrayList<>();
        for (NodeStorage storage : states.storages().values()) {
            if (storage.pendingErasures() > 0) {
                lines.add(storage.url() + " has "
                        + Words.count(storage.pendingErasures(), "pending erasure", "pending erasures")
                        + ", from offset " + storage.erasedBefore() + " on");
            }
            storage.removedEntriesLine().ifPresent(lines::add);
        }
        return lines;
    }

    private static Optional<String> obstacle(AdminCalls calls, AdminCalls.Answer best) {
        if (acceptsAppends(best)) {
            return Optional.ofNullable(best.body().get("stalledSeconds"))
                    .map(seconds -> "The log commits nothing: entries have waited for " + seconds
                            + " s without progress. Check the"
                            + " problems of the secondaries, and the network between the nodes, also its MTU")
                    .or(() -> Optional.of(FAILING_INDEX).filter(_ -> best.body().getBoolean("indexFails", false)));
        }
        if (best.isOfPrimary() && isFull(best.body())) {
            return Optional.of(NO_APPENDS + "the disk of the primary is full");
        }
        if (best.isOfPrimary() || best.body().containsKey("readOnlyReason")) {
            return Optional.of(NO_APPENDS + text(best.body(), "readOnlyReason"));
        }
        AdminCalls.Answer primary =
                calls.get(best.node(), AdminCalls.CLUSTER + "/primary").join();
        if (primary.isSuccess()) {
            return primary.isOfPrimary()
                    ? obstacle(calls, primary)
                    : Optional.of(NO_APPENDS + "the primary is changing");
        }
        return Optional.of(NO_APPENDS + primary.cause());
    }

    private static boolean acceptsAppends(AdminCalls.Answer answer) {
        return answer.isOfPrimary()
                && answer.body().getString("mode", "").equals("READ_WRITE")
                && !isFull(answer.body());
    }

    private static boolean isFull(JsonObject state) {
        return state.get("storage") instanceof JsonObject storage && storage.getBoolean("full", false);
    }

    private static Table table(JsonObject state, NodeStates states) {
        Table table = new Table("NODE", "ROLE", "HEALTH", "END", "LAG", "VERSION", "PROBLEM");
        String self = text(state, "url");
        String failure = state.get("storage") instanceof JsonObject storage ? storage.getString("failure", "") : "";
        table.add(
                self,
                word(state, "role"),
                health(self, failure.isEmpty() ? "healthy" : "failed", states),
                text(state, "end"),
                text(state, "lag"),
                states.version(self).orElse("-"),
                problem(failure, slowness(state, self), List.of(), states.missingGuards(self)));
        if (state.getString("role").equals("PRIMARY")) {
            for (JsonObject node : state.getJsonArray("secondaries").getValuesAs(JsonObject.class)) {
                // The primary counts from 0 for a node that has not answered it yet.
                boolean isUnknown = text(node, "acknowledged").equals("0")
                                && !text(node, "lag").equals("0")
                        || states.diverged().contains(text(node, "url"));
                table.add(
                        text(node, "url"),
                        text(node, "state").equals("learner") ? "learner" : "secondary",
                        health(text(node, "url"), word(node, "health"), states),
                        isUnknown ? "-" : text(node, "acknowledged"),
                        isUnknown ? "-" : text(node, "lag"),
                        states.version(text(node, "url")).orElse("-"),
                        problem(
                                node.getString("lastError", ""),
                                slowness(state, text(node, "url")),
                                NodeStates.texts(node, "otherRules"),
                                states.missingGuards(text(node, "url"))));
            }
        } else {
            state.getJsonArray("members").getValuesAs(JsonString::getString).stream()
                    .filter(url -> !url.equals(self))
                    .forEach(url -> table.add(
                            url,
                            url.equals(text(state, "primary")) ? "primary" : "-",
                            "-",
                            states.end(url).orElse("-"),
                            "-",
                            states.version(url).orElse("-"),
                            problem(states.silence(url), "", List.of(), states.missingGuards(url))));
        }
        return table;
    }

    private static String health(String url, String otherwise, NodeStates states) {
        return states.diverged().contains(url) ? "diverged" : otherwise;
    }

    /** Empty text unless the primary names the node as slow. */
    private static String slowness(JsonObject state, String url) {
        JsonArray nodes = state.get("slowNodes") instanceof JsonArray array ? array : JsonValue.EMPTY_JSON_ARRAY;
        return nodes.getValuesAs(JsonObject.class).stream()
                .filter(node -> text(node, "url").equals(url))
                .map(node -> "slow " + text(node, "cause") + ": " + SYMPTOMS.getOrDefault(text(node, "cause"), "")
                        + text(node, "ms") + " ms, against " + text(node, "usualMs") + " ms on other nodes")
                .collect(Collectors.joining("; "));
    }

    private static String problem(
            String failure, String slowness, List<String> otherRules, List<String> missingGuards) {
        List<String> missing = missingGuards.stream()
                .filter(guard -> !otherRules.contains(guard))
                .toList();
        return Stream.of(
                        failure,
                        slowness,
                        otherRules.isEmpty() ? "" : "other rules: " + String.join(", ", otherRules),
                        missing.isEmpty() ? "" : "lacks guards of other nodes: " + String.join(", ", missing))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String word(JsonObject object, String name) {
        return text(object, name).toLowerCase(Locale.ROOT);
    }

    private static String text(JsonObject object, String name) {
        JsonValue value = object.getOrDefault(name, JsonValue.NULL);
        return value instanceof JsonString string
                ? string.getString()
                : value.equals(JsonValue.NULL) ? "-" : value.toString();
    }
}
