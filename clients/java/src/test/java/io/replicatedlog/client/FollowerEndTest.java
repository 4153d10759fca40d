package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every kind of reader against every way to end it: no further event arrives. The reader runs inside a step of its subscription, so
 * each end has to wait behind entries that have already arrived.
 */
class FollowerEndTest {

    private enum Reader {
        HANDLER,
        SUBSCRIBER
    }

    private final ScriptedNodes nodes = new ScriptedNodes(1);
    private final LogClient client = new LogClient(
            new LogWriter(
                    new Appender(
                            nodes.nodes(), () -> "key", new Appender.Limits(1, 1, 1, 1, 1, false), nodes.completions()),
                    1,
                    1_000),
            new LogReader(nodes.nodes(), nodes::completions, 1_000),
            () -> {});
    private final LogLines log = new LogLines(Following.class);

    /** The offsets of the events, and the last signal to a subscriber. */
    private final List<Object> received = new ArrayList<>();

    private Runnable atFirstEntry;
    private Runnable close;
    private CompletableFuture<Void> ended;
    private Sent connection;

    @AfterEach
    void closeLog() {
        log.close();
    }

    private static Stream<Arguments> failures() {
        return Stream.of(Reader.values())
                .flatMap(reader -> Thrown.kinds().stream().map(thrown -> Arguments.of(reader, thrown)));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void shouldDeliverNothingAfterTheReaderHasThrown(Reader reader, Throwable thrown) {
        follow(reader, () -> Thrown.raise(thrown));

        assertThat(received).containsExactly(0L);
        assertThat(log.all()).singleElement().asString().contains("threw");
        if (reader != Reader.SUBSCRIBER) {
            assertThat(ended.handle((none, failure) -> failure)).isCompletedWithValue(thrown);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverNothingAfterTheReaderHasClosedItself(Reader reader) {
        follow(reader, () -> close.run());

        assertThat(received).containsExactly(0L);
        assertThat(reader == Reader.SUBSCRIBER || ended.isDone()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverNothingAfterAnotherThreadHasClosedTheReader(Reader reader) {
        follow(reader, () -> {
            CompletableFuture.runAsync(close, task -> new Thread(task).start()).join();
            received.add(ended != null && ended.isDone() ? "ended too early" : "closed");
        });

        assertThat(received).containsExactly(0L, "closed");
        assertThat(reader == Reader.SUBSCRIBER || ended.isDone()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverNoEventAfterTheClientIsClosed(Reader reader) {
        follow(reader, client::close);

        assertThat(received).isEqualTo(reader == Reader.SUBSCRIBER ? List.of(0L, "complete") : List.of(0L));
        assertThat(reader == Reader.SUBSCRIBER || ended.isDone()).isTrue();
    }

    @Test
    void shouldKeepAnInterruptFromTheNextEvent() {
        follow(Reader.HANDLER, () -> Thread.currentThread().interrupt());

        assertThat(received).containsExactly(0L, 1L, 2L);
    }

    @Test
    void shouldNotCompleteASubscriberThatHasThrown() {
        follow(Reader.SUBSCRIBER, () -> {
            client.close();
            throw new IllegalStateException("on purpose");
        });

        assertThat(received).containsExactly(0L);
    }

    /** Sends the entries 0 and 1 at once, and the entry 2 while the reader handles the entry 0. */
    private void follow(Reader reader, Runnable end) {
        atFirstEntry = () -> {
            send(2);
            end.run();
        };
        switch (reader) {
            case HANDLER -> watch(client.feed().follow(new Bookmark("log-1", 0), this::handle));
            case SUBSCRIBER -> client.feed().follow(new Bookmark("log-1", 0)).subscribe(new Subscriber());
        }
        connection = nodes.next();
        connection.events().onSubscribe(new Flow.Subscription() {
            @Override
            public void request(long n) {}

            @Override
            public void cancel() {}
        });
        send(0, 1);
        assertThat(connection.reply()).as("the connection").isCancelled();
    }

    private void watch(Follower follower) {
        close = follower::close;
        ended = follower.ended().toCompletableFuture();
    }

    private void send(long... offsets) {
        connection
                .events()
                .onNext(LongStream.of(offsets)
                        .mapToObj(offset -> "event: entry\nid: " + offset + "\ndata: {\"offset\":" + offset
                                + ",\"epoch\":1,\"timestamp\":0,\"message\":\"m\"}\n\n")
                        .map(event -> ByteBuffer.wrap(event.getBytes(UTF_8)))
                        .toList());
    }

    private void handle(FeedEvent event) {
        received.add(((FeedEvent.Entry) event).offset());
        if (Thread.currentThread().isInterrupted()) {
            received.add("interrupted");
        }
        if (received.size() == 1) {
            atFirstEntry.run();
        } else if (received.contains(2L)) {
            close.run();
        }
    }

    private final class Subscriber implements Flow.Subscriber<FeedEvent> {

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            close = subscription::cancel;
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(FeedEvent event) {
            handle(event);
        }

        @Override
        public void onError(Throwable failure) {
            received.add(failure);
        }

        @Override
        public void onComplete() {
            received.add("complete");
        }
    }
}
