package io.replicatedlog.cli;

import io.replicatedlog.cli.consume.ConsumerWords;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "show", description = "Show one consumer, with the errors of its failing and its failed entries.")
final class ShowConsumer extends ConsumerCommand {

    private static final String OFFSET = "offset";

    @Option(names = "--from", paramLabel = "RECORD", description = "Continue a long list of failed entries here.")
    long from;

    @Option(names = "--json", description = "Print the HTTP API's JSON response.")
    boolean isJson;

    ShowConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        requireOffset(from);
        JsonObject consumer = log.consumerRoutes()
                .get(Consumers.path(name, "?from=" + from))
                .toCompletableFuture()
                .join();
        try (Lines out = shell.lines()) {
            if (isJson) {
                out.write(consumer.toString());
                return;
            }
            summary(consumer).writeTo(out);
            List<JsonObject> failing = entries(consumer, "failing");
            list(failing, "FAILING", out);
            if (!failing.isEmpty()) {
                out.write("To continue without such an entry: consumers set-aside " + name + " "
                        + failing.get(0).get(OFFSET));
            }
            list(entries(consumer, "failedEntries"), "FAILED", out);
            if (consumer.containsKey("next")) {
                out.write("For further failed entries: consumers show " + name + " --from " + consumer.get("next"));
            }
        }
    }

    private Table summary(JsonObject consumer) {
        Table table = new Table("Consumer", name);
        if (consumer.containsKey("streams")) {
            table.add("Streams", consumer.getString("streams"));
            table.add("Position", consumer.get("position") + ", in generation " + consumer.get("generation"));
            table.add("Owner", consumer.getString("owner", "none"));
            table.add("Unread", unread(consumer.getJsonObject("unread")));
        }
        List<String> problems = ConsumerWords.problems(consumer);
        (problems.isEmpty() ? List.of("none") : problems).forEach(problem -> table.add("Problem", problem));
        return table;
    }

    private static String unread(JsonObject unread) {
        if (unread == null) {
            return "unknown: the token may not read these streams";
        }
        JsonObject oldest = unread.getJsonObject("oldest");
        if (oldest == null) {
            return unread.getBoolean("complete") ? "none" : "unknown: the search continues when you ask again";
        }
        return ConsumerWords.count(unread, "entry", "entries") + "; the oldest is " + oldest.get(OFFSET) + " of "
                + oldest.getString("stream") + ", " + ConsumerWords.age(oldest) + " old";
    }

    private static List<JsonObject> entries(JsonObject consumer, String member) {
        return consumer.getOrDefault(member, JsonValue.EMPTY_JSON_ARRAY)
                .asJsonArray()
                .getValuesAs(JsonObject.class);
    }

    private static void list(List<JsonObject> entries, String heading, Lines out) {
        if (entries.isEmpty()) {
            return;
        }
        Table table = new Table(heading, "STREAM", "ATTEMPTS", "ERROR");
        entries.forEach(entry -> table.add(
                entry.containsKey(OFFSET) ? entry.get(OFFSET) : "-",
                entry.getString("stream", "-"),
                entry.get("attempts"),
                (entry.getBoolean("retrying", false) ? "(retrying) " : "")
                        + Lines.printable(entry.getString("error", "unknown here; see the output of the instance"))));
        out.write("");
        table.writeTo(out);
    }
}
