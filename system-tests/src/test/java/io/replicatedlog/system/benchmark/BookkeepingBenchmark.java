package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleasedPackages;
import io.replicatedlog.system.fixture.SecuredCluster;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what ten consumers in three languages and a mirror store beside their events, and the delay to each handler. Three nodes have
 * TLS and tokens. The consumers of the last release run beside them under other names, and as their standbys.
 */
class BookkeepingBenchmark {

    private static final int CONSUMERS = 10;
    private static final int EVENT_BYTES = 300;
    private static final String PYTHON = "system-tests/programs/benchmarks/delays.py";
    private static final Path NODE = Path.of("system-tests/programs/benchmarks/delays.mjs");
    private static final List<String> LANGUAGES = List.of("java", "python", "node");

    private final Map<String, Program> consumers = new LinkedHashMap<>();

    @TempDir
    private Path folder;

    @Test
    void shouldMeasurePositionsAndDelays() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("clients/node/dist")), "needs .ci/clients build");
        ReleasedPackages old = ReleasedPackages.unpack(folder.resolve("old"));
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("node_modules")).resolve("replicated-log"),
                Path.of("clients/node").toAbsolutePath());
        try (Postgres postgres = new Postgres();
                SecuredCluster cluster = new SecuredCluster("bookkeeping", LibertyCluster.NO_OPTIONS)) {
            cluster.start();
            SecuredCluster.Member primary = cluster.awaitPrimary();
            try (DatabaseCommands commands = new DatabaseCommands(cluster, DatabaseCommands.secondaryOf(cluster))) {
                UnaryOperator<Program> start =
                        program -> commands.start(cluster.connect(program, "log-reader", "log-writer"));
                commands.start(commands.mirror(postgres.newDatabase().url(), "--create"));
                for (String language : LANGUAGES) {
                    consumers.put("new " + language, start.apply(present(language)));
                    consumers.put("old " + language, start.apply(released(old, language, "old")));
                }
                soon().until(() -> listed(primary.admin()).size() == 2 * CONSUMERS + 1);
                for (String language : LANGUAGES) {
                    start.apply(released(old, language, "new"));
                }
                List<String> owners = owners(primary.admin());

                measure(primary, 100, 30); // warms up
                measure(primary, 10, 60);
                measure(primary, 1_000, 120);
                measure(primary, 20_000, 160);

                assertThat(owners(primary.admin())).isEqualTo(owners);
            }
        }
    }

    private Program present(String language) throws IOException {
        return switch (language) {
            case "java" ->
                Program.java(
                        System.getProperty("java.class.path"),
                        withNames(List.of(DelayPrinter.class.getName()), "new", language));
            case "python" ->
                new Program(withNames(List.of(Program.python(), "-B", PYTHON), "new", language))
                        .with("PYTHONPATH", "clients/python/src");
            default ->
                new Program(withNames(
                        List.of(
                                "node",
                                Files.copy(NODE, folder.resolve(NODE.getFileName()))
                                        .toString()),
                        "new",
                        language));
        };
    }

    private static Program released(ReleasedPackages old, String language, String group) throws IOException {
        return switch (language) {
            case "java" ->
                Program.java(old.classPath(), withNames(List.of(DelayPrinter.class.getName()), group, language));
            case "python" -> new Program(withNames(old.python(PYTHON), group, language));
            default -> new Program(withNames(old.node(NODE), group, language));
        };
    }

    private static String[] withNames(List<String> command, String group, String language) {
        Stream<String> names = IntStream.range(0, CONSUMERS)
                .filter(i -> LANGUAGES.get(i % 3).equals(language))
                .mapToObj(i -> group + "-shop" + i);
        return Stream.concat(command.stream(), names).toArray(String[]::new);
    }

    private void measure(SecuredCluster.Member primary, long everyMs, int seconds)
            throws IOException, CorruptRecordException {
        Map<String, Integer> printed = new HashMap<>();
        consumers.forEach((name, program) -> printed.put(name, program.printed().length()));
        LogClient log = primary.admin();
        int from = log.cluster().getInt("end");
        long events = seconds * 1_000L / everyMs;
        long startMs = System.currentTimeMillis();
        for (long sent = 0; sent < events; ) {
            // Events that are overdue share a request, so the rate holds on a busy machine.
            long due = Math.min(events, Math.max(sent + 1, (System.currentTimeMillis() - startMs) / everyMs));
            DatabaseCommands.post(
                    log,
                    "append",
                    LongStream.range(sent, due)
                            .mapToObj(BookkeepingBenchmark::event)
                            .collect(Collectors.joining(",", "{'entries':[", "]}")));
            sent = due;
            Pause.ofMs(startMs + sent * everyMs - System.currentTimeMillis());
        }
        say("%d events in %d s", events, (System.currentTimeMillis() - startMs) / 1_000);
        Records stored = recordsOf(primary, from);
        awaitHandlers(printed, events);
        for (String group : List.of("new-", "orders", "old-")) {
            IntSummaryStatistics bytes = LongStream.range(from, stored.end())
                    .boxed()
                    .filter(offset -> stored.streamAt(offset).startsWith("consumer:" + group))
                    .mapToInt(stored::sizeAt)
                    .summaryStatistics();
            say(
                    "  consumer:%s* has %d positions of %.0f bytes: %.2f times the messages",
                    group, bytes.getCount(), bytes.getAverage(), 1.0 * bytes.getSum() / events / EVENT_BYTES);
        }
        consumers.forEach((name, program) -> printDelays(name, program.printed().substring(printed.get(name))));
        assertThat(listed(log))
                .allSatisfy(consumer ->
                        assertThat(consumer.getJsonArray("problems")).isEmpty());
    }

    /** A consumer that has fallen behind would otherwise carry its backlog into the next measurement. */
    private void awaitHandlers(Map<String, Integer> printed, long events) {
        soon().until(() -> consumers.entrySet().stream()
                        .flatMapToLong(consumer ->
                                delaysIn(consumer.getValue().printed().substring(printed.get(consumer.getKey()))))
                        .count()
                >= 2 * CONSUMERS * events);
    }

    private static LongStream delaysIn(String printed) {
        return printed.lines().filter(line -> line.matches("\\d+")).mapToLong(Long::parseLong);
    }

    private static String event(long order) {
        String start = "{'sent':" + DelayPrinter.nowMicros() + ",'text':'";
        return "{'stream':'order-" + order + "','data':" + start + "x".repeat(EVENT_BYTES - start.length() - 2) + "'}}";
    }

    private static void printDelays(String name, String printed) {
        long[] micros = delaysIn(printed).sorted().toArray();
        say(
                "  %s: %.1f ms (median), %.1f ms (95th percentile)",
                name, micros[micros.length / 2] / 1e3, micros[micros.length * 95 / 100] / 1e3);
    }

    private static List<JsonObject> listed(LogClient log) {
        return log.get("/api/v1/consumers").json().getJsonArray("consumers").getValuesAs(JsonObject.class);
    }

    private static List<String> owners(LogClient log) {
        return listed(log).stream().map(consumer -> consumer.getString("owner")).toList();
    }

    /** Reads the node's file, which has the bytes that each entry really takes. */
    private static Records recordsOf(SecuredCluster.Member node, int from) throws IOException, CorruptRecordException {
        int end = node.admin().cluster().getInt("committed");
        assertThat(node.node().segments()).hasSize(1);
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(node.node().lastSegment()));
        int bytes = 0;
        for (int i = 0; i < end; i++) {
            bytes += RecordFormat.size(file, bytes);
        }
        return Records.parse(0, file.limit(bytes)).from(from);
    }
}
