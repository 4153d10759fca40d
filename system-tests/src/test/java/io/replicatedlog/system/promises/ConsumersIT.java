package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.EmbeddedCommand;
import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Consumers whose client knows only a secondary. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ConsumersIT extends SharedCluster.HealedBeforeEach {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** No instance takes over within a test, so one that continues was handed the name. */
    private static final ConsumerOptions LONG_LEASE = new ConsumerOptions().lease(Duration.ofHours(1));

    private final List<String> handled = new CopyOnWriteArrayList<>();
    private LogClient log;

    @BeforeEach
    void connect() {
        log = LogClient.of(cluster.secondary(1).url());
    }

    @AfterEach
    void disconnect() {
        log.close();
    }

    @Test
    void shouldHandOverAtTheCloseAndReplayAfterARewind() {
        long first = append("sale-1", "a");
        append("other", "not for it");
        append("sale-2", "b");
        LogConsumer one = log.consume("sales", "sale-*", LONG_LEASE, noting("one"));
        awaitHandled("one a 0", "one b 0");
        LogConsumer two = log.consume("sales", "sale-*", LONG_LEASE, noting("two"));
        append("sale-1", "c");
        awaitHandled("one c 0");
        assertThat(two.isActive()).isFalse();

        one.close();
        append("sale-3", "d");
        awaitHandled("two d 0");

        assertThat(new Consumers(log).rewind("sales", first + 1)).isEqualTo(1);
        awaitHandled("two b 1", "two c 1", "two d 1");
    }

    @Test
    void shouldStoreOutputOnceAndRecordWhatFailsForGood() {
        append("jobs", "good", "error", "too large", "last");

        log.consume("worker", "jobs", new ConsumerOptions().attempts(2), entry -> {
            entry.append("results", entry.message() + " " + entry.attempt());
            if (entry.message().equals("error")) {
                throw new StackOverflowError("half a pair: \ud83d");
            }
            if (entry.message().equals("too large")) {
                entry.append("results", "x".repeat(2 << 20));
            }
        });

        await().atMost(SOON).until(() -> messages("results").size() == 2);
        assertThat(messages("results")).containsExactly("good 1", "last 1");
        assertThat(messages("failed:worker"))
                .satisfiesExactly(
                        error -> assertThat(error)
                                .contains("\"attempts\":2", "StackOverflowError", "\"message\":\"error\""),
                        large -> assertThat(large).contains("refuses its output", "\"message\":\"too large\""));
    }

    @Test
    void shouldStorePositionsAsOftenAsTheCommandAsks() {
        try (Program command = Program.jar("consume", "often", "ticks", "--position-period", "1", "--", "cat")
                .with("REPLICATEDLOG_URL", cluster.secondary(1).url())
                .start()) {
            await().atMost(SOON).until(() -> !messages("consumer:often").isEmpty());
            for (int i = 0; i < 12; i++) {
                append("ticks", "tick");
                Pause.ofMs(500);
            }

            assertThat(messages("consumer:often")).as(command.printed()).hasSizeGreaterThan(3);
        }
    }

    @Test
    void shouldLetAHandlerCloseItsClient() {
        append("stops", "a", "stop", "b");
        LogClient own = LogClient.of(cluster.secondary(1).url());

        join(own.consume("stopper", "stops", LONG_LEASE, entry -> {
                    noting("one").handle(entry);
                    if (entry.message().equals("stop")) {
                        own.close();
                    }
                })
                .ended());

        log.consume("stopper", "stops", LONG_LEASE, noting("two"));
        awaitHandled("one a 0", "one stop 0", "two b 0");
    }

    private record Open(Delivery entry, CompletableFuture<Void> result) {}

    @Test
    void shouldStoreOnlyTheAcknowledgedPrefix() throws InterruptedException {
        append("tasks", "a", "b", "c", "d");
        BlockingQueue<Open> open = new LinkedBlockingQueue<>();
        LogConsumer consumer =
                log.consumeAsync("async", "tasks", LONG_LEASE.onDemand().closeTimeout(Duration.ZERO), entry -> {
                    CompletableFuture<Void> result = new CompletableFuture<>();
                    open.add(new Open(entry, result));
                    return result;
                });

        consumer.request(3);
        List<Open> three = List.of(open.take(), open.take(), open.take());
        three.get(2).result().complete(null);
        three.get(0).result().complete(null);
        await().atMost(SOON)
                .until(() -> new Consumers(log)
                        .list().stream()
                                .anyMatch(status -> status.name().equals("async")
                                        && status.position()
                                                == three.get(1).entry().offset()));
        consumer.close();

        assertThat(open).isEmpty();
        log.consume("async", "tasks", LONG_LEASE, noting("two"));
        awaitHandled("two b 0", "two c 0", "two d 0");
    }

    @Test
    void shouldCatchUpWithMoreThanItHolds() {
        List<String> many = IntStream.range(0, 9_000).mapToObj(String::valueOf).toList();
        append("many", many.toArray(String[]::new));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();

        log.consume("counter", "many", entry -> received.add(entry.message()));

        await().atMost(SOON).until(() -> received.size() >= many.size());
        assertThat(List.copyOf(received)).isEqualTo(many);
    }

    @Test
    void shouldContinueAfterATrimAndInANewLog() {
        append("kept", "handled");
        LogConsumer one = log.consume("keeper", "kept", LONG_LEASE, noting("one"));
        awaitHandled("one handled 0");
        one.close();
        long start = append("kept", "lost", "left") + 1;
        assertThat(primary.post("/api/v1/trim", "{\"force\":true,\"before\":" + start + "}")
                        .status())
                .isEqualTo(200);
        await().atMost(SOON).until(() -> cluster.secondary(1).client().cluster().getInt("start") == start);

        try (LogLines lines = new LogLines(LogConsumer.class)) {
            log.consume("keeper", "kept", LONG_LEASE, noting("two"));
            awaitHandled("two left 0");
            await().atMost(SOON).until(() -> lines.all().toString().contains("may have lost entries"));
        }

        assertThat(primary.post("/api/test/clean", "").status()).isEqualTo(200);
        primary.append("kept", "new", 3, 60_000);
        awaitHandled("two new 0");
    }

    @Test
    void shouldShowAConsumerWithoutInstancesToOperators() {
        append("seen", "handled");
        LogConsumer consumer = log.consume("watched", "seen*", noting("one"));
        awaitHandled("one handled 0");
        awaitMetric("owner\\{consumer=\"watched\".*owner=\"\\S+\".* 1.0", true);
        consumer.close();
        long unread = append("seen-2", "unread");
        long unreadMs = join(log.stream("seen-2").readLast()).entries().get(0).timestamp();

        awaitMetric("unread_age_seconds\\{consumer=\"watched\".* [1-9].*", true);
        awaitMetric("owner\\{consumer=\"watched\".*", false);
        assertThat(command("consumers")).containsPattern("watched +seen\\* +- +\\d+ +0 +\\d+[sm] +1\n");
        assertThat(command(
                        "consumers",
                        "rewind",
                        "watched",
                        "--since",
                        Instant.ofEpochMilli(unreadMs).toString()))
                .isEqualTo("watched continues at offset " + unread + ", in generation 1\n");
        assertThat(command("consumers", "--json"))
                .contains("{\"name\":\"watched\",\"streams\":\"seen*\",\"position\":" + unread
                        + ",\"generation\":1,\"oldestUnread\":" + unreadMs + ",");
    }

    @Test
    void shouldShowAConsumerThatATrimHasOvertakenUntilItIsDismissedOrDeleted() {
        new Consumers(log).rewind("late", "late-*", append("late-1", "lost"));
        awaitMetric("lost\\{consumer=\"late\".* 0.0", true);
        long start = append("other", "kept");
        assertThat(primary.post("/api/v1/trim", "{\"force\":true,\"before\":" + start + "}")
                        .status())
                .isEqualTo(200);

        awaitMetric("lost\\{consumer=\"late\".* 1.0", true);
        await().atMost(SOON).until(() -> new Consumers(log).report("late").isPresent());
        assertThat(command("consumers")).containsPattern("late .* may have lost entries\n");
        command("consumers", "dismiss", "late");
        awaitMetric("lost\\{consumer=\"late\".* 0.0", true);

        LogConsumer running = log.consume("late", "late-*", noting("one"));
        await().atMost(SOON).until(running::isActive);
        assertThat(command("consumers", "delete", "late")).startsWith("late is deleted");
        assertThat(running.ended()).failsWithin(SOON);
        awaitMetric("position\\{consumer=\"late\".*", false);
        assertThat(command("consumers")).doesNotContain("late");
    }

    @Test
    void shouldLetADistantOperatorRewindABusyConsumer() {
        long first = append("busy", Collections.nCopies(5_000, "work").toArray(String[]::new));
        AtomicLong generation = new AtomicLong(-1);
        log.consume("busy", "busy", entry -> {
            Pause.ofMs(20);
            entry.append("busy-results", entry.message());
            generation.set(entry.generation());
        });
        await().atMost(SOON).until(() -> generation.get() == 0);

        try (FaultyLink link = new FaultyLink(cluster.secondary(1).url());
                LogClient distant = LogClient.of(link.url())) {
            link.there.delay(40);
            link.back.delay(40);
            assertThat(new Consumers(distant).rewind("busy", first)).isEqualTo(1);
        }
        await().atMost(SOON).until(() -> generation.get() == 1);
    }

    @Test
    void shouldContinueAfterARewindPastAHandlerThatHangs() {
        long hanging = append("stuck", "hang", "next");
        log.consume("stuck", "stuck", new ConsumerOptions().lease(Duration.ofSeconds(3)), entry -> {
            noting("one").handle(entry);
            if (entry.offset() == hanging) {
                new CountDownLatch(1).await();
            }
        });
        awaitHandled("one hang 0");

        new Consumers(log).rewind("stuck", hanging + 1);

        awaitHandled("one next 1");
    }

    @Test
    void shouldShowAFailingEntryAndSetItAsideBesideABusyOwner() {
        long bad = append("mixed-0", "bad");
        append("mixed-1", Collections.nCopies(5_000, "work").toArray(String[]::new));
        log.consume("mixed", "mixed-*", new ConsumerOptions().parallel(2), entry -> {
            if (entry.offset() == bad) {
                throw new IllegalStateException("no account");
            }
            Pause.ofMs(5);
            entry.append("mixed.results", entry.message());
            handled.add(entry.offset() + " " + entry.generation());
        });
        awaitMetric("failing_entries\\{consumer=\"mixed\".* 1.0", true);
        assertThat(command("consumers"))
                .containsPattern("mixed .* entry " + bad + " of mixed-0 has failed .*: .*no account\n");

        new Consumers(log).setAside("mixed", bad);
        await().atMost(SOON).until(() -> !messages("mixed.results").isEmpty());
        for (int i = 0; i < 20; i++) { // the owner now stores a position every 50 ms
            assertThat(new Consumers(log).retry("mixed")).isOne();
        }

        assertThat(handled).doesNotHaveDuplicates().allMatch(line -> line.endsWith(" 0"));
        assertThat(command("consumers", "rewind", "mixed", "--to", "end", "--dry-run"))
                .containsPattern("would pass [0-9,]+ unhandled entries from offset \\d+ on; nothing was changed");
    }

    private void awaitMetric(String pattern, boolean isThere) {
        await().atMost(SOON)
                .until(() -> isThere
                        == primary.get("/metrics?scope=application")
                                .body()
                                .lines()
                                .anyMatch(line -> line.matches("replicatedlog_consumer_" + pattern)));
    }

    /** Runs a command of {@code replicated-log}, and returns its output. */
    private static String command(String... arguments) {
        return new EmbeddedCommand(arguments)
                .with("REPLICATEDLOG_URL", cluster.secondary(1).url())
                .output();
    }

    private EntryHandler noting(String instance) {
        return entry -> handled.add(instance + " " + entry.message() + " " + entry.generation());
    }

    private void awaitHandled(String... expected) {
        await().atMost(SOON).until(() -> handled.size() >= expected.length);
        assertThat(handled).containsExactly(expected);
        handled.clear();
    }

    private long append(String stream, String... messages) {
        return join(log.stream(stream).appendAll(List.of(messages), new AppendOptions()))
                .offset();
    }

    private List<String> messages(String stream) {
        return join(log.stream(stream).readAll()).entries().stream()
                .map(FeedEvent.Entry::message)
                .toList();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
