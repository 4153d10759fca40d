package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.StreamInfo;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.promises.Bank.Booking;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application on streams and the Java client: a {@link Bank} in its own process, and its {@link Balances}. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class BankIT {

    private static final Duration SOON = Duration.ofSeconds(90);

    /** The number of transfers between two faults. */
    private static final int PROGRESS = 50;

    private static LibertyCluster cluster;

    @TempDir
    private Path output;

    private final Balances balances = new Balances();
    private LogClient log;
    private Follower projection;
    private Process bank;

    @BeforeAll
    static void startCluster() {
        cluster = LibertyCluster.start(
                "bank",
                2,
                Map.of(
                        "REPLICATEDLOG_TESTING_API_ENABLED", "true",
                        "REPLICATEDLOG_SEGMENT_BYTES", "20000"));
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void connect() {
        cluster.heal();
        replaceLog();
        log = LogClient.of(urls().toArray(String[]::new));
    }

    @AfterEach
    void disconnect() {
        if (bank != null) {
            killBank();
        }
        log.close();
    }

    @Test
    void shouldKeepTheSumThroughKillsTrimsAndRestarts() throws IOException {
        join(log.stream("other").append("not a booking"));
        startProjection();
        startBank();
        awaitProgress();
        trim();

        killBank();
        projection.close();
        join(projection.ended());
        startBank();
        startProjection();
        awaitProgress();

        LibertyNode killed = cluster.awaitLeader();
        killed.kill();
        awaitProgress();
        trim();
        killed.launch().awaitReady();
        awaitProgress();
        long start = trim();
        // A secondary trims later, and may be the next primary.
        await().atMost(SOON)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.client().cluster().getInt("start") == start));

        cluster.nodes().forEach(LibertyNode::kill);
        cluster.restart();
        awaitProgress();
        killBank();

        // An append of the killed process may still arrive. These entries make its conditions fail.
        long end = closeAccounts();
        await("the projection is complete")
                .atMost(SOON)
                .failFast(this::assertProjectionRuns)
                .until(() -> balances.bookmark().offset() >= end);
        assertThat(balances.transfers())
                .containsAll(Files.readAllLines(output.resolve("acknowledged")))
                .hasSizeGreaterThanOrEqualTo(5 * PROGRESS);
        cluster.nodes().forEach(node -> assertSameAccounts(node, start));
    }

    @Test
    void shouldRefuseConditionsAndBookmarksOfAReplacedLog() {
        LogStream account = log.stream("account-1");
        join(account.appendAll(List.of("+10", "+1000"), new AppendOptions().expectedEmpty()));
        Bookmark old = join(account.readAll()).next();
        List<FeedEvent> followed = new CopyOnWriteArrayList<>();
        Follower connected = log.feed("account-*").follow(Bookmark.START, followed::add);
        await().atMost(SOON).until(() -> followed.size() == 2);

        replaceLog();
        join(account.appendAll(List.of("+10", "closed"), new AppendOptions()));
        Bookmark present = join(account.readAll()).next();

        assertThat(present.offset()).isEqualTo(old.offset());
        AtomicAppend payment = new AtomicAppend().add("account-1", "-500").add("account-2", "+500");
        assertThat(List.<CompletionStage<?>>of(
                        account.append("-500", new AppendOptions().expectedEnd(old)),
                        log.append("note", new AppendOptions().expectedEnd(old)),
                        log.appendAll(payment.expect("account-1", old)),
                        log.feed().read(old, 1, Level.LINEARIZABLE),
                        log.feed("account-1").follow(old, followed::add).ended(),
                        connected.ended()))
                .allSatisfy(
                        stale -> assertThatThrownBy(() -> join(stale)).hasCauseInstanceOf(LogReplacedException.class));
        assertThat(followed).hasSize(2);
        assertThat(join(log.feed().readEnd(Level.LINEARIZABLE)).next()).isEqualTo(present);
        assertThat(join(log.appendAll(payment.expect("account-1", present))).offset())
                .isEqualTo(2);
    }

    private static void replaceLog() {
        assertThat(cluster.awaitLeader().client().post("/api/test/clean", "").status())
                .isEqualTo(200);
        cluster.awaitAllCaughtUp();
    }

    private static List<String> urls() {
        return cluster.nodes().stream().map(LibertyNode::url).toList();
    }

    private void startBank() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+DisplayVMOutputToStderr",
                "-cp",
                System.getProperty("java.class.path"),
                Bank.class.getName()));
        command.addAll(urls());
        bank = new ProcessBuilder(command)
                .redirectOutput(Redirect.appendTo(output.resolve("acknowledged").toFile()))
                .redirectError(Redirect.appendTo(output.resolve("errors").toFile()))
                .start();
    }

    private void killBank() {
        bank.destroyForcibly().onExit().join();
    }

    private void startProjection() {
        projection = log.feed(Bank.PREFIX + "*").follow(balances.bookmark(), balances);
    }

    private void assertProjectionRuns() {
        if (projection.ended().toCompletableFuture().isDone()) {
            join(projection.ended()); // throws the reason
            throw new AssertionError("The projection has ended");
        }
    }

    private void assertAllRun() throws IOException {
        assertProjectionRuns();
        assertThat(bank.isAlive())
                .as("the bank runs; its errors: %s", Files.readString(output.resolve("errors")))
                .isTrue();
    }

    /** Waits for transfers that the log stores from now on. */
    private void awaitProgress() {
        long end = join(log.end(Level.LINEARIZABLE)) + Bank.ACCOUNTS.size() + 2 * PROGRESS + 1;
        await("transfers are projected")
                .atMost(SOON)
                .failFast(this::assertAllRun)
                .until(() -> balances.bookmark().offset() >= end);
    }

    /**
     * Trims everything but the newest entry of each account, as soon as that removes entries of accounts.
     *
     * @return the new start of the log
     */
    private long trim() {
        long least = join(log.feed().readEnd(Level.LINEARIZABLE)).start() + Bank.ACCOUNTS.size() + 1;
        long before = await("every account has a newer entry")
                .atMost(SOON)
                .failFast(this::assertAllRun)
                .until(balances::oldestNeeded, needed -> needed >= least);
        assertThat(cluster.awaitLeader()
                        .client()
                        .post("/api/v1/trim", "{\"force\":true,\"before\":" + before + "}")
                        .status())
                .isEqualTo(200);
        return before;
    }

    /** Repeats the balance of each account in a new entry, unless a late transfer was faster. @return the end of the log */
    private long closeAccounts() {
        for (String name : Bank.ACCOUNTS) {
            FeedPage last = join(log.stream(name).readLast());
            String same =
                    new Booking(Booking.Kind.STATEMENT, Booking.newest(last).balance(), "-").message();
            Bank.isAcknowledged(log, new AtomicAppend().add(name, same).expect(name, last.next()));
        }
        return join(log.end(Level.LINEARIZABLE));
    }

    /** Compares the projection with the streams, and with a new read of the prefix, at one node. */
    private void assertSameAccounts(LibertyNode node, long start) {
        try (LogClient alone = LogClient.of(node.url())) {
            await(node.name() + " has trimmed its log")
                    .atMost(SOON)
                    .until(() -> join(alone.feed().readEnd(Level.LINEARIZABLE)).start() == start);
            Map<String, Long> ofStreams = new HashMap<>();
            for (String account : Bank.ACCOUNTS) {
                FeedPage all = join(alone.stream(account).readAll());
                assertThat(all.trimmed())
                        .as("%s is trimmed at %s", account, node.name())
                        .isTrue();
                ofStreams.put(account, Booking.newest(all).balance());
            }
            Map<String, Long> ofPrefix = new HashMap<>();
            FeedPage page = null;
            while (page == null || page.hasMore()) {
                Bookmark from = page == null ? Bookmark.START : page.next();
                page = join(alone.feed(Bank.PREFIX + "*").read(from, 100, Level.LINEARIZABLE));
                page.entries()
                        .forEach(entry -> ofPrefix.put(
                                entry.stream(), Booking.parse(entry.message()).balance()));
            }

            assertThat(ofStreams).as(node.name()).isEqualTo(ofPrefix).isEqualTo(balances.byAccount());
            assertThat(ofStreams.values().stream().mapToLong(Long::longValue).sum())
                    .isEqualTo(Bank.SUM);
            assertThat(join(alone.streams("", "", 100)))
                    .extracting(StreamInfo::name)
                    .isEqualTo(Bank.ACCOUNTS);
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
