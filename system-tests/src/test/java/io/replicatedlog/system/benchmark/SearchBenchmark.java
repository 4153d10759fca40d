package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches a million events of 100 bytes, one in 100 matching, in turns with PostgreSQL. Then ten million, in a small heap. */
class SearchBenchmark {

    private static final int MILLION = 1_000_000;
    private static final int ENTRIES = Integer.getInteger("bench.entries", 10 * MILLION);
    private static final int ROUNDS = 5;
    private static final int SEARCHES = 32;
    private static final Map<String, String> SETTINGS = Map.of("JVM_ARGS", "-Xmx256m");

    @TempDir
    private Path folder;

    /** A shell's command, and the lines that it must print. */
    private record Work(String command, long lines) {}

    private static String event(long offset) {
        return "{\"type\":\"%s\",\"id\":\"e-%09d\",\"customer\":{\"id\":%d},\"mail\":\"c%05d@example.org\",\"paid\":true}"
                .formatted(offset % 100 == 0 ? "refunded" : "accepted", offset, 1_000 + offset % 9_000, offset % 100);
    }

    private static void start(LibertyNode node, int entries) throws IOException {
        PreparedLog.write(
                node, URI.create(node.url()), entries, offset -> "order-" + offset % 1_000, SearchBenchmark::event);
        node.launch().awaitReady();
        await().atMost(Duration.ofMinutes(5))
                .until(() -> node.leads()
                        && node.client()
                                        .get("/api/v1/streams/order-1?from=last")
                                        .status()
                                == 200);
    }

    private static String curl(LibertyNode node, String query) {
        return "curl -sSf -H 'Accept: application/x-ndjson' '" + node.url() + "/api/v1/entries?" + query + "'";
    }

    @Test
    void shouldSearchBesidePostgres() throws IOException, InterruptedException {
        try (Postgres postgres = new Postgres();
                LibertyNode node = LibertyCluster.node("search", "node", SETTINGS);
                LibertyNode old =
                        LibertyCluster.node("search", "old", LibertyCluster.with(SETTINGS, LastRelease.build()))) {
            start(node, ENTRIES);
            start(old, MILLION);
            Postgres.Db db = postgres.newDatabase();
            Path rows = Files.write(
                    folder.resolve("rows"),
                    LongStream.range(0, MILLION)
                            .mapToObj(i -> i + "\torder-" + i % 1_000 + "\t" + event(i))
                            .toList());
            db.sql("CREATE TABLE events (id bigint PRIMARY KEY, stream text, data jsonb)");
            postgres.client("psql", db.url(), "-c", "\\copy events FROM " + rows, "-c", "VACUUM ANALYZE events")
                    .output();

            String from = "from=" + (ENTRIES - MILLION);
            String read = "java -jar target/replicated-log.jar read --url " + node.url() + " --" + from;
            Map<String, Work> all = new LinkedHashMap<>();
            all.put("where", new Work(curl(node, from + "&where=type=refunded"), MILLION / 100));
            all.put(
                    "PostgreSQL",
                    new Work(
                            "psql " + db.url() + " -Atc \"SELECT * FROM events WHERE data ->> 'type' = 'refunded'\"",
                            MILLION / 100));
            all.put(
                    "where, with a prefix",
                    new Work(curl(node, from + "&where=type=refunded&prefix=order-"), MILLION / 100));
            all.put("contains, any case", new Work(curl(node, from + "&contains=C00007@&case=ignore"), MILLION / 100));
            all.put("where, parsing each message", new Work(curl(node, from + "&where=sent=true"), 0));
            all.put("no filter", new Work(curl(node, from), MILLION));
            all.put("no filter, last release", new Work(curl(old, "from=0"), MILLION));
            all.put("the command read", new Work(read, MILLION));
            compare(all);

            say(
                    "all %d entries: %.1f s, at most %d MB resident",
                    ENTRIES,
                    seconds(new Work(curl(node, "where=type=refunded"), ENTRIES / 100)),
                    ProcessUsage.of(node.pid()).peakMb());
            say(
                    "the command read, all entries: %.0f/s",
                    ENTRIES / seconds(new Work(read.replace(from, "from=0"), ENTRIES)));
            appendBesideSearches(node);
        }
    }

    private static void compare(Map<String, Work> all) {
        Map<String, List<Double>> times = new LinkedHashMap<>();
        for (int round = -2; round < ROUNDS; round++) {
            all.forEach((name, work) ->
                    times.computeIfAbsent(name, any -> new ArrayList<>()).add(seconds(work)));
        }
        times.forEach((name, each) -> say(
                "%s: %.0f events/s",
                name, MILLION / each.stream().skip(2).sorted().toList().get(ROUNDS / 2)));
    }

    private static double seconds(Work work) {
        long startNs = System.nanoTime();
        String lines = new Program("bash", "-c", "set -o pipefail; " + work.command() + " | wc -l")
                .with("PGPASSWORD", Postgres.PASSWORD)
                .output();
        assertThat(lines.strip()).as(work.command()).isEqualTo(Long.toString(work.lines()));
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static void appendBesideSearches(LibertyNode node) throws InterruptedException {
        appendMs(node);
        double aloneMs = appendMs(node);
        List<Program> searches = Stream.generate(
                        () -> new Program("bash", "-c", "exec " + curl(node, "where=sent=true")).start())
                .limit(SEARCHES)
                .toList();
        try {
            say("an append: %.1f ms alone, %.1f ms beside %d searches (medians)", aloneMs, appendMs(node), SEARCHES);
            assertThat(searches).allMatch(Program::isAlive);
        } finally {
            searches.forEach(Program::close);
        }
        int seconds = 0;
        for (Duration before = Duration.ZERO;
                ProcessUsage.of(node.pid()).cpu().minus(before).toMillis() > 500;
                seconds++) {
            before = ProcessUsage.of(node.pid()).cpu();
            Thread.sleep(1_000);
            assertThat(seconds).as("the searches end").isLessThan(30);
        }
        say("the node is idle %d s after the clients have left", seconds - 1);
    }

    private static double appendMs(LibertyNode node) {
        return Stream.generate(() -> {
                    long startNs = System.nanoTime();
                    assertThat(node.client().append("beside", 1).status()).isEqualTo(200);
                    return (System.nanoTime() - startNs) / 1e6;
                })
                .limit(1_000)
                .sorted()
                .toList()
                .get(500);
    }

    private static void say(String format, Object... values) {
        System.out.println(format.formatted(values));
    }
}
