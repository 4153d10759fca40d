package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.AuditEvents.OF_QUIET;
import static io.replicatedlog.system.benchmark.AuditEvents.QUIET;
import static io.replicatedlog.system.benchmark.AuditEvents.RARE;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.Program;
import jakarta.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Finds a few {@link AuditEvents} among five million, in turns with the last release and PostgreSQL, which has an index on the tenant.
 * {@code -Dbench.entries=50000000 -Dbench.alone=true} measures a larger log without them.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class LargeLogBenchmark {

    private static final AuditEvents EVENTS = new AuditEvents(Long.getLong("bench.entries", 5_000_000));
    private static final int ROUNDS = 5;
    private static final int WARM_UP_MS = 3_000;
    private static final String NEWEST = "the newest 25 of a quiet tenant";
    private static final String ALL = "all of a tenant with one event in 1,000";
    private static final String VALUE = "one id";

    /** By their names. Each checks its result, and returns the number of its requests. */
    private final Map<String, Callable<Integer>> works = new LinkedHashMap<>();

    private long ids;

    @Test
    void shouldFindFewEventsAmongMany(@TempDir Path folder) throws Exception {
        try (LibertyNode node = LibertyCluster.node("large-log", "node", LibertyCluster.NO_OPTIONS)) {
            prepare(node);
            start("this release", node);
            awaitSummaries(node);
            addReads("this release", node.client());
            if (Boolean.getBoolean("bench.alone")) {
                compare();
            } else {
                compareWithOthers(folder);
            }
            measureCold(node);
            works.clear();
            addCommands(node);
            compare();
            say("at most %d MB resident", ProcessUsage.of(node.pid()).peakMb());
        }
    }

    private void compareWithOthers(Path folder) throws Exception {
        try (Postgres postgres = new Postgres();
                LibertyNode old = LibertyCluster.node(
                        "large-log",
                        "old",
                        LibertyCluster.with(
                                LibertyCluster.NO_OPTIONS, Map.of("WLP_JAR_EXTRACT_ROOT", folder.toString())));
                Connection database = load(postgres, folder)) {
            old.useJar(ShippedBenchmark.lastJar());
            prepare(old);
            start("the last release", old);
            addReads("the last release", old.client());
            String select = "SELECT * FROM events WHERE ";
            addQuery(NEWEST, database, () -> select + "tenant = '" + QUIET + "' ORDER BY id DESC LIMIT 25", 25);
            addQuery(ALL, database, () -> select + "tenant = '" + RARE + "' ORDER BY id", EVENTS.ofRare());
            addQuery(VALUE, database, () -> select + "data ->> 'id' = '" + anotherId() + "'", 1);
            compare();
        }
    }

    /** The files have no index and no summaries, as after a restore. */
    private static void prepare(LibertyNode node) throws IOException {
        PreparedLog.write(
                node,
                URI.create(node.url()),
                EVENTS.count(),
                offset -> EVENTS.at(offset).stream(),
                offset -> EVENTS.at(offset).json());
    }

    private static void start(String name, LibertyNode node) {
        long startNs = System.nanoTime();
        node.launch();
        await().atMost(Duration.ofMinutes(60))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(() ->
                        node.client().get("/api/v1/streams/t1:user-1?from=last").status() == 200);
        say("%s: a stream can be read after %.0f s", name, (System.nanoTime() - startNs) / 1e9);
    }

    private static void awaitSummaries(LibertyNode node) {
        long startNs = System.nanoTime();
        await().atMost(Duration.ofMinutes(60))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Metrics.of(node.client()).value("replicatedlog_unsummarized_entries") < 1_000);
        long summaries = Stream.of(node.data().toFile().listFiles((in, name) -> name.endsWith(".summary")))
                .mapToLong(File::length)
                .sum();
        long all = Long.parseLong(
                new Program("du", "-sb", node.data().toString()).output().split("\t")[0]);
        say(
                "the summaries are complete %.0f s later; an event takes %.1f bytes, %.1f of them for those",
                (System.nanoTime() - startNs) / 1e9,
                (double) all / EVENTS.count(),
                (double) summaries / EVENTS.count());
    }

    private static Connection load(Postgres postgres, Path folder) throws IOException, SQLException {
        Postgres.Db db = postgres.newDatabase();
        Path rows = Files.write(folder.resolve("rows"), (Iterable<String>) () -> LongStream.range(0, EVENTS.count())
                .mapToObj(offset -> {
                    AuditEvents.Event event = EVENTS.at(offset);
                    return offset + "\t" + event.tenant() + "\t" + event.stream() + "\t" + event.json();
                })
                .iterator());
        db.sql("CREATE UNLOGGED TABLE events (id bigint, tenant text, stream text, data jsonb)");
        postgres.client("psql", db.url(), "-c", "\\copy events FROM " + rows).output();
        Files.delete(rows);
        db.sql("CREATE INDEX ON events (tenant, id)");
        db.sql("VACUUM ANALYZE events");
        say(
                "PostgreSQL: an event takes %s bytes",
                db.one("SELECT pg_total_relation_size('events') / " + EVENTS.count()));
        return db.connect();
    }

    private void addQuery(String name, Connection database, Callable<String> sql, long rows) {
        works.put(name + ", PostgreSQL", () -> {
            assertThat(Postgres.run(database, sql.call())).hasSize((int) rows);
            return 1;
        });
    }

    /** So that no read finds the blocks of an earlier one in a cache. */
    private String anotherId() {
        ids++;
        return EVENTS.at(ids * 7_368_787 % EVENTS.count()).id().toString();
    }

    private void addReads(String system, LogClient node) {
        works.put(NEWEST + ", " + system, () -> newest(node));
        works.put(ALL + ", " + system, () -> {
            String lines = node.send(node.request("/api/v1/entries?prefix=" + RARE + ":")
                            .header("Accept", "application/x-ndjson")
                            .build())
                    .body();
            assertThat(lines.lines().count()).isEqualTo(EVENTS.ofRare());
            return 1;
        });
        works.put(VALUE + ", " + system, () -> value(node, anotherId()));
    }

    private static int newest(LogClient node) {
        int requests = 0;
        String from = "";
        for (int found = 0; found < 25; requests++) {
            JsonObject page = node.get(
                            "/api/v1/entries?order=newest&limit=" + (25 - found) + "&prefix=" + QUIET + ":" + from)
                    .json();
            assertThat(page.getBoolean("more")).isTrue();
            found += page.getJsonArray("entries").size();
            from = "&from=" + page.get("next");
        }
        return requests;
    }

    private static int value(LogClient node, String id) {
        int requests = 0;
        int found = 0;
        for (long next = 0; next < EVENTS.count(); requests++) {
            JsonObject page =
                    node.get("/api/v1/entries?where=id=" + id + "&from=" + next).json();
            found += page.getJsonArray("entries").size();
            next = page.getJsonNumber("next").longValue();
        }
        assertThat(found).isOne();
        return requests;
    }

    private void addCommands(LibertyNode node) {
        addCommand("read, an empty stream", node, 0, () -> "read none");
        addCommand("read, a quiet tenant", node, OF_QUIET, () -> "read " + QUIET + ":*");
        addCommand("read, one id", node, 1, () -> "read --where id=" + anotherId());
        addCommand(
                "a new consumer of a quiet tenant",
                node,
                OF_QUIET,
                () -> "consume c" + System.nanoTime() + " " + QUIET + ":* --until-end -- echo");
    }

    private void addCommand(String name, LibertyNode node, int lines, Callable<String> line) {
        works.put(name, () -> {
            String output = Program.jar(line.call().split(" "))
                    .with("REPLICATEDLOG_URL", node.url())
                    .output();
            assertThat(output.lines().filter(one -> one.isEmpty() || one.contains("{\"id\"")))
                    .hasSize(lines);
            return 1;
        });
    }

    private void compare() throws Exception {
        for (Callable<Integer> work : works.values()) {
            for (long startNs = System.nanoTime(); System.nanoTime() - startNs < WARM_UP_MS * 1_000_000L; ) {
                work.call();
            }
        }
        measure("", () -> {});
    }

    /** Asks Linux to drop the node's files from its page cache before each read. */
    private void measureCold(LibertyNode node) throws Exception {
        works.keySet().removeIf(name -> !name.endsWith("this release"));
        String drop = "for file in *.log *.index *.summary; do dd if=$file iflag=nocache count=0 status=none; done";
        measure(", cold", () -> new Program("sh", "-ec", drop).in(node.data()).output());
    }

    private void measure(String suffix, Runnable before) throws Exception {
        Map<String, List<Double>> times = new LinkedHashMap<>();
        Map<String, Integer> requests = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, Callable<Integer>> work : works.entrySet()) {
                before.run();
                long startNs = System.nanoTime();
                requests.put(work.getKey(), work.getValue().call());
                times.computeIfAbsent(work.getKey(), any -> new ArrayList<>()).add((System.nanoTime() - startNs) / 1e6);
            }
        }
        times.forEach(
                (name, rounds) -> say("%s%s: %.1f ms, %d requests", name, suffix, median(rounds), requests.get(name)));
    }
}
