package io.replicatedlog.cli;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerStatus;
import io.replicatedlog.client.consumer.Consumers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "consumers",
        description = "List the consumers, with the age of their oldest unread entries; or rewind one.",
        subcommands = RewindConsumer.class)
final class ListConsumers implements Callable<Integer> {

    private static final String NONE = "-";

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
            List<ConsumerStatus> consumers = new Consumers(log).list();
            if (isJson) {
                consumers.forEach(consumer -> out.write(json(consumer)));
            } else {
                Table table = new Table("CONSUMER", "STREAMS", "OWNER", "POSITION", "GENERATION", "UNREAD", "PROBLEM");
                consumers.forEach(consumer -> add(consumer, table));
                table.writeTo(out);
            }
            return 0;
        }
    }

    private static void add(ConsumerStatus consumer, Table table) {
        if (consumer.position() < 0) {
            table.add(consumer.name(), NONE, NONE, NONE, NONE, NONE, problem(consumer));
            return;
        }
        table.add(
                consumer.name(),
                consumer.streams(),
                consumer.owner().isEmpty() ? NONE : Lines.printable(consumer.owner()),
                consumer.position(),
                consumer.generation(),
                consumer.oldestUnread().map(ListConsumers::age).orElse(NONE),
                problem(consumer));
    }

    private static String problem(ConsumerStatus consumer) {
        if (consumer.position() < 0) {
            return "invalid position";
        }
        return consumer.mayHaveLost() ? "may have lost trimmed entries" : "";
    }

    private static String age(Instant time) {
        Duration age = Duration.between(time, Instant.now());
        if (age.toMinutes() < 2) {
            return Math.max(0, age.toSeconds()) + "s";
        }
        return age.toHours() < 2 ? age.toMinutes() + "m" : age.toHours() + "h";
    }

    private static String json(ConsumerStatus consumer) {
        return JsonLine.of(json -> {
            json.write("name", consumer.name());
            if (consumer.position() >= 0) {
                json.write("streams", consumer.streams())
                        .write("position", consumer.position())
                        .write("generation", consumer.generation());
            }
            if (!consumer.owner().isEmpty()) {
                json.write("owner", consumer.owner());
            }
            consumer.oldestUnread().ifPresent(time -> json.write("oldestUnread", time.toEpochMilli()));
            if (!problem(consumer).isEmpty()) {
                json.write("problem", problem(consumer));
            }
        });
    }
}
