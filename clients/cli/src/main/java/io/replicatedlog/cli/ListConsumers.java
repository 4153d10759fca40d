package io.replicatedlog.cli;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerReport;
import io.replicatedlog.client.consumer.ConsumerStatus;
import io.replicatedlog.client.consumer.Consumers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "consumers",
        description = "List the consumers, with their unread, failed and lost entries; or change one.",
        subcommands = {RewindConsumer.class, RetryConsumer.class, DismissConsumer.class, DeleteConsumer.class})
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
            Consumers all = new Consumers(log);
            List<ConsumerReport> consumers = all.reports();
            if (isJson) {
                consumers.forEach(consumer -> out.write(json(consumer, outage(consumer, all))));
            } else {
                Table table =
                        new Table("CONSUMER", "STREAMS", "OWNER", "POSITION", "GENERATION", "UNREAD-AGE", "PROBLEM");
                consumers.forEach(consumer -> add(consumer, outage(consumer, all), table));
                table.writeTo(out);
            }
            return 0;
        }
    }

    private static Optional<String> outage(ConsumerReport report, Consumers all) {
        return report.status().owner().isEmpty()
                ? Optional.empty()
                : all.outage(report.status().name());
    }

    private static void add(ConsumerReport report, Optional<String> outage, Table table) {
        ConsumerStatus consumer = report.status();
        if (consumer.position() < 0) {
            table.add(
                    consumer.name(),
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    problem(consumer) + ": " + Lines.printable(report.invalid().orElse("")));
            return;
        }
        table.add(
                consumer.name(),
                consumer.streams(),
                consumer.owner().isEmpty() ? NONE : Lines.printable(consumer.owner()),
                consumer.position(),
                consumer.generation(),
                consumer.oldestUnread().map(ListConsumers::age).orElse(NONE),
                Stream.of(
                                failures(report),
                                problem(consumer),
                                outage.map(why -> "waits for its handler: " + why)
                                        .orElse(""))
                        .filter(text -> !text.isEmpty())
                        .collect(joining("; ")));
    }

    private static String failures(ConsumerReport report) {
        return report.failed() == 0 ? "" : report.failed() + " failed" + (report.isRetrying() ? ", retrying" : "");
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

    private static String json(ConsumerReport report, Optional<String> outage) {
        ConsumerStatus consumer = report.status();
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
            if (report.failed() > 0) {
                json.write("failed", report.failed()).write("retrying", report.isRetrying());
            }
            if (!problem(consumer).isEmpty()) {
                json.write("problem", problem(consumer));
            }
            outage.ifPresent(why -> json.write("waiting", why));
            report.invalid().ifPresent(why -> json.write("detail", why));
        });
    }
}
