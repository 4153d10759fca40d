package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outbox and the mirror, each in a heap of 128 MB, with three nodes, TLS and tokens, and one server of PostgreSQL. */
class PostgresBenchmark {

    private static final int ENTRIES = Integer.getInteger("bench.entries", 1_000_000);
    private static final int AT_ONCE = 5_000;
    private static final int BACKLOG = 200_000;
    private static final int COMMITS = 200;

    @TempDir
    private Path folder;

    @Test
    void shouldKeepUp() throws Exception {
        try (Postgres postgres = new Postgres();
                SecuredCluster cluster = new SecuredCluster("postgres", LibertyCluster.NO_OPTIONS)) {
            cluster.start();
            try (DatabaseCommands commands =
                    new DatabaseCommands(cluster, cluster.awaitPrimary().url())) {
                Db reports = postgres.newDatabase();
                Db shop = postgres.newDatabase();
                commands.outbox(shop.url(), "--create --once").output();
                load(postgres, reports, cluster.awaitPrimary().admin(), commands);
                commands.start(optimizing(commands.outbox(shop.url(), "")));
                backlog(shop);
                shop.sql(
                        "CREATE TABLE plain (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, stream text, message text)");
                pgbench(postgres, shop, "plain", 10);
                pgbench(postgres, shop, "outbox", 30);
                commands.start(optimizing(commands.mirror(reports.url(), "")));
                latency(shop, reports);
                idle(shop, reports);
            }
        }
    }

    private void load(Postgres postgres, Db reports, LogClient log, DatabaseCommands commands) {
        commands.mirror(reports.url(), "--create --once").output();
        for (int first = 0; first < ENTRIES; first += AT_ONCE) {
            String entries = IntStream.range(first, first + AT_ONCE)
                    .mapToObj(i -> "{'stream':'order-%d','data':{'id':'e%d','type':'paid','cents':%d}}"
                            .formatted(i / 5, i, i % 9_999))
                    .collect(Collectors.joining(",", "{'entries':[", "]}"));
            assertThat(log.post("/api/v1/append", entries.replace('\'', '"')).status())
                    .isEqualTo(200);
        }
        double mirrored = rate(optimizing(commands.mirror(reports.url(), "--once")));
        assertThat(reports.one("SELECT count(data) FROM orders")).isEqualTo("" + ENTRIES);

        Path rows = folder.resolve("rows");
        postgres.client("psql", reports.url(), "-c", "\\copy orders TO " + rows, "-c", "TRUNCATE orders")
                .output();
        double copied = rate(postgres.client("psql", reports.url(), "-c", "\\copy orders FROM " + rows));
        System.out.printf("mirror %.0f rows/s, COPY %.0f rows/s: %.0f %%%n", mirrored, copied, 100 * mirrored / copied);
    }

    /** Tests use only Java's quick compiler, with which TLS is several times slower. */
    private static Program optimizing(Program command) {
        return command.with("_JAVA_OPTIONS", "-Xmx128m -XX:TieredStopAtLevel=4");
    }

    private static double rate(Program program) {
        long startNanos = System.nanoTime();
        program.output();
        return ENTRIES * 1e9 / (System.nanoTime() - startNanos);
    }

    /** Also warms the command up. */
    private static void backlog(Db shop) {
        shop.sql(
                "INSERT INTO outbox (stream, message) SELECT 'order-' || n % 10000, jsonb_build_object('type', 'paid', 'cents', n)"
                        + " FROM generate_series(1, " + BACKLOG + ") n");
        long startNanos = System.nanoTime();
        soon().until(() -> shop.sql("SELECT id FROM outbox WHERE sent_at IS NULL ORDER BY place DESC LIMIT 1")
                .isEmpty());
        System.out.printf(
                "the outbox sends a backlog at %.0f rows/s%n", BACKLOG * 1e9 / (System.nanoTime() - startNanos));
    }

    private void pgbench(Postgres postgres, Db shop, String table, int seconds)
            throws IOException, InterruptedException {
        Path script = Files.writeString(
                folder.resolve(table),
                "\\set n random(1, 10000)\nINSERT INTO " + table
                        + " (stream, message) VALUES ('order-' || :n, jsonb_build_object('type', 'paid', 'cents', :n));\n");
        try (Program pgbench = postgres.client(
                        "pgbench", "-n", "-c16", "-T" + seconds, "-f", script.toString(), shop.url())
                .start()) {
            long mostUnsent = 0;
            long oldest = 0;
            while (pgbench.isAlive()) {
                Thread.sleep(2_000);
                String[] status = shop.one("SELECT unsent, oldest_unsent_seconds FROM outbox_status")
                        .split("\\|");
                mostUnsent = Math.max(mostUnsent, Long.parseLong(status[0]));
                oldest = Math.max(oldest, Long.parseLong(status[1]));
            }
            System.out.printf(
                    "pgbench into %s: %s; at most %d rows unsent, for at most %d s%n",
                    table, pgbench.printed().replaceAll("(?s).*tps = ([0-9]+).*", "$1 commits/s"), mostUnsent, oldest);
        }
        soon().until(() -> "0".equals(shop.one("SELECT unsent FROM outbox_status")));
    }

    private static void latency(Db shop, Db reports) throws SQLException, InterruptedException {
        double[] ms = new double[COMMITS];
        try (Connection writer = shop.connect();
                Connection reader = reports.connect()) {
            for (int i = -COMMITS / 2; i < COMMITS; i++) {
                Thread.sleep(50 + Math.floorMod(7 * i, 23));
                Postgres.run(
                        writer, "INSERT INTO outbox (stream, message) VALUES ('order-1', '{\"id\":\"q" + i + "\"}')");
                long startNanos = System.nanoTime();
                assertThat(Postgres.run(reader, "SELECT orders_wait(id => 'q" + i + "', timeout => '60 s')"))
                        .containsExactly("t");
                ms[Math.max(0, i)] = (System.nanoTime() - startNanos) / 1e6;
            }
        }
        Arrays.sort(ms);
        System.out.printf(
                "from a commit to the other table: median %.0f ms, 95th percentile %.0f ms%n",
                ms[COMMITS / 2], ms[COMMITS * 95 / 100]);
    }

    /** Counts from the other database, so that the count adds no transaction. */
    private static void idle(Db shop, Db reports) throws InterruptedException {
        String count = "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = '" + shop.name + "'";
        Thread.sleep(60_000);
        long before = Long.parseLong(reports.one(count));
        Thread.sleep(60_000);
        long transactions = Long.parseLong(reports.one(count)) - before;
        shop.sql(DatabaseCommands.insert("order-1 {\"id\":\"late\"}"));
        long startNanos = System.nanoTime();
        assertThat(reports.one("SELECT orders_wait(id => 'late', timeout => '60 s')"))
                .isEqualTo("t");
        System.out.printf(
                "an idle outbox: %.1f transactions/s; its next row takes %.0f ms%n",
                transactions / 60.0, (System.nanoTime() - startNanos) / 1e6);
    }
}
