package io.replicatedlog.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.json.MessageJson;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** The appends of a client and of its streams, from the check of a message to the wait at the close. Thread-safe. */
final class LogWriter {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger(LogClient.class.getName());

    private final Appender appender;
    private final int maxMessageBytes;
    private final long closeTimeoutMs;

    /** @param closeTimeoutMs the time that {@link #close} waits for appends */
    LogWriter(Appender appender, int maxMessageBytes, long closeTimeoutMs) {
        this.appender = appender;
        this.maxMessageBytes = maxMessageBytes;
        this.closeTimeoutMs = closeTimeoutMs;
    }

    /** @param stream the name of the message's stream; empty for none */
    CompletionStage<Appended> append(String message, String stream, AppendOptions options) {
        return appender.append(
                MessageJson.of(message, maxMessageBytes), stream, Objects.requireNonNull(options, "options"));
    }

    /** @param options a condition among them concerns the whole log */
    CompletionStage<Appended> append(AtomicAppend append, AppendOptions options) {
        byte[] members = append.json(maxMessageBytes);
        Bookmark origin;
        try {
            origin = append.origin(options.origin());
        } catch (LogReplacedException e) {
            return appender.refuse(e);
        }
        return appender.appendAtomic(
                members, append.messageCount(), origin.logId().isEmpty() ? options : options.from(origin));
    }

    /** @see Appender#turn */
    CompletableFuture<Void> turn() {
        return appender.turn();
    }

    /** @see Appender#inOrder */
    <T> CompletableFuture<T> inOrder(Supplier<CompletableFuture<T>> erasure) {
        return appender.inOrder(erasure);
    }

    CompletionStage<Void> ready() {
        return appender.ready();
    }

    Optional<String> failure() {
        return appender.failure();
    }

    /** Accepts no more appends, waits for the pending ones and their callbacks, and then fails those that remain. */
    void close() {
        try {
            appender.close().get(closeTimeoutMs, MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.warning(() -> "Closed after " + closeTimeoutMs
                    + " ms with pending appends or callbacks; the appends fail, and the callbacks run later");
        }
        appender.abort(Transport.CLOSED);
    }
}
