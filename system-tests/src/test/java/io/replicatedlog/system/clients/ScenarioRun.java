package io.replicatedlog.system.clients;

import static io.replicatedlog.system.clients.JavaDriver.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Pause;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** Runs one scenario in the form of {@code clients/scenarios.txt}, on a log that it empties first. */
final class ScenarioRun {

    private static final String SEVERAL_LOGS = "refused several-logs";

    private final LibertyCluster cluster;
    private final UnaryOperator<String> driver;
    private final ScenarioLogs logs;
    private FaultyProxy proxy;

    /** The client's URLs beside that of the proxy. */
    private List<String> otherUrls = List.of();

    private String formerLogId;
    private CompletableFuture<Void> beside = CompletableFuture.completedFuture(null);

    /** @param driver makes the call of a line with a client, and returns the result */
    ScenarioRun(LibertyCluster cluster, UnaryOperator<String> driver) {
        this.cluster = cluster;
        this.driver = driver;
        logs = new ScenarioLogs(cluster);
    }

    /** The steps of each scenario in a file, with its title. */
    static Stream<Named<List<String>>> read(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("\n== "))
                .skip(1)
                .map(text -> text.strip().lines().toList())
                .map(lines -> Named.of(lines.get(0), lines.subList(1, lines.size())));
    }

    void run(List<String> steps) throws IOException {
        replaceTheLog();
        try (logs;
                LogClient log = LogClient.of(cluster.primary().url());
                FaultyProxy opened = new FaultyProxy(logs.url("1"), fault -> meddle(log, fault))) {
            proxy = opened;
            for (String step : steps) {
                run(step, log);
            }
            beside.join();
        }
    }

    /** A fault that stays with the cluster includes an append by another writer. */
    private void meddle(LogClient log, String fault) {
        if (fault.startsWith("to-")) {
            proxy.leadTo(logs.url(fault.substring("to-".length())));
            return;
        }
        if ("replace".equals(fault)) {
            replaceTheLog();
        }
        join(log.stream("a").append("other"));
    }

    private void run(String step, LogClient log) throws IOException {
        List<String> words = expanded(step);
        List<String> rest = words.subList(Math.min(2, words.size()), words.size());
        switch (words.get(0)) {
            case "given" -> {
                join(log.appendAll(new AtomicAppend().addAll(words.get(1), rest)));
                awaitCommitAtSecondary();
            }
            case "steadily" ->
                rest.forEach(message -> {
                    join(log.stream(words.get(1)).append(message));
                    Pause.ofMs(500);
                });
            case "positions" ->
                assertThat(join(log.stream("consumer:" + words.get(1)).readAll())
                                .entries())
                        .hasSizeBetween(Integer.parseInt(rest.get(0)), Integer.parseInt(rest.get(1)));
            case "leases" ->
                assertThat(join(log.stream("consumer:" + words.get(1)).readAll()).entries().stream()
                                .map(entry -> entry.data()
                                        .orElseThrow()
                                        .asJsonObject()
                                        .get("leaseMs"))
                                .filter(Objects::nonNull)
                                .map(Object::toString)
                                .distinct())
                        .isEqualTo(rest);
            case "proxy" ->
                proxy.plan(words.get(1), words.get(2), words.size() > 3 ? Integer.parseInt(words.get(3)) : 1);
            case "paused" -> assertThat(proxy.pauses().totalMs()).isGreaterThanOrEqualTo(Long.parseLong(words.get(1)));
            case "pauses-grew" ->
                assertThat(proxy.pauses().growthMs()).as(step).isGreaterThanOrEqualTo(Long.parseLong(words.get(1)));
            case "since" ->
                assertThat(proxy.sinces())
                        .isNotEmpty()
                        .allSatisfy(since ->
                                assertThat(since).isBetween(Long.valueOf(words.get(1)), Long.valueOf(words.get(2))));
            case "linearizable" ->
                assertThat(proxy.reads()).isNotEmpty().allMatch(query -> query.contains("level=linearizable"));
            case "restore" -> logs.restore(words.get(1), rest);
            case "in" -> {
                try (LogClient other = LogClient.of(logs.url(words.get(1)))) {
                    run(String.join(" ", rest), other);
                }
            }
            case "use" -> {
                otherUrls = rest.stream().map(logs::url).toList();
                proxy.leadTo(logs.url(words.get(1)));
                proxy.restart();
            }
            case "admin" -> administer(log, words);
            case "log" ->
                assertThat(join(log.stream(words.get(1)).readAll()).entries())
                        .map(FeedEvent.Entry::message)
                        .isEqualTo(rest);
            case "when-active", "when-waiting", "when-idle" -> runBeside(words, log);
            case "failing" -> checkFailing(log, words.get(1), rest);
            case "failed" ->
                assertThat(entriesOf(log, words.get(1), "failedEntries"))
                        .map(entry -> messageOf(log, entry))
                        .isEqualTo(rest);
            default -> check(step);
        }
    }

    private void runBeside(List<String> words, LogClient log) {
        Predicate<JsonObject> isDue = switch (words.get(0)) {
            case "when-active" -> consumer -> consumer.containsKey("owner");
            case "when-waiting" -> consumer -> consumer.containsKey("waiting");
            default ->
                consumer -> consumer.containsKey("owner")
                        && consumer.getInt("position")
                                > join(log.stream("a").readAll())
                                        .entries()
                                        .getLast()
                                        .offset();
        };
        beside = CompletableFuture.runAsync(
                () -> {
                    await().atMost(Duration.ofSeconds(30))
                            .pollInterval(Duration.ofMillis(10))
                            .until(() -> new Consumers(log)
                                    .describe(words.get(1), 0)
                                    .filter(isDue)
                                    .isPresent());
                    for (String step :
                            String.join(" ", words.subList(2, words.size())).split(", ")) {
                        assertThatNoException().isThrownBy(() -> run(step, log));
                    }
                },
                task -> new Thread(task).start());
    }

    private static void checkFailing(LogClient log, String consumer, List<String> expected) {
        List<JsonObject> failing = entriesOf(log, consumer, "failing");
        assertThat(failing)
                .map(entry -> messageOf(log, entry))
                .isEqualTo(expected.stream().limit(1).toList());
        assertThat(failing).allSatisfy(entry -> {
            assertThat(entry.getInt("attempts")).isOne();
            assertThat(entry.getString("error")).endsWith(String.join(" ", expected.subList(1, expected.size())));
        });
    }

    private static List<JsonObject> entriesOf(LogClient log, String consumer, String member) {
        return new Consumers(log)
                .describe(consumer, 100)
                .orElseThrow()
                .getJsonArray(member)
                .getValuesAs(JsonObject.class);
    }

    private static String messageOf(LogClient log, JsonObject entry) {
        return join(log.feed().read(new Bookmark("", entry.getInt("offset")), 1, Level.LINEARIZABLE))
                .entries()
                .get(0)
                .message();
    }

    /** The offsets of the entries in the stream a that have these messages. */
    private static List<Long> offsetsOf(LogClient log, List<String> messages) {
        return join(log.stream("a").readAll()).entries().stream()
                .filter(entry -> messages.contains(entry.message()))
                .map(FeedEvent.Entry::offset)
                .toList();
    }

    private void check(String step) throws IOException {
        String[] sides = step.split(" => ");
        List<String> urls =
                Stream.concat(Stream.of(proxy.url()), otherUrls.stream()).toList();
        String line = String.join(",", urls) + " " + sides[0].replace("log=old", "log=" + formerLogId);

        String result = logs.named(String.valueOf(driver.apply(line)));

        String expected = String.join(" ", expanded(sides[1]));
        if (expected.startsWith(SEVERAL_LOGS)) {
            assertThat(result).as(step).startsWith(SEVERAL_LOGS).contains(urls).contains(expected.split(" "));
        } else {
            assertThat(result).as(step).isEqualTo(expected);
        }
        int unusedFaults = proxy.finishCall();
        assertThat(unusedFaults == 0 || "unknown".equals(result))
                .as("each fault has happened")
                .isTrue();
    }

    private void administer(LogClient log, List<String> words) {
        switch (words.get(1)) {
            case "trim" -> {
                long start = Long.parseLong(words.get(2));
                cluster.primary().client().post("/api/v1/trim", "{\"force\":true,\"before\":" + start + "}");
                await().until(() -> cluster.secondary(1)
                                .client()
                                .get("/api/v1/cluster")
                                .json()
                                .getInt("start")
                        == start);
            }
            case "erase" -> join(log.erase(words.get(2), ""));
            case "rewind" -> new Consumers(log).rewind(words.get(2), 0);
            case "set-aside" ->
                new Consumers(log)
                        .setAside(
                                words.get(2),
                                offsetsOf(log, words.subList(3, words.size())).get(0));
            case "dismiss" -> new Consumers(log).dismiss(words.get(2), offsetsOf(log, words.subList(3, words.size())));
            case "retry" -> {
                if (words.size() == 3) {
                    new Consumers(log).retry(words.get(2));
                } else {
                    new Consumers(log).retry(words.get(2), offsetsOf(log, words.subList(3, words.size())));
                }
            }
            default -> {
                formerLogId =
                        join(log.feed().readEnd(Level.LINEARIZABLE)).next().logId();
                replaceTheLog();
            }
        }
    }

    private void replaceTheLog() {
        assertThat(cluster.primary().client().post("/api/test/clean", "").status())
                .isEqualTo(200);
        cluster.awaitAllCaughtUp();
    }

    private static List<String> expanded(String text) {
        return Stream.of(text.split(" "))
                .flatMap(word -> word.matches("[0-9]+\\.\\.[0-9]+") ? numbers(word.split("\\.\\.")) : Stream.of(word))
                .toList();
    }

    private static Stream<String> numbers(String... ends) {
        int first = Integer.parseInt(ends[0]);
        int distance = Integer.parseInt(ends[1]) - first;
        return IntStream.rangeClosed(0, Math.abs(distance))
                .mapToObj(i -> Integer.toString(first + i * Integer.signum(distance)));
    }

    /** A secondary learns of a commit after the writer does, and its lists and default reads end there. */
    private void awaitCommitAtSecondary() {
        int committed = cluster.primary().client().cluster().getInt("committed");
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> cluster.secondary(1).client().cluster().getInt("committed") >= committed);
    }
}
