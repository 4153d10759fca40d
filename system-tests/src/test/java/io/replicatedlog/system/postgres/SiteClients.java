package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.insert;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredSites;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Every kind of client, each with the URLs of both sites: a writer and a consumer in Java, Python and Node, a follower, an outbox, a
 * mirror, an inbox and a backup. None is ever restarted. Only the test's thread calls it.
 */
final class SiteClients implements AutoCloseable {

    static final List<String> WRITERS = List.of("java", "python", "node");

    private static final String ORDERS = "order-*";

    /** The first offset of each range that the follower was told is lost. */
    final List<Long> losses = new CopyOnWriteArrayList<>();

    private final SecuredSites sites;
    private final String archive;
    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<Program> programs = new ArrayList<>();
    private final List<Program> writers = new ArrayList<>();
    private final List<Program> consumers = new ArrayList<>();
    private final Map<String, Long> appendedByJava = new ConcurrentHashMap<>();
    private final AtomicLong longestAppendMs = new AtomicLong();
    private final NavigableMap<Long, String> followed = new ConcurrentSkipListMap<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final List<String> rows = new ArrayList<>();

    private CompletableFuture<Void> javaWriter;
    private LogClient log;
    private Db shop;
    private Db reports;
    private JdbcService billing;

    SiteClients(SecuredSites sites, String archive) {
        this.sites = sites;
        this.archive = archive;
    }

    void start() throws IOException {
        Postgres postgres = started(new Postgres());
        DatabaseCommands commands = started(new DatabaseCommands(sites));
        // A backup ends if no node answers its first call in time, so it starts before the others take the processors.
        programs.add(commands.start(commands.of("backup " + archive + " --follow --every 2s", "log-backup")));
        soon().until(() -> !programs.getFirst().printed().lines().allMatch(line -> line.startsWith("Picked up")));
        shop = postgres.newDatabase();
        reports = postgres.newDatabase();
        embedded(commands.outbox(shop.url(), "--create --once")).output();
        embedded(commands.mirror(reports.url(), "--create --once")).output();
        programs.add(commands.start(commands.outbox(shop.url(), "")));
        programs.add(commands.start(commands.mirror(reports.url(), "")));

        writers.add(script(Program.python(), "-Bu", "system-tests/programs/sites/writer.py"));
        writers.add(script("node", "system-tests/programs/sites/writer.js"));
        consumers.add(script(Program.python(), "-Bu", "system-tests/programs/witness/witness.py", "consume"));
        consumers.add(script("node", "system-tests/programs/witness/witness.js", "consume"));

        billing = started(
                new JdbcService("billing", postgres.newDatabase(), sites.urls(), sites.authority(), sites.tokens));
        billing.inbox.consume("billing", ORDERS, JdbcService.QUICK, entry -> billing.save(entry.message()));
        log = connect();
        log.consume("java", ORDERS, JdbcService.QUICK, entry -> consumed.add(entry.message()));
        follow(Bookmark.START);
        LogClient writer = connect();
        javaWriter = CompletableFuture.runAsync(() -> write(writer), Thread.ofVirtual()::start);
    }

    /** A further client, whose calls outlast the loss of a site. */
    LogClient connect() {
        String token = serviceToken();
        return started(LogClient.builder(sites.urls().split(","))
                .sslContext(sites.trust)
                .token(() -> token)
                .timeout(Duration.ofMinutes(5))
                .build());
    }

    private String serviceToken() {
        return sites.tokens.named("services", "log-reader", "log-writer");
    }

    private <T extends AutoCloseable> T started(T one) {
        started.add(one);
        return one;
    }

    private Program script(String... command) {
        Program program = new Program(command).with("PYTHONPATH", "clients/python/src");
        programs.add(started(sites.connect(program, serviceToken()).start()));
        return program;
    }

    /** Ends with the first failure, at the latest when the client is closed. */
    private void write(LogClient writer) {
        for (int number = 0; ; number++) {
            long startNs = System.nanoTime();
            String key = "java-" + number;
            appendedByJava.put(order(key), append(writer, key));
            longestAppendMs.accumulateAndGet((System.nanoTime() - startNs) / 1_000_000, Math::max);
            Pause.ofMs(300);
        }
    }

    /** Appends the order of a key as the writers do, and returns its offset. */
    static long append(LogClient client, String key) {
        return client.stream("order-1")
                .append(order(key), new AppendOptions().key(key))
                .toCompletableFuture()
                .join()
                .offset();
    }

    static String order(String id) {
        return "{\"eventId\":\"" + id + "\"}";
    }

    /** As the manual says. */
    private void follow(Bookmark from) {
        Bookmark[] place = {from};
        log.feed(ORDERS)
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

    /** The offset of each message that a writer was told is stored. */
    Map<String, Long> acknowledged() {
        Map<String, Long> offsets = new HashMap<>(appendedByJava);
        writers.stream()
                .flatMap(writer -> writer.printed().lines())
                .filter(line -> line.matches("[0-9]+ \\{.*}"))
                .map(line -> line.split(" "))
                .forEach(words -> offsets.put(words[1], Long.valueOf(words[0])));
        return offsets;
    }

    /** The time of the Java writer's slowest append since the last call. */
    long takeLongestAppendMs() {
        return longestAppendMs.getAndSet(0);
    }

    /** Adds a row to the outbox, and waits until each writer has appended some more. */
    void awaitProgress() {
        rows.add(order("outbox-" + rows.size()));
        shop.sql(insert("order-1 " + rows.getLast()));
        Set<String> before = acknowledged().keySet();
        soon().failFast(this::assertRunning).untilAsserted(() -> {
            Set<String> added = new HashSet<>(acknowledged().keySet());
            added.removeAll(before);
            assertThat(WRITERS)
                    .allSatisfy(writer -> assertThat(added)
                            .filteredOn(message -> message.contains(writer))
                            .hasSizeGreaterThan(2));
        });
    }

    private void assertRunning() {
        assertThat(javaWriter).isNotDone();
        programs.forEach(program -> assertThat(program.isAlive())
                .as(() -> program.command() + " runs; it wrote:\n" + program.printed())
                .isTrue());
    }

    /**
     * Waits until every writer has made progress, and every reader has the log up to there. Fails if the log has a message twice.
     *
     * @return the acknowledged messages that the log lacks, with their offsets
     */
    Map<String, Long> awaitAgreement() {
        awaitProgress();
        soon().untilAsserted(() ->
                assertThat(entries()).map(Entry::message).as("the outbox").containsAll(rows));
        Map<String, Long> lost = acknowledged();
        List<Entry> entries = entries();
        List<String> messages = entries.stream().map(Entry::message).toList();
        assertThat(messages).as("the log").doesNotHaveDuplicates();
        entries.forEach(entry -> lost.remove(entry.message(), entry.offset()));

        soon().failFast(this::assertRunning)
                .untilAsserted(() -> assertRead(messages, entries.getLast().offset(), lost.keySet()));
        soon().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(embedded(sites.command("read " + ORDERS + " --backup " + archive))
                                .output()
                                .lines()
                                .filter(line -> line.startsWith("{")))
                        .as("the archive")
                        .startsWith(messages.toArray(String[]::new)));
        return lost;
    }

    private void assertRead(List<String> messages, long last, Set<String> lost) {
        assertThat(List.copyOf(followed.headMap(last, true).values()))
                .as("the follower")
                .isEqualTo(messages);
        assertThat(consumed).as("the consumer in Java").containsAll(messages);
        consumers.forEach(consumer -> assertThat(consumer.printed().lines())
                .as("the consumer %s", consumer.command())
                .containsAll(messages));
        assertThat(reports.sql("SELECT replace(data::text, ' ', '') FROM orders WHERE log_offset <= " + last
                        + " ORDER BY log_offset"))
                .as("the mirror")
                .isEqualTo(messages);
        List<String> effects = billing.effects();
        assertThat(effects).as("the inbox").doesNotHaveDuplicates().containsAll(messages);
        assertThat(billing.db.sql(RandomRestoresIT.LOST_EVENTS))
                .as("the inbox's lost events")
                .hasSameSizeAs(effects.stream().filter(lost::contains).toList());
    }

    private List<Entry> entries() {
        FeedPage page = log.feed(ORDERS)
                .read(Bookmark.START, 10_000, Level.LINEARIZABLE)
                .toCompletableFuture()
                .join();
        return page.entries();
    }

    @Override
    public void close() {
        programs.forEach(program -> {
            System.out.println(program.command());
            program.printed().lines().filter(line -> !line.endsWith("\"}")).forEach(System.out::println);
        });
        Closing.all(started.reversed());
    }
}
