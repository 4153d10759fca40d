package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the client sends after a restore, and what it makes of the answers. {@code clients/scenarios.txt} has the same on real nodes. */
class RestoredLogTest {

    private static final String ENTRIES =
            "{\"entries\":[{\"offset\":4,\"epoch\":1,\"timestamp\":9,\"message\":\"old\"},"
                    + "{\"offset\":5,\"epoch\":2,\"timestamp\":9,\"message\":\"new\"}],\"next\":6,\"start\":0,\"committed\":6}";

    /** New ids for each test, because the clients of a process share what nodes say of a log. */
    private final String parent = UUID.randomUUID().toString();

    private final String child = UUID.randomUUID().toString();
    private final String forks = "5/" + parent;

    private final HttpNode old = new HttpNode();
    private final HttpNode restored = new HttpNode();
    private final List<String> places = new CopyOnWriteArrayList<>();

    RestoredLogTest() throws IOException {
        // Only for the exception of the fields.
    }

    @AfterEach
    void stopNodes() {
        old.close();
        restored.close();
    }

    private static void name(HttpExchange exchange, String logId, String forks) {
        exchange.getResponseHeaders().set("Log-Id", logId);
        if (!forks.isEmpty()) {
            exchange.getResponseHeaders().set("Log-Forks", forks);
        }
    }

    private static void serve(HttpNode node, String logId, String forks) {
        node.answer("/api/v1/history", exchange -> {
            name(exchange, logId, forks);
            HttpNode.send(exchange, 200, "{}");
        });
        node.answer("/api/v1/append", exchange -> {
            String known = exchange.getRequestHeaders().getFirst("Log-Known");
            if (known == null || (forks + logId).contains(known)) {
                name(exchange, logId, forks);
                node.append(exchange);
            } else {
                HttpNode.send(exchange, 421, ScriptedNodes.problem(421, "wrong-log", "no"));
            }
        });
    }

    private void answerReads(int status, String body) {
        restored.answer("/api/v1/", exchange -> {
            places.add(exchange.getRequestHeaders().getFirst("Log-Place"));
            name(exchange, child, forks);
            HttpNode.send(exchange, status, body);
        });
    }

    private static FeedPage read(LogClient log, Bookmark from) {
        return log.feed().read(from, 10, Level.COMMITTED).toCompletableFuture().join();
    }

    @Test
    void shouldContinueInARestoredLogAndKeepTheIdsOfOldEntries() {
        answerReads(200, ENTRIES);
        try (LogClient log = LogClient.builder(restored.url()).build()) {
            FeedPage page = read(log, new Bookmark(parent, 4));
            read(log, page.next());

            assertThat(page.entries()).map(FeedEvent.Entry::originLogId).containsExactly(parent, child);
            assertThat(places).containsExactly("4/" + parent, forks + ",6/" + child);
            assertThat(page.entries().getLast().bookmark().text()).isEqualTo("6/" + child + ";5@2;" + forks);
        }
    }

    @Test
    void shouldSendTheForksOfAStoredBookmarkButTrustOnlyANodeForIds() {
        String sibling = UUID.randomUUID().toString();
        answerReads(200, ENTRIES);
        try (LogClient log = LogClient.builder(restored.url()).build()) {
            read(log, Bookmark.parse("3/" + sibling + ";2@1;7/" + parent));

            assertThat(places).containsExactly("7/" + parent + ",3/" + sibling);
            assertThat(new FeedEvent.Entry(sibling, 2, 1, 9, "", "m").originLogId())
                    .isEqualTo(sibling);
        }
    }

    @Test
    void shouldNameTheLostRange() {
        answerReads(409, "{\"type\":\"urn:replicated-log:problem:log-replaced\",\"lostFrom\":5,\"lostBefore\":9}");
        try (LogClient log = LogClient.builder(restored.url()).build()) {
            assertThatThrownBy(() -> read(log, new Bookmark(parent, 9)))
                    .cause()
                    .isInstanceOfSatisfying(LogReplacedException.class, lost -> {
                        assertThat(lost.lostFrom()).hasValue(5);
                        assertThat(lost.lostBefore()).hasValue(9);
                    });
        }
    }

    @Test
    void shouldJoinConditionsFromBeforeAndAfterAForkOnlyIfNoneIsBeyondIt() {
        Bookmark newer = Bookmark.parse("8/" + child + ";7@2;" + forks);

        assertThat(new Bookmark(parent, 5).furthest(newer).text()).isEqualTo(newer.text());
        assertThatThrownBy(() -> newer.furthest(new Bookmark(parent, 6))).isInstanceOf(LogReplacedException.class);
    }

    @Test
    void shouldRefuseADecisionThatStartsBeyondTheEnd() {
        answerReads(200, "{\"entries\":[],\"next\":9,\"start\":0,\"committed\":6}");
        try (LogClient log = LogClient.builder(restored.url()).build()) {
            assertThatThrownBy(() -> log.decide(
                                    List.of("a"),
                                    new DecideOptions().startAt("a", 9),
                                    _ -> new AtomicAppend().add("a", "m"))
                            .toCompletableFuture()
                            .join())
                    .cause()
                    .isInstanceOfSatisfying(
                            LogReplacedException.class,
                            lost -> assertThat(lost.lostFrom()).hasValue(6));
        }
    }

    @Test
    void shouldResumeAFollowerInTheRestoredLog() {
        restored.answer("/api/v1/entries", exchange -> {
            places.add(exchange.getRequestHeaders().getFirst("Log-Place"));
            name(exchange, child, forks);
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("event: entry\ndata: {\"offset\":5,\"epoch\":2,\"timestamp\":0,\"message\":\"m\"}\n\n"
                            .getBytes(UTF_8));
        });
        try (LogClient log = LogClient.builder(restored.url()).build()) {
            log.feed().follow(new Bookmark(parent, 5), _ -> {});

            await().until(() -> places.size() > 1);
            assertThat(places).startsWith("5/" + parent, forks + ",6/" + child);
        }
    }

    @Test
    void shouldAppendOnlyToTheDescendant() {
        serve(old, parent, "");
        serve(restored, child, forks);

        IntStream.range(0, 8)
                .forEach(
                        _ -> { // each client begins at a random node
                            try (LogClient log =
                                    LogClient.builder(old.url(), restored.url()).build()) {
                                log.append("m").toCompletableFuture().join();
                            }
                        });

        assertThat(old.log()).isEmpty();
        assertThat(restored.log()).hasSize(8);
    }

    @Test
    void shouldNotReturnToTheAncestorWhileTheDescendantIsDown() {
        serve(old, parent, "");
        serve(restored, child, forks);
        try (LogClient log = LogClient.builder(old.url(), restored.url())
                .timeout(Duration.ofSeconds(1))
                .build()) {
            log.append("first").toCompletableFuture().join();
            restored.close();

            assertThatThrownBy(log.append("second").toCompletableFuture()::join).hasCauseInstanceOf(LogException.class);
            assertThat(old.log()).isEmpty();
        }
    }

    @Test
    void shouldRefuseTwoUnrelatedLogsAndNameBoth() {
        serve(old, parent, "");
        serve(restored, child, "");
        try (LogClient log = LogClient.builder(old.url(), restored.url()).build()) {
            assertThatThrownBy(log.append("m").toCompletableFuture()::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.type()).isEqualTo("several-logs"))
                    .hasMessageContainingAll(parent, child, old.url(), restored.url());
            assertThat(old.log()).isEmpty();
            assertThat(restored.log()).isEmpty();
        }
    }
}
