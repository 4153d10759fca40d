package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.threads.Completions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** An appender with three scripted nodes. Callbacks run at once, on the thread of the test. */
abstract class AppenderFixture {

    static final long TIMEOUT_MS = 60_000;

    /** 3 messages and 1,000 bytes in a request; 10 messages and 500 bytes pending. */
    static final Appender.Limits LIMITS = new Appender.Limits(3, 1_000, 10, 500, TIMEOUT_MS, false);

    final ScriptedNodes nodes = new ScriptedNodes(3);
    private final AtomicInteger keys = new AtomicInteger();
    Appender appender = appender(LIMITS, nodes.completions());

    final Appender appender(Appender.Limits limits, Completions completions) {
        return new Appender(nodes.nodes(), () -> "key" + keys.incrementAndGet(), limits, completions);
    }

    final CompletableFuture<Appended> append(String message) {
        return append(message, new AppendOptions());
    }

    final CompletableFuture<Appended> append(String message, WriteConcern w) {
        return append(message, new AppendOptions().w(w));
    }

    final CompletableFuture<Appended> append(String message, AppendOptions options) {
        return append(message, "", options);
    }

    final CompletableFuture<Appended> append(String message, String stream, AppendOptions options) {
        return appender.append(message.getBytes(UTF_8), stream, options);
    }

    static Reason reason(CompletableFuture<?> stage) {
        return ((UnavailableException) failure(stage)).reason();
    }

    static Throwable failure(CompletableFuture<?> stage) {
        assertThat(stage).isCompletedExceptionally();
        return stage.handle((value, failure) -> failure).join();
    }
}
