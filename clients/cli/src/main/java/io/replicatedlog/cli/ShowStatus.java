package io.replicatedlog.cli;

import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "status", description = "Show the nodes. Fails unless the log accepts appends.")
final class ShowStatus implements Callable<Integer> {

    private static final String CONFIRMED_READ = "/api/v1/entries?from=end&limit=1&level=linearizable";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Option(names = "--json", description = "Write the answer of the primary to GET /api/v1/cluster.")
    boolean isJson;

    ShowStatus(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        AdminCalls calls = new AdminCalls(shell, connection);
        AdminCalls.Answer best = best(calls);
        JsonObject state = best.body();
        try (Lines out = new Lines(shell.out(), true)) {
            if (isJson) {
                out.write(state.toString());
            } else {
                table(state).writeTo(out);
                out.write("Log " + text(state, "logId") + ", epoch " + text(state, "epoch") + ": start "
                        + text(state, "start") + ", committed " + text(state, "committed"));
            }
        } catch (Lines.ReaderGone e) {
            // The exit status still depends on the log.
        }
        obstacle(calls, best).ifPresent(cause -> {
            throw new CommandFailure("The log accepts no appends: " + cause);
        });
        return 0;
    }

    /** The state of the primary; of another node if that one cannot tell it. */
    private AdminCalls.Answer best(AdminCalls calls) {
        List<AdminCalls.Answer> answers = calls.states(ShowStatus::acceptsAppends);
        AdminCalls.Answer newest = answers.stream()
                .filter(answer -> answer.isSuccess() && answer.body().containsKey("role"))
                .max(Comparator.comparing(
                                (AdminCalls.Answer answer) -> answer.body().getInt("epoch", 0))
                        .thenComparing(ShowStatus::isPrimary))
                .orElseThrow(() -> new CommandFailure(AdminCalls.cause(answers)));
        if (isPrimary(newest)) {
            return newest;
        }
        AdminCalls.Answer forwarded =
                calls.get(newest.node(), AdminCalls.CLUSTER + "/primary").join();
        return isPrimary(forwarded) ? forwarded : newest;
    }

    private static Optional<String> obstacle(AdminCalls calls, AdminCalls.Answer best) {
        if (acceptsAppends(best)) {
            return Optional.empty();
        }
        if (isPrimary(best) && isFull(best.body())) {
            return Optional.of("the disk of the primary is full");
        }
        if (isPrimary(best) || best.body().containsKey("readOnlyReason")) {
            return Optional.of(text(best.body(), "readOnlyReason"));
        }
        // The node may be of an earlier release. Such a read succeeds only with a primary that a majority follows.
        return Optional.of(calls.get(best.node(), CONFIRMED_READ).join())
                .filter(read -> !read.isSuccess())
                .map(AdminCalls.Answer::cause);
    }

    private static boolean isPrimary(AdminCalls.Answer answer) {
        return answer.body().getString("role", "").equals("PRIMARY");
    }

    private static boolean acceptsAppends(AdminCalls.Answer answer) {
        return isPrimary(answer) && answer.body().getString("mode", "").equals("READ_WRITE") && !isFull(answer.body());
    }

    private static boolean isFull(JsonObject state) {
        return state.get("storage") instanceof JsonObject storage && storage.getBoolean("full", false);
    }

    private static Table table(JsonObject state) {
        Table table = new Table("NODE", "ROLE", "HEALTH", "END", "LAG", "PROBLEM");
        String self = text(state, "url");
        String failure = state.get("storage") instanceof JsonObject storage ? storage.getString("failure", "") : "";
        table.add(
                self,
                word(state, "role"),
                failure.isEmpty() ? "healthy" : "failed",
                text(state, "end"),
                text(state, "lag"),
                failure);
        if (state.getString("role").equals("PRIMARY")) {
            for (JsonObject node : state.getJsonArray("secondaries").getValuesAs(JsonObject.class)) {
                table.add(
                        text(node, "url"),
                        text(node, "state").equals("learner") ? "learner" : "secondary",
                        word(node, "health"),
                        text(node, "acknowledged"),
                        text(node, "lag"),
                        node.getString("lastError", ""));
            }
        } else {
            state.getJsonArray("members").getValuesAs(JsonString::getString).stream()
                    .filter(url -> !url.equals(self))
                    .forEach(
                            url -> table.add(url, url.equals(text(state, "primary")) ? "primary" : "-", "-", "-", "-"));
        }
        return table;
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
