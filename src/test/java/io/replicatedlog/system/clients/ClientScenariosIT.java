package io.replicatedlog.system.clients;

import static io.replicatedlog.system.clients.JavaDriver.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.Gate;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code clients/scenarios.txt} with each client. {@code .ci/clients} prepares those of Python and Node. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientScenariosIT {

    private static final String PYTHON = "env PYTHONPATH=clients/python/src PYTHONUTF8=1 " + Program.python() + " -B ";
    private static final Map<String, String> COMMANDS = Map.of(
            "python", PYTHON + "clients/python/tests/driver.py",
            "asyncio", PYTHON + "clients/python/tests/driver.py async",
            "node", "node clients/node/test/driver.js");

    private static final Map<String, Process> DRIVERS = new HashMap<>();
    private static LibertyCluster cluster;

    private String formerLogId;

    @BeforeAll
    static void connect(LibertyCluster shared) {
        cluster = shared;
    }

    @AfterAll
    static void endDrivers() {
        DRIVERS.values().forEach(Process::destroyForcibly);
        DRIVERS.clear();
    }

    static Stream<Arguments> quick() throws IOException {
        return scenarios(false);
    }

    static Stream<Arguments> slow() throws IOException {
        return scenarios(true);
    }

    private static Stream<Arguments> scenarios(boolean isSlow) throws IOException {
        return Stream.of(Files.readString(Path.of("clients/scenarios.txt")).split("\n== "))
                .skip(1)
                .map(text -> text.strip().lines().toList())
                .filter(lines -> lines.get(0).endsWith("(slow)") == isSlow)
                .flatMap(lines -> Stream.of("java", "python", "asyncio", "node")
                        .map(client -> Arguments.of(client, Named.of(lines.get(0), lines.subList(1, lines.size())))));
    }

    @Gate
    @ParameterizedTest
    @MethodSource("quick")
    void shouldEndWithTheSameLog(String client, List<String> steps) throws IOException {
        assumeTrue(isInstalled(client), "needs .ci/clients");
        replaceTheLog();
        try (LogClient log = LogClient.of(cluster.primary().url());
                FaultyProxy proxy = new FaultyProxy(
                        cluster.secondary(1).url(), () -> join(log.stream("a").append("other")))) {
            for (String step : steps) {
                List<String> words = expanded(step);
                switch (words.get(0)) {
                    case "given" ->
                        join(log.appendAll(new AtomicAppend().addAll(words.get(1), words.subList(2, words.size()))));
                    case "proxy" ->
                        proxy.plan(words.get(1), words.get(2), words.size() > 3 ? Integer.parseInt(words.get(3)) : 1);
                    case "admin" -> administer(log, words);
                    case "log" ->
                        assertThat(join(log.stream(words.get(1)).readAll()).entries())
                                .map(FeedEvent.Entry::message)
                                .isEqualTo(words.subList(2, words.size()));
                    default -> check(client, step, proxy);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("slow")
    void shouldEndWithTheSameLogAfterTimeOuts(String client, List<String> steps) throws IOException {
        shouldEndWithTheSameLog(client, steps);
    }

    private static boolean isInstalled(String client) {
        return DRIVERS.containsKey(client)
                || "java".equals(client)
                || ("node".equals(client)
                        ? Files.exists(Path.of("clients/node/dist/index.js"))
                        : Command.succeeds(Program.python(), "-c", "import httpx"));
    }

    private void check(String client, String step, FaultyProxy proxy) throws IOException {
        String[] sides = step.split(" => ");
        String line = proxy.url() + " " + sides[0].replace("log=old", "log=" + formerLogId);

        String result = "java".equals(client) ? JavaDriver.call(line) : call(client, line);

        assertThat(result).as(step).isEqualTo(String.join(" ", expanded(sides[1])));
        int unusedFaults = proxy.finishCall();
        assertThat(unusedFaults == 0 || "unknown".equals(result))
                .as("each fault has happened")
                .isTrue();
    }

    private static String call(String client, String line) throws IOException {
        Process driver = DRIVERS.computeIfAbsent(client, ClientScenariosIT::start);
        driver.outputWriter(UTF_8).append(line).append('\n').flush();
        return driver.inputReader(UTF_8).readLine();
    }

    private static Process start(String client) {
        try {
            return new ProcessBuilder(COMMANDS.get(client).split(" "))
                    .redirectError(Path.of("target", client + "-driver.log").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void administer(LogClient log, List<String> words) {
        switch (words.get(1)) {
            case "trim" -> {
                long start = Long.parseLong(words.get(2));
                cluster.primary().client().post("/api/v1/trim", "{\"before\":" + start + "}");
                await().until(() -> cluster.secondary(1)
                                .client()
                                .get("/api/v1/cluster")
                                .json()
                                .getInt("start")
                        == start);
            }
            case "erase" -> join(log.erase(words.get(2), ""));
            case "rewind" -> new Consumers(log).rewind(words.get(2), 0);
            case "retry" -> new Consumers(log).retry(words.get(2));
            default -> {
                formerLogId =
                        join(log.feed().readEnd(Level.LINEARIZABLE)).next().logId();
                replaceTheLog();
            }
        }
    }

    private static void replaceTheLog() {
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
}
