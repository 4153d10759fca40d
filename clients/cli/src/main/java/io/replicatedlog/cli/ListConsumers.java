package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.consume.ConsumerWords;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import jakarta.json.JsonObject;
import jakarta.json.stream.JsonGenerator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "consumers",
        description = "List the consumers, with their unread, failing, failed and lost entries; or show or change one.",
        subcommands = {
            ShowConsumer.class,
            SetEntryAside.class,
            RetryConsumer.class,
            DismissConsumer.class,
            RewindConsumer.class,
            DeleteConsumer.class
        })
final class ListConsumers implements Callable<Integer> {

    private static final String NONE = "-";
    private static final String UNKNOWN = "?";
    private static final String INVALID = "invalid";
    private static final String OLDEST = "oldest";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Option(names = "--json", description = "Write each consumer as a JSON object.")
    boolean isJson;

    ListConsumers(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        try (LogClient log = connection.client().build();
                Lines out = shell.lines()) {
            Consumers all = new Consumers(log);
            List<JsonObject> consumers = all.describe();
            if (isJson) { // a script takes a missing time for "nothing unread", so each search must end
                consumers.forEach(consumer ->
                        all.searched(consumer).map(ListConsumers::json).ifPresent(out::write));
            } else {
                Table table = new Table(
                        "CONSUMER", "STREAMS", "OWNER", "POSITION", "GENERATION", "UNREAD-AGE", "UNREAD", "PROBLEM");
                consumers.forEach(consumer -> add(consumer, table));
                table.writeTo(out);
            }
            return 0;
        }
    }

    private static void add(JsonObject consumer, Table table) {
        String problems = String.join("; ", ConsumerWords.problems(consumer));
        if (consumer.containsKey(INVALID)) {
            table.add(consumer.getString("name"), NONE, NONE, NONE, NONE, NONE, NONE, problems);
            return;
        }
        JsonObject unread = consumer.getJsonObject("unread");
        String without = unread != null && unread.getBoolean("complete") ? NONE : UNKNOWN;
        boolean hasOldest = unread != null && unread.containsKey(OLDEST);
        table.add(
                consumer.getString("name"),
                consumer.getString("streams"),
                consumer.getString("owner", NONE),
                consumer.get("position"),
                consumer.get("generation"),
                hasOldest ? ConsumerWords.age(unread.getJsonObject(OLDEST)) : without,
                hasOldest ? unread.get("count") + (unread.getBoolean("complete") ? "" : "+") : without,
                problems);
    }

    private static String json(JsonObject consumer) {
        return JsonLine.of(json -> {
            copy(consumer, json, "name", "streams", "position", "generation", "owner");
            JsonObject unread = consumer.getJsonObject("unread");
            if (unread != null && unread.containsKey(OLDEST)) {
                json.write("oldestUnread", unread.getJsonObject(OLDEST).get("timestamp"));
            }
            if (consumer.getInt("failed", 0) > 0) {
                copy(consumer, json, "failed", "retrying");
            }
            if (consumer.containsKey(INVALID)) {
                json.write("problem", "invalid position").write("detail", consumer.get(INVALID));
            } else if (consumer.getBoolean("mayHaveLost")) {
                json.write("problem", "may have lost trimmed entries");
            }
            copy(consumer, json, "waiting", "unread", "failing", "problems");
        });
    }

    private static void copy(JsonObject from, JsonGenerator to, String... members) {
        Stream.of(members).filter(from::containsKey).forEach(member -> to.write(member, from.get(member)));
    }
}
