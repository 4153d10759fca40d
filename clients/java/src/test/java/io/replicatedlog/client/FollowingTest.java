package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedEvent.Trimmed;
import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.http.BearerToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowingTest {

    private static final long TIMEOUT_MS = 120_000;
    private static final String LOG = "log-1";

    private final ScriptedNodes nodes = new ScriptedNodes(3, true);
    private final Reader reader = new Reader();
    private final Following following = new Following(
            nodes.nodes(),
            new FeedEvents(Selection.WHOLE_LOG, new Bookmark(LOG, 5), passed -> {}),
            TIMEOUT_MS,
            reader,
            Runnable::run);

    /** Records the signals to a subscriber, in order. */
    private static final class Reader implements Flow.Subscriber<FeedEvent> {
        private final List<Object> signals = new ArrayList<>();
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription started) {
            subscription = started;
        }

        @Override
        public void onNext(FeedEvent event) {
            signals.add(event);
        }

        @Override
        public void onError(Throwable failure) {
            signals.add(failure);
        }

        @Override
        public void onComplete() {
            signals.add("complete");
        }
    }

    /** A node that sends one event after another, as far as the client requests. */
    private static final class Stream implements Flow.Subscription {
        private final Sent sent;
        private final Deque<String> events = new ArrayDeque<>();
        private long requested;

        private Stream(Sent sent) {
            this.sent = sent;
            sent.events().onSubscribe(this);
        }

        @Override
        public void request(long n) {
            requested += n;
        }

        @Override
        public void cancel() {}

        private Stream send(String name, long id, String data) {
            return send("event: " + name + "\nid: " + id + "\ndata: " + data + "\n\n");
        }

        private Stream entry(long offset, long epoch) {
            return send(
                    "entry",
                    offset,
                    "{\"offset\":" + offset + ",\"epoch\":" + epoch + ",\"timestamp\":9,\"message\":\"m\"}");
        }

        private Stream send(String text) {
            events.add(text);
            return flush();
        }

        private Stream flush() {
            while (requested > 0 && !events.isEmpty()) {
                requested--;
                sent.events().onNext(List.of(ByteBuffer.wrap(events.remove().getBytes(UTF_8))));
            }
            return this;
        }
    }

    private static Entry entry(long offset, long epoch) {
        return new Entry(LOG, offset, epoch, 9, "", "m");
    }

    private void start() {
        following.start().thenRun(() -> reader.signals.add("ended"));
    }

    private Stream follow(long demand) {
        start();
        reader.subscription.request(demand);
        return new Stream(nodes.next());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 5_000})
    void shouldWarnOnlyOfStreamsThatAlwaysBreakAtOnce(int lifeMs) {
        List<String> warnings = new ArrayList<>();
        Thread test = Thread.currentThread();
        Logger logger = Logger.getLogger(Following.class.getName());
        logger.setFilter(line -> Thread.currentThread() != test || !warnings.add(line.getMessage()));
        try {
            start();
            reader.subscription.request(1);
            for (long endMs = nodes.nowMs() + 60_000; nodes.nowMs() < endMs; ) {
                Stream stream = new Stream(nodes.awaitNext()).send(": end 5\n\n");
                nodes.advance(lifeMs);
                stream.send(": end 5\n\n").sent.events().onComplete();
            }
        } finally {
            logger.setFilter(null);
        }

        assertThat(warnings).hasSize(lifeMs == 100 ? 1 : 0).allMatch(line -> line.startsWith("Cannot follow"));
    }

    @Test
    void shouldReadOnlyRequestedEvents() {
        start();
        assertThat(nodes.isQuiet()).isTrue();

        reader.subscription.request(2);

        Sent sent = nodes.next();
        assertThat(sent.request().path()).isEqualTo("/api/v1/entries?from=5&level=committed");
        Stream stream = new Stream(sent).entry(5, 1).entry(6, 1).entry(7, 1);
        assertThat(reader.signals).containsExactly(entry(5, 1), entry(6, 1));
        assertThat(stream.events).as("events without a request").hasSize(1);

        reader.subscription.request(1);
        stream.flush();
        assertThat(reader.signals).endsWith(entry(7, 1));
    }

    @Test
    void shouldContinueOnAnotherNodeWhenTheStreamBreaks() {
        Stream first = follow(Long.MAX_VALUE).entry(5, 1).entry(6, 1);
        first.sent.events().onError(new IOException("reset"));

        Stream second = new Stream(nodes.awaitNext());

        assertThat(second.sent.node()).isNotEqualTo(first.sent.node());
        assertThat(second.sent.request().path()).contains("from=7&");
        second.entry(6, 1).entry(7, 1);
        first.entry(8, 1);
        assertThat(reader.signals).containsExactly(entry(5, 1), entry(6, 1), entry(7, 1));
    }

    @Test
    void shouldDeliverTheStartOfATrimmedLog() {
        follow(Long.MAX_VALUE).send("trimmed", 8, "{\"start\":9}").entry(9, 1);

        assertThat(reader.signals).containsExactly(new Trimmed(new Bookmark(LOG, 9)), entry(9, 1));
    }

    @Test
    void shouldLeaveASilentNode() {
        Stream silent = follow(Long.MAX_VALUE).entry(5, 1);
        nodes.advance(9_000);
        silent.send(": alive\n\n");
        nodes.advance(9_000);
        assertThat(nodes.isQuiet()).as("the node is alive").isTrue();

        nodes.advance(15_000);

        assertThat(silent.sent.reply()).isCancelled();
        assertThat(nodes.next().node()).isNotEqualTo(silent.sent.node());
    }

    @Test
    void shouldStayConnectedWithoutRequestsOfTheSubscriber() {
        Stream stream = follow(1).entry(5, 1);

        nodes.advance(60_000);

        assertThat(nodes.isQuiet()).isTrue();
        stream.sent.events().onComplete();
        nodes.advance(60_000);
        assertThat(nodes.isQuiet()).as("no request of the subscriber").isTrue();
        reader.subscription.request(1);
        new Stream(nodes.next()).entry(5, 1).entry(6, 1);
        assertThat(reader.signals).containsExactly(entry(5, 1), entry(6, 1));
    }

    @Test
    void shouldLeaveANodeThatSendsInvalidEvents() {
        Stream strange = follow(Long.MAX_VALUE).entry(5, 1).send("entry", 6, "<html>");

        Stream other = new Stream(nodes.awaitNext()).entry(5, 1).entry(6, 1);

        assertThat(other.sent.node()).isNotEqualTo(strange.sent.node());
        assertThat(reader.signals).containsExactly(entry(5, 1), entry(6, 1));
    }

    @Test
    void shouldWaitForALongEntryWhilePartsArrive() {
        Stream stream = follow(Long.MAX_VALUE);
        stream.send("event: entry\ndata: {\"offset\":5,\"epoch\":1,\"timestamp\":9,\"message\":\"");
        for (int part = 0; part < 10; part++) {
            nodes.advance(9_000);
            stream.send("m".repeat(100));
        }
        stream.send("\"}\n\n");

        assertThat(nodes.isQuiet()).isTrue();
        assertThat(reader.signals).containsExactly(new Entry(LOG, 5, 1, 9, "", "m".repeat(1_000)));
    }

    /** 401: the application can still renew its token; 429: the node has too many readers. */
    @ParameterizedTest
    @ValueSource(ints = {401, 429})
    void shouldConnectAgainAfterATemporaryRefusal(int status) {
        start();
        reader.subscription.request(Long.MAX_VALUE);
        nodes.next().answer(status, "");
        Stream first = new Stream(nodes.awaitNext()).entry(5, 1);
        first.sent.events().onComplete();
        nodes.awaitNext().answer(status, "");
        new Stream(nodes.awaitNext()).entry(5, 1).entry(6, 1);

        assertThat(reader.signals).containsExactly(entry(5, 1), entry(6, 1));
    }

    @Test
    void shouldWarnOnceIfNoNodeSendsAStream() {
        try (LogLines log = new LogLines(Following.class)) {
            start();
            reader.subscription.request(1);
            for (int ms = 0; ms < 60_000; ms += 100) {
                nodes.advance(100);
                while (!nodes.isQuiet()) {
                    nodes.next().answer(404, "<html>no such path</html>");
                }
            }

            assertThat(log.all()).singleElement().asString().contains("10 s", "http://n", "status 404");
        }
    }

    @Test
    void shouldFailOnlyAfterAWholeTimeoutWithoutAToken() {
        start();
        reader.subscription.request(Long.MAX_VALUE);
        supplyNoToken(TIMEOUT_MS - 10_000);
        new Stream(nodes.awaitNext()).entry(5, 1).sent.events().onComplete();
        supplyNoToken(TIMEOUT_MS - 10_000);
        assertThat(reader.signals).containsExactly(entry(5, 1));

        supplyNoToken(20_000);

        assertThat(reader.signals).hasSize(3).last().isEqualTo("ended");
        assertThat(reader.signals.get(1)).isInstanceOf(UnavailableException.class);
    }

    private void supplyNoToken(long durationMs) {
        Exception unusable = catchException(() -> BearerToken.from(() -> "in valid"));
        for (int ms = 0; ms < durationMs; ms += 100) {
            nodes.advance(100);
            while (!nodes.isQuiet()) {
                nodes.next().fail(unusable);
            }
        }
    }

    @Test
    void shouldFailAfterAFinalRefusal() {
        start();
        reader.subscription.request(1);
        nodes.next().refuse(403, "forbidden", "no");

        assertThat(reader.signals).hasSize(2).last().isEqualTo("ended");
        assertThat(reader.signals.get(0)).isInstanceOf(RefusedException.class);
    }

    @Test
    void shouldCompleteWhenTheClientIsClosed() {
        Stream stream = follow(Long.MAX_VALUE).entry(5, 1);

        following.close();

        assertThat(reader.signals).containsExactly(entry(5, 1), "complete", "ended");
        assertThat(stream.sent.reply()).isCancelled();
        stream.entry(6, 1);
        nodes.advance(60_000);
        assertThat(reader.signals).hasSize(3);
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldSendNoSignalAfterACancellation() {
        Stream stream = follow(Long.MAX_VALUE).entry(5, 1);

        reader.subscription.cancel();
        stream.entry(6, 1);
        following.close();

        assertThat(reader.signals).containsExactly(entry(5, 1), "ended");
    }

    @Test
    void shouldRejectARequestForZeroEvents() {
        start();
        reader.subscription.request(0);

        assertThat(reader.signals.get(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
