package io.replicatedlog.connector;

import io.replicatedlog.client.Appended;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.consumer.AsyncEntryHandler;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.LogConsumer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A client whose answers and entries the test decides. Not thread-safe. */
final class ScriptedLog extends LogClient {

    static final Payloads JSON =
            new Payloads(any -> JsonBinding.ofPlatform().orElseThrow().mapper());

    /** Checks names, and sends no request. */
    private static final LogClient REAL = LogClient.of("http://127.0.0.1:1");

    final List<Append> appends = new ArrayList<>();
    CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);

    /** {@code null} before the start of a consumer. */
    ScriptedConsumer consumer;

    record Append(String stream, String message, CompletableFuture<Appended> answer) {}

    /** @param settings {@code attribute=value}, separated by commas */
    static Attributes attributes(String direction, String channel, String settings) {
        Map<String, String> values = new HashMap<>(Map.of("channel-name", channel));
        for (String setting : settings.isEmpty() ? new String[0] : settings.split(",")) {
            values.put(setting.split("=")[0], setting.split("=")[1]);
        }
        return new Attributes("mp.messaging." + direction + ".", name -> Optional.ofNullable(values.get(name)));
    }

    @Override
    public Feed feed(String streams) {
        return REAL.feed(streams);
    }

    @Override
    public LogStream stream(String name) {
        REAL.stream(name);
        return new LogStream() {
            @Override
            public CompletionStage<Appended> append(String message) {
                if (message.equals("too large")) {
                    throw new IllegalArgumentException("The message is too large");
                }
                Append append = new Append(name, message, new CompletableFuture<>());
                appends.add(append);
                return append.answer().copy();
            }
        };
    }

    @Override
    public CompletionStage<Void> ready() {
        return ready;
    }

    @Override
    public LogConsumer consumeAsync(String name, String streams, ConsumerOptions options, AsyncEntryHandler handler) {
        consumer = new ScriptedConsumer(name + " reads " + streams, handler);
        return consumer;
    }

    static final class ScriptedConsumer implements LogConsumer {
        final String assignment;
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        long demand;

        private final AsyncEntryHandler handler;

        ScriptedConsumer(String assignment, AsyncEntryHandler handler) {
            this.assignment = assignment;
            this.handler = handler;
        }

        /** @return the outcome of the attempt */
        CompletableFuture<?> deliver(String message) {
            demand--;
            try {
                return handler.handle(new Entry(message, "order-1", 7, 0, "log", 0, 1))
                        .toCompletableFuture();
            } catch (Exception | StackOverflowError e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public boolean isActive() {
            return !ended.isDone();
        }

        @Override
        public Optional<String> failure() {
            return Optional.empty();
        }

        @Override
        public void request(long entries) {
            demand += entries;
        }

        @Override
        public void stop() {
            ended.complete(null);
        }

        @Override
        public void close() {
            stop();
        }

        @Override
        public CompletionStage<Void> ended() {
            return ended.copy();
        }
    }

    private record Entry(
            String message, String stream, long offset, long timestamp, String logId, long generation, int attempt)
            implements Delivery {

        @Override
        public void append(String to, String output) {
            throw new UnsupportedOperationException();
        }
    }
}
