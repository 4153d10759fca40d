package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.FeedEvent.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pages and subscriptions over HTTP. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class LogClientReadTest {

    private HttpNode node;
    private LogClient client;

    @BeforeEach
    void start() throws IOException {
        node = new HttpNode();
        client = LogClient.of(node.url());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void shouldReadAPage() {
        node.answer("/api/v1/entries", exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).isEqualTo("from=7&limit=10&level=linearizable");
            HttpNode.send(
                    exchange,
                    200,
                    "{\"entries\":[{\"offset\":7,\"epoch\":3,\"timestamp\":5,\"message\":\"é\"}],\"next\":8,\"start\":1,\"end\":9,\"committed\":9}");
        });

        assertThat(client.feed()
                        .read(new Bookmark("", 7), 10, Level.LINEARIZABLE)
                        .toCompletableFuture()
                        .join())
                .isEqualTo(new FeedPage(List.of(new Entry("", 7, 3, 5, "", "é")), new Bookmark("", 8), false, 1, 9));
    }

    @Test
    void shouldReadTheEndOfUncommittedEntries() {
        node.answer("/api/v1/entries", exchange -> {
            assertThat(exchange.getRequestURI().getQuery()).isEqualTo("from=end&limit=1&level=local");
            HttpNode.send(exchange, 200, "{\"entries\":[],\"next\":9,\"start\":1,\"end\":9,\"committed\":7}");
        });

        assertThat(client.end(Level.LOCAL).toCompletableFuture().join()).isEqualTo(9);
    }

    @Test
    void shouldReportTheStartOfATrimmedLog() {
        node.answer(
                "/api/v1/entries",
                exchange -> HttpNode.send(
                        exchange,
                        410,
                        "{\"type\":\"urn:replicated-log:problem:trimmed\",\"detail\":\"gone\",\"start\":40}"));

        assertThat(client.feed()
                        .read(new Bookmark("", 0), 10, Level.COMMITTED)
                        .handle((page, failure) -> failure)
                        .toCompletableFuture()
                        .join())
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.type()).isEqualTo("trimmed");
                    assertThat(refused.start()).hasValue(40);
                });
    }

    @Test
    void shouldFollowThroughBrokenConnections() {
        node.answer("/api/v1/entries", exchange -> {
            long from = HttpNode.from(exchange);
            HttpNode.sendEntries(exchange, from, from + 3);
        });
        Offsets offsets = new Offsets(20);

        client.feed().follow(new Bookmark("", 4)).subscribe(offsets);

        assertThat(offsets.all.join()).isEqualTo(LongStream.range(4, 24).boxed().toList());
    }

    /** Requests one entry after another, until it has received a given number of them. */
    private static final class Offsets implements Flow.Subscriber<FeedEvent> {
        private final CompletableFuture<List<Long>> all = new CompletableFuture<>();
        private final List<Long> received = new ArrayList<>();
        private final int count;
        private Flow.Subscription subscription;

        private Offsets(int count) {
            this.count = count;
        }

        @Override
        public void onSubscribe(Flow.Subscription started) {
            subscription = started;
            started.request(1);
        }

        @Override
        public void onNext(FeedEvent event) {
            received.add(((Entry) event).offset());
            if (received.size() == count) {
                all.complete(received);
            } else {
                subscription.request(1);
            }
        }

        @Override
        public void onError(Throwable failure) {
            all.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}
    }

    @Test
    void shouldPassEventsToAHandlerUntilTheFollowerIsClosed() throws InterruptedException {
        node.answer("/api/v1/entries", exchange -> {
            HttpNode.sendEntries(exchange, 0, 3);
            exchange.getResponseBody().flush();
            node.awaitClose();
        });
        List<FeedEvent> handled = new CopyOnWriteArrayList<>();
        CountDownLatch three = new CountDownLatch(3);
        Follower follower = client.feed().follow(Bookmark.START, event -> {
            handled.add(event);
            three.countDown();
        });
        three.await();
        assertThat(follower.ended().toCompletableFuture()).isNotDone();

        follower.close();

        follower.ended().toCompletableFuture().join();
        assertThat(handled)
                .extracting(event -> event.bookmark().text())
                .containsExactly("1/log-1;0@1", "2/log-1;1@1", "3/log-1;2@1");
    }

    @Test
    void shouldEndAFollowerWhoseHandlerThrows() {
        node.answer("/api/v1/entries", exchange -> HttpNode.sendEntries(exchange, 0, 3));
        List<FeedEvent> handled = new CopyOnWriteArrayList<>();
        Follower follower = client.feed().follow(Bookmark.START, event -> {
            handled.add(event);
            throw new IllegalStateException("the database is down");
        });

        assertThatThrownBy(() -> follower.ended().toCompletableFuture().join())
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(handled).hasSize(1);
    }
}
