package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.FeedEvent.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Feeds, whole streams and the list of streams over HTTP. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class FeedTest {

    private static final String LOG = "log-1";
    private static final String PAGE = "limit=10000&level=linearizable";

    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

    /** Each request without {@code /api/v1/}, followed by its header {@code Log-Id}. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private HttpNode node;
    private LogClient client;

    private record Answer(int status, String logId, String body) {}

    @BeforeEach
    void start() throws IOException {
        node = new HttpNode();
        node.answer("/api/v1/", exchange -> {
            requests.add(exchange.getRequestURI().toString().substring("/api/v1/".length()) + " "
                    + exchange.getRequestHeaders().getFirst("Log-Id"));
            Answer answer = answers.poll();
            if (answer == null) {
                node.awaitClose();
                return;
            }
            if (!answer.logId().isEmpty()) {
                exchange.getResponseHeaders().set("Log-Id", answer.logId());
            }
            exchange.getResponseHeaders()
                    .set("Content-Type", answer.body().startsWith("{") ? "application/json" : "text/event-stream");
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
        });
        client = LogClient.of(node.url());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private static String json(long offset) {
        return "{\"offset\":" + offset + ",\"epoch\":1,\"timestamp\":5,\"message\":\"m\",\"stream\":\"order-17\"}";
    }

    private static Entry entry(long offset) {
        return new Entry(LOG, offset, 1, 5, "order-17", "m");
    }

    /** A page of a log that has the offsets from 3 to 49. */
    private static String page(long next, String more, long... offsets) {
        return LongStream.of(offsets).mapToObj(FeedTest::json).collect(joining(",", "{\"entries\":[", "],"))
                + "\"next\":" + next + ",\"start\":3,\"committed\":50" + more + "}";
    }

    private static String event(String name, String data) {
        return "event: " + name + "\ndata: " + data + "\n\n";
    }

    private void answer(String body) {
        answers.add(new Answer(200, LOG, body));
    }

    private void refuse(int status, String type) {
        answers.add(new Answer(status, "", "{\"type\":\"urn:replicated-log:problem:" + type + "\"}"));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void shouldReadAPrefixOverAnEmptyPage() {
        answer(page(20, ""));
        answer(page(50, "", 30));
        Feed orders = client.feed("order-*");

        FeedPage first = join(orders.read(Bookmark.START, 5, Level.COMMITTED));
        FeedPage second = join(orders.read(first.next(), 5, Level.COMMITTED));

        assertThat(first.hasMore()).isTrue();
        assertThat(second).isEqualTo(new FeedPage(List.of(entry(30)), new Bookmark(LOG, 50), false, 3, 50));
        assertThat(second.hasMore()).isFalse();
        assertThat(requests)
                .containsExactly(
                        "entries?prefix=order-&limit=5&level=committed null",
                        "entries?prefix=order-&from=20&limit=5&level=committed log-1");
    }

    /** Only for one stream does a node report the loss itself. */
    @ParameterizedTest
    @CsvSource({"order-17, false", "order-*, true", "*, true"})
    void shouldSayThatAFeedMayHaveLostEntries(String streams, boolean isTrimmed) {
        answer(page(50, "", 30));

        assertThat(join(client.feed(streams).read(Bookmark.START, 5, Level.COMMITTED))
                        .trimmed())
                .isEqualTo(isTrimmed);
    }

    @Test
    void shouldKeepTheLogOfABookmarkAtANodeThatNamesNone() {
        answers.add(new Answer(200, "", page(50, "", 30)));

        FeedPage page = join(client.feed().read(new Bookmark(LOG, 7), 5, Level.COMMITTED));

        assertThat(page.next()).isEqualTo(new Bookmark(LOG, 50));
        assertThat(page.entries()).containsExactly(entry(30));
    }

    @Test
    void shouldReadAWholeStreamAgainIfATrimOvertakesTheRead() {
        answer(page(5, "", 4));
        refuse(410, "trimmed");
        refuse(503, "not-ready");
        answer(page(10, ",\"trimmed\":true", 9));
        answer(page(50, "", 30));

        assertThat(join(client.stream("order-17").readAll()))
                .isEqualTo(new FeedPage(List.of(entry(9), entry(30)), new Bookmark(LOG, 50), true, 3, 50));
        assertThat(requests)
                .startsWith("streams/order-17?" + PAGE + " null")
                .endsWith("streams/order-17?from=10&" + PAGE + " log-1");
    }

    @Test
    void shouldNotJoinThePagesOfTwoLogs() {
        answer(page(5, "", 4));
        refuse(409, "log-replaced");

        assertThatThrownBy(() -> join(client.stream("order-17").readAll()))
                .hasCauseInstanceOf(LogReplacedException.class);
    }

    @Test
    void shouldListStreams() {
        answer("{\"streams\":[{\"name\":\"a:2\",\"first\":8,\"last\":10}],\"next\":\"a:2\"}");

        assertThat(join(client.streams("a:", "a&", 1))).containsExactly(new StreamInfo("a:2", 8, 10));
        assertThat(requests).containsExactly("streams?prefix=a%3A&after=a%26&limit=1 null");
    }

    /** Each answer ends, as a broken connection does. */
    @Test
    void shouldFollowInTheFirstLogThroughBrokenConnections() throws InterruptedException {
        answer(event("position", "{\"next\":0}") + event("trimmed", "{\"start\":3}") + event("entry", json(9)));
        answer(event("position", "{\"next\":10}") + "id: 19\n\n" + event("position", "{\"next\":20}"));
        answer(event("entry", json(30)));
        List<FeedEvent> events = new CopyOnWriteArrayList<>();
        CountDownLatch four = new CountDownLatch(4);

        client.feed("order-*").follow(Bookmark.START, event -> {
            events.add(event);
            four.countDown();
        });
        four.await();

        assertThat(events)
                .containsExactly(
                        new FeedEvent.Trimmed(new Bookmark(LOG, 3)),
                        entry(9),
                        new FeedEvent.Progress(new Bookmark(LOG, 20)),
                        entry(30));
        assertThat(requests)
                .startsWith(
                        "entries?prefix=order-&from=0&level=committed null",
                        "entries?prefix=order-&from=10&level=committed log-1",
                        "entries?prefix=order-&from=20&level=committed log-1");
    }

    /** The first connection starts before the node has a log. A proxy may drop the header every time. */
    @ParameterizedTest
    @ValueSource(strings = {LOG, ""})
    void shouldAskOnceMoreForTheIdOfTheLog(String logId) {
        answers.add(new Answer(200, "", event("entry", json(9))));
        answers.add(new Answer(200, logId, event("entry", json(9))));
        CompletableFuture<FeedEvent> first = new CompletableFuture<>();

        client.feed().follow(Bookmark.START, first::complete);

        assertThat(first.join().bookmark()).isEqualTo(new Bookmark(logId, 10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAFollowerWhoseLogWasReplaced(boolean isConnected) {
        if (isConnected) {
            answer(event("cut", "{\"end\":0}") + event("entry", json(30)));
        } else {
            refuse(409, "log-replaced");
        }
        List<FeedEvent> events = new CopyOnWriteArrayList<>();

        Follower follower = client.feed("order-17").follow(new Bookmark(LOG, 7), events::add);

        assertThatThrownBy(() -> join(follower.ended())).hasCauseInstanceOf(LogReplacedException.class);
        assertThat(events).isEmpty();
        assertThat(requests).containsExactly("streams/order-17?from=7&level=committed log-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "**", "*a", "a*b", "a&*"})
    void shouldRejectInvalidSelections(String streams) {
        assertThatThrownBy(() -> client.feed(streams)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldRejectReadsOfUncommittedEntries() {
        assertThatThrownBy(() -> client.feed().read(Bookmark.START, 1, Level.LOCAL))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldSayThatAnyPageOfAStreamLackedErasedEntries() {
        answer(page(20, "", 10));
        answer(page(30, ",\"erased\":true"));
        answer(page(50, "", 40));
        answer(page(50, "", 40));

        assertThat(join(client.stream("order-17").readAll()).erased()).isTrue();
        assertThat(join(client.stream("order-17").readAll()).erased()).isFalse();
    }
}
