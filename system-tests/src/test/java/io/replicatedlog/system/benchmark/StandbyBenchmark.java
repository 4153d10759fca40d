package io.replicatedlog.system.benchmark;

import java.util.stream.DoubleStream;
import java.util.function.DoubleSupplier;
import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StandbyLoad.CONNECTIONS;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.benchmark.StandbyLoad.Lag;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.SecuredSites;
import io.replicatedlog.system.fixture.SecuredSites.Member;
import io.replicatedlog.system.fixture.SecuredSites.Site;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures a standby site, with TLS and tokens, beside PostgreSQL's asynchronous streaming standby. All run on loopback. Not a test: only
 * {@code ./lab sites bench} runs it.
 */
class StandbyBenchmark {

    private static final int EVENTS = Integer.getInteger("bench.events", 5_000_000);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
    private static final int SECONDS = Integer.getInteger("bench.seconds", 4);
    private static final int WARM_UP_SECONDS = Integer.getInteger("bench.warmUpSeconds", 40);
    private static final int ACTIVE_NODES = Integer.getInteger("bench.activeNodes", 3);
    private static final int STANDBY_NODES = Integer.getInteger("bench.standbyNodes", 1);

    /** Each customer has a stream, whose last event is a refund. */
    private static final int EVENTS_PER_STREAM = 10;

    private static final String SEARCHED = "customer-7";

    /** The seconds from the launch of the command. */
    private record Takeover(double append, double search) {}

    @AfterEach
    void sayLoad() {
        say(
                "  medians of %d rounds; load average %.1f",
                ROUNDS, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    @Test
    void shouldMeasureThisLogUnderLoad() throws IOException, GeneralSecurityException, SQLException {
        try (SecuredSites sites = sites(ACTIVE_NODES)) {
            start(sites);
            say("this log, %d active and %d standby nodes", ACTIVE_NODES, STANDBY_NODES);
            StandbyPair pair = new LogWithStandby(sites, sites.home.awaitPrimary());
            // The compiler starves under full load.
            new StandbyLoad(pair).peak(2, WARM_UP_SECONDS);
            measureWithStandby(pair);
            measureSwitches(sites);
            sayMemory(sites);
            StandbyPair afterSwitches = new LogWithStandby(sites, sites.home.awaitPrimary());
            new StandbyLoad(afterSwitches).peak(2, WARM_UP_SECONDS); // another node may be the primary now
            measureWithoutStandby(afterSwitches);
        }
    }

    @Test
    void shouldMeasurePostgresUnderLoad() throws IOException, SQLException {
        try (Postgres primary = new Postgres();
                PostgresWithStandby pair = new PostgresWithStandby(primary)) {
            say("PostgreSQL, 1 primary and 1 standby, without TLS");
            measureWithStandby(pair);
            measureWithoutStandby(pair);
        }
    }

    private static void measureWithStandby(StandbyPair pair) throws SQLException {
        StandbyLoad load = new StandbyLoad(pair);
        load.peak(CONNECTIONS, SECONDS);
        List<Double> working = new ArrayList<>();
        List<Double> stopped = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            pair.freezeStandby();
            stopped.add(load.peak(CONNECTIONS, SECONDS));
            pair.thawStandby();
            load.awaitCaughtUp();
            working.add(load.peak(CONNECTIONS, SECONDS));
        }
        double peak = median(working);
        say(
                "  appends of 100 bytes, %d connections for %d s: %,.0f/s with a working standby, %,.0f/s with a stopped one",
                CONNECTIONS, SECONDS, peak, median(stopped));

        List<Lag> lags = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            load.awaitCaughtUp();
            lags.add(load.lag(peak / 2, 2 * SECONDS));
        }
        say(
                "  lag at %,.0f appends/s for %d s, read every %d ms: p50 %.0f ms, p99 %.0f ms",
                medianOf(lags, Lag::rate),
                2 * SECONDS,
                StandbyLoad.PERIOD_MS,
                medianOf(lags, Lag::p50Ms),
                medianOf(lags, Lag::p99Ms));
    }

    private static void measureWithoutStandby(StandbyPair pair) {
        StandbyLoad load = new StandbyLoad(pair);
        DoubleSupplier measure = () -> median(DoubleStream.generate(() -> load.peak(CONNECTIONS, SECONDS)).limit(ROUNDS).toArray());
        double peak = measure.getAsDouble();
        pair.endStandby();
        double alone = measure.getAsDouble();
        say("  appends after the standby has ended: %,.0f/s, %.0f %% of those with it", alone, 100 * alone / peak);
    }

    private static void measureSwitches(SecuredSites sites) {
        List<Double> there = new ArrayList<>();
        List<Double> back = new ArrayList<>();
        try (LogClient client = connect(sites, sites.urls())) {
            for (int round = 0; round < ROUNDS; round++) {
                there.add(longestPauseOfSwitch(sites, sites.away, client));
                back.add(longestPauseOfSwitch(sites, sites.home, client));
            }
        }
        say(
                "  longest pause of the Java client's appends in a switch: %.2f s there, %.2f s back; worst of all %.2f s",
                median(there), median(back), Math.max(Collections.max(there), Collections.max(back)));
    }

    private static double longestPauseOfSwitch(SecuredSites sites, Site next, LogClient client) {
        next.awaitFollowing();
        append(client);
        CompletableFuture<String> command = CompletableFuture.supplyAsync(
                embedded(sites.command("site switch " + next.urls()))::output, Thread.ofPlatform()::start);
        double longest = 0;
        long lastNs = System.nanoTime();
        boolean isLast;
        do {
            isLast = command.isDone();
            Pause.ofMs(StandbyLoad.PERIOD_MS);
            append(client);
            longest = Math.max(longest, secondsSince(lastNs));
            lastNs = System.nanoTime();
        } while (!isLast);
        assertThat(command.join()).contains("now active");
        return longest;
    }

    static IntStream sizes() {
        return IntStream.of(EVENTS / 10, EVENTS);
    }

    /** The lost site is frozen, because a site that is gone refuses no connections. */
    @ParameterizedTest
    @MethodSource("sizes")
    void shouldMeasureTakeovers(int events) throws IOException, GeneralSecurityException {
        try (SecuredSites sites = sites(1);
                LogClient ofNewSite = connect(sites, sites.away.urls());
                LogClient ofBothSites = connect(sites, sites.urls())) {
            Member first = sites.home.members().getFirst();
            PreparedLog.write(
                    first.node(),
                    URI.create(first.url()),
                    events,
                    offset -> "customer-" + offset / EVENTS_PER_STREAM,
                    offset -> "{\"type\":\"" + ((offset + 1) % EVENTS_PER_STREAM == 0 ? "refunded" : "paid")
                            + "\",\"order\":" + offset + "}");
            long startNs = System.nanoTime();
            start(sites);
            say(
                    "this log, %,d events, 1 active and %d standby nodes, which started and copied them in %.0f s",
                    events, STANDBY_NODES, secondsSince(startNs));
            List<Takeover> atNewSite = new ArrayList<>();
            List<Takeover> atBothSites = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                if (round > 0) {
                    failBack(sites);
                }
                loseHome(sites, ofBothSites);
                long launchNs = System.nanoTime();
                CompletableFuture<Takeover> direct = firstCalls(ofNewSite, launchNs);
                CompletableFuture<Takeover> searching = firstCalls(ofBothSites, launchNs);
                sites.command("site takeover " + sites.away.urls()).output();
                atNewSite.add(direct.join());
                atBothSites.add(searching.join());
            }
            sayTakeovers("site takeover, at the new site", atNewSite);
            sayTakeovers("site takeover, with a client that is still at the old site", atBothSites);
            sayMemory(sites);
        }
    }

    private static void loseHome(SecuredSites sites, LogClient client) {
        append(client);
        search(client);
        long committed = sites.home.awaitPrimary().admin().end();
        sites.away.awaitFollowing();
        await("the client has seen nothing that is lost")
                .until(() -> sites.away.members().getFirst().admin().end() >= committed);
        sites.home.nodes().forEach(LibertyNode::freeze);
    }

    private static CompletableFuture<Takeover> firstCalls(LogClient client, long startNs) {
        return secondsUntilDone(() -> append(client), startNs)
                .thenCombine(secondsUntilDone(() -> search(client), startNs), Takeover::new);
    }

    private static CompletableFuture<Double> secondsUntilDone(Runnable call, long startNs) {
        return CompletableFuture.runAsync(call, Thread.ofPlatform()::start).thenApply(_ -> secondsSince(startNs));
    }

    private static void failBack(SecuredSites sites) {
        sites.home.nodes().forEach(LibertyNode::thaw);
        embedded(sites.command("site rejoin " + sites.home.urls())).output();
        sites.home.awaitFollowing();
        embedded(sites.command("site switch " + sites.home.urls())).output();
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void shouldMeasurePromotions(int events) throws IOException {
        try (Postgres primary = new Postgres()) {
            Db db = primary.newDatabase();
            db.sql("""
                    CREATE TABLE events AS SELECT n AS id, 'customer-' || n / %1$d AS stream,
                      jsonb_build_object('type', CASE (n + 1) %% %1$d WHEN 0 THEN 'refunded' ELSE 'paid' END, 'order', n) AS data
                    FROM generate_series(0, %2$d - 1) n;
                    CREATE INDEX ON events (stream); ANALYZE events""".formatted(EVENTS_PER_STREAM, events));
            List<Takeover> rounds = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                rounds.add(promote(primary, db));
            }
            say("PostgreSQL, %,d events", events);
            sayTakeovers("pg_ctl promote, at the new server", rounds);
        }
    }

    private static Takeover promote(Postgres primary, Db db) throws IOException {
        try (Postgres standby = primary.startStandby()) {
            Db copy = standby.copyOf(db);
            primary.signal("STOP");
            long startNs = System.nanoTime();
            standby.promote();
            copy.sql("INSERT INTO events VALUES (-1, 'probe', '{}')");
            double appended = secondsSince(startNs);
            assertThat(copy.sql(
                            "SELECT id FROM events WHERE stream = '" + SEARCHED + "' AND data ->> 'type' = 'refunded'"))
                    .hasSize(1);
            return new Takeover(appended, secondsSince(startNs));
        } finally {
            primary.signal("CONT");
        }
    }

    private static SecuredSites sites(int activeNodes) throws IOException, GeneralSecurityException {
        return new SecuredSites(
                "bench-standby",
                LibertyCluster.NO_OPTIONS,
                Collections.nCopies(activeNodes, Place.LOOPBACK),
                Collections.nCopies(STANDBY_NODES, Place.LOOPBACK));
    }

    private static void start(SecuredSites sites) {
        sites.home.launch();
        sites.away.launch();
        sites.home.awaitPrimary();
        sites.away.awaitFollowing();
    }

    /** With default settings, but more patience. */
    private static LogClient connect(SecuredSites sites, String urls) {
        return LogClient.builder(urls.split(","))
                .sslContext(sites.trust)
                .token(() -> sites.adminToken)
                .timeout(Duration.ofMinutes(2))
                .build();
    }

    private static void append(LogClient client) {
        client.stream("probe").append("probe").toCompletableFuture().join();
    }

    private static void search(LogClient client) {
        assertThat(client.feed(SEARCHED)
                        .where("type", "refunded")
                        .read(Bookmark.START, 10, Level.LINEARIZABLE)
                        .toCompletableFuture()
                        .join()
                        .entries())
                .hasSize(1);
    }

    private static void sayTakeovers(String command, List<Takeover> rounds) {
        say(
                "  from the launch of %s: first append after %.2f s, first search of one stream after %.2f s",
                command, medianOf(rounds, Takeover::append), medianOf(rounds, Takeover::search));
    }

    private static void sayMemory(SecuredSites sites) {
        say(
                "  highest resident memory, of 1,024 MiB allowed: %s MiB at the first site, %s MiB at the second",
                peaksMb(sites.home), peaksMb(sites.away));
    }

    private static List<Long> peaksMb(Site site) {
        return site.nodes().stream()
                .map(node -> ProcessUsage.of(node.pid()).peakMb())
                .toList();
    }

    private static <T> double medianOf(List<T> rounds, ToDoubleFunction<T> part) {
        return median(rounds.stream().mapToDouble(part).toArray());
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
