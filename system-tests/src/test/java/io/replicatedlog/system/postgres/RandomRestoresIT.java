package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores three nodes with TLS and tokens three times: once completely, and twice up to a random offset. A writer, a follower, a
 * consumer, an outbox, a mirror, an inbox and a backup run throughout, and none is restarted.
 */
@Timeout(1_200)
@Alone
class RandomRestoresIT {

    /** As in the manual. */
    static final String LOST_EVENTS = """
            SELECT log_offset FROM inbox l WHERE consumer ^@ 'billing/lost/' AND NOT EXISTS (
                SELECT FROM inbox WHERE event_key = l.event_key AND consumer = replace(l.consumer, '/lost/', '/back/'))""";

    private final Random random = new Random(Seeds.FIRST);
    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<Program> programs = new ArrayList<>();

    /** The follower's copy, by offset, and the first offset of each range that it was told is lost. */
    private final NavigableMap<Long, String> followed = new ConcurrentSkipListMap<>();

    private final List<Long> losses = new CopyOnWriteArrayList<>();

    /** The messages that the consumer has received under each id. */
    private final Map<String, List<String>> consumed = new ConcurrentHashMap<>();

    /** The messages that the log must have, and those that a restore has lost for good. */
    private final List<String> expected = new ArrayList<>();

    private final List<String> lost = new ArrayList<>();

    @TempDir
    private Path folder;

    private SecuredCluster cluster;
    private DatabaseCommands commands;
    private LogClient log;
    private Db shop;
    private Db reports;
    private JdbcService billing;
    private int events;

    @AfterEach
    void stop() {
        programs.forEach(program -> System.out.println(program.command() + "\n" + program.printed()));
        Collections.reverse(started);
        Closing.all(started);
    }

    private <T extends AutoCloseable> T started(T one) {
        started.add(one);
        return one;
    }

    @Test
    void shouldContinueOrNameTheLostRange() throws Exception {
        startAll();
        int complete = random.nextInt(3);
        List<Long> forks = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            write(20 + random.nextInt(20));
            List<Entry> before = assertAllAgree();
            long until = round == complete
                    ? -1
                    : before.get(1 + random.nextInt(before.size() - 1)).offset();
            System.out.println("Round " + round + " restores up to " + until + " of "
                    + before.getLast().offset());

            restore(until);

            long fork = until < 0 ? -1 : lastFork();
            assertThat(fork).as("the start of the append at that offset").isLessThanOrEqualTo(until);
            if (fork >= 0) {
                forks.add(fork);
                before.stream()
                        .filter(entry ->
                                entry.offset() >= fork && entry.message().contains("direct"))
                        .forEach(entry -> lost.add(entry.message()));
                expected.removeAll(lost);
            }
            List<Entry> after = assertAllAgree();
            assertThat(after.stream().map(RandomRestoresIT::id))
                    .as("the ids of the entries that have survived")
                    .containsAll(before.stream()
                            .filter(entry -> fork < 0 || entry.offset() < fork)
                            .map(RandomRestoresIT::id)
                            .toList());
            assertThat(losses).isEqualTo(forks);
        }
        write(10);
        assertAllAgree();
        assertThat(programs).allMatch(Program::isAlive);
    }

    private void startAll() throws Exception {
        Postgres postgres = started(new Postgres());
        cluster = started(new SecuredCluster("random-restores", Map.of()));
        cluster.start();
        commands = started(new DatabaseCommands(cluster, DatabaseCommands.secondaryOf(cluster)));
        shop = postgres.newDatabase();
        reports = postgres.newDatabase();
        commands.outbox(shop.url(), "--create --once").output();
        commands.mirror(reports.url(), "--create --once").output();
        programs.add(commands.start(commands.outbox(shop.url(), "")));
        programs.add(commands.start(commands.mirror(reports.url(), "")));
        programs.add(commands.start(cluster.command("backup " + archive() + " --follow --every 1s", "log-backup")));
        billing = started(new JdbcService("billing", postgres.newDatabase(), cluster));
        billing.inbox.consume("billing", "order-*", JdbcService.QUICK, entry -> billing.save(entry.message()));
        log = started(LogClient.builder(
                        cluster.members.stream().map(SecuredCluster.Member::url).toArray(String[]::new))
                .sslContext(cluster.trust)
                .token(() -> cluster.tokens.named("services", "log-reader", "log-writer"))
                .build());
        log.consume(
                "plain",
                "order-*",
                JdbcService.QUICK,
                entry -> consumed.computeIfAbsent(
                                entry.logId() + ":" + entry.offset(), _ -> new CopyOnWriteArrayList<>())
                        .add(entry.message()));
        follow(Bookmark.START);
    }

    /** As the manual says. */
    private void follow(Bookmark from) {
        Bookmark[] place = {from};
        log.feed("order-*")
                .follow(from, event -> {
                    place[0] = event.bookmark();
                    if (event instanceof FeedEvent.Entry entry) {
                        followed.merge(entry.offset(), entry.message(), (first, second) -> first + " and " + second);
                    }
                })
                .ended()
                .exceptionally(failure -> {
                    if ((failure instanceof LogReplacedException ? failure : failure.getCause())
                            instanceof LogReplacedException replaced) {
                        long fork = replaced.lostFrom().orElseThrow();
                        losses.add(fork);
                        followed.tailMap(fork).clear();
                        follow(place[0].at(fork));
                    }
                    return null;
                });
    }

    private void write(int count) {
        IntStream.range(0, count).forEach(_ -> {
            boolean isDirect = random.nextBoolean();
            String stream = "order-" + random.nextInt(5);
            events++;
            String message = "{\"eventId\":\"" + (isDirect ? "direct-" : "outbox-") + events + "\"}";
            expected.add(message);
            if (isDirect) {
                log.stream(stream).append(message).toCompletableFuture().join();
            } else {
                shop.sql(insert(stream + " " + message));
            }
        });
    }

    private long lastFork() {
        return cluster.members
                .getFirst()
                .admin()
                .get("/api/v1/history")
                .json()
                .getJsonArray("forks")
                .getLast()
                .asJsonObject()
                .getInt("offset");
    }

    /** @param until -1 for all entries */
    private void restore(long until) {
        String logId =
                cluster.members.getFirst().admin().get("/api/v1/history").json().getString("logId");
        cluster.members.forEach(member -> member.node().freeze());
        cluster.members.forEach(member -> {
            member.node().kill();
            member.node().moveDataAway();
        });
        commands.of("restore --log-id " + logId + " " + archive() + " "
                        + cluster.members.getFirst().node().data() + (until < 0 ? "" : " --until " + until))
                .output();
        cluster.start();
    }

    /** Waits until every part has caught up, and returns the entries. */
    private List<Entry> assertAllAgree() {
        soon().untilAsserted(
                        () -> assertThat(entries()).map(Entry::message).containsExactlyInAnyOrderElementsOf(expected));
        List<Entry> entries = entries();
        List<String> messages = entries.stream().map(Entry::message).toList();
        soon().untilAsserted(() -> {
            assertThat(List.copyOf(followed.values())).as("the follower").isEqualTo(messages);
            assertThat(reports.sql("SELECT replace(data::text, ' ', '') FROM orders ORDER BY log_offset"))
                    .as("the mirror")
                    .isEqualTo(messages);
            assertThat(entries)
                    .as("the consumer")
                    .allSatisfy(entry -> assertThat(consumed.get(id(entry))).containsOnly(entry.message()));
            assertThat(billing.effects())
                    .as("the inbox")
                    .doesNotHaveDuplicates()
                    .hasSize(events);
            assertThat(billing.db.sql(LOST_EVENTS))
                    .as("the inbox's lost events")
                    .hasSameSizeAs(lost);
        });
        soon().untilAsserted(() -> assertThat(commands.of("read order-* --backup " + archive())
                        .output()
                        .lines()
                        .filter(line -> line.startsWith("{")))
                .as("the archive")
                .containsExactlyElementsOf(messages));
        return entries;
    }

    private List<Entry> entries() {
        return log.feed("order-*")
                .read(Bookmark.START, 10_000, Level.LINEARIZABLE)
                .toCompletableFuture()
                .join()
                .entries();
    }

    private static String id(Entry entry) {
        return entry.originLogId() + ":" + entry.offset();
    }

    private String archive() {
        return folder.resolve("archive") + "/";
    }
}
