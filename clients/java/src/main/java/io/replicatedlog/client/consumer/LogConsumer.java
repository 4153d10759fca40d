package io.replicatedlog.client.consumer;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One running instance of a consumer. Of all instances with the same name, one is active and the others stand by.
 * An instance has one thread of its own, which keeps the program running until the instance is closed. Thread-safe.
 */
public interface LogConsumer extends AutoCloseable {

    /** Returns whether this instance owns the name, as far as it knows. Sends no request. */
    boolean isActive();

    /**
     * Returns why the consumer makes no progress, for a health check: the latest entry has failed or was set aside, the handler is unavailable, the log cannot be reached or
     * does not store the position, or the consumer has {@linkplain #ended ended} with a failure. Sends no request.
     */
    Optional<String> failure();

    /**
     * Allows further calls of the handler, if the consumer delivers {@linkplain ConsumerOptions#onDemand on demand}.
     * Each call of the handler uses one, also for an entry that is delivered again. The handler may call this method.
     *
     * @param entries {@link Long#MAX_VALUE} for no limit
     * @throws IllegalArgumentException if the number is less than 1
     */
    void request(long entries);

    /** Returns how many {@linkplain #request requested} calls are left; {@link Long#MAX_VALUE} for no limit. Sends no request. */
    default long demand() {
        return Long.MAX_VALUE;
    }

    /** Starts to {@linkplain #close close} the consumer, and returns at once. {@link #ended} completes afterwards. */
    void stop();

    /**
     * Stops the delivery, and waits for unacknowledged entries, at most for the
     * {@linkplain ConsumerOptions#closeTimeout time-out}. Then stores the position and releases the name, so that
     * another instance continues at once. Gives that up after 5 s. Closing the client closes its consumers.
     *
     * <p>If the handler calls this method, it returns at once, like {@link #stop}. The handler's entry is the last one,
     * and counts as usual.
     */
    @Override
    void close();

    /**
     * Completes when the consumer was closed. Completes exceptionally with a
     * {@link io.replicatedlog.client.RefusedException} if the consumer cannot work with its token, which needs the roles
     * {@code log-consumer:NAME}, {@code log-reader:STREAMS} for its input and {@code log-writer:STREAMS} for its output, or wider
     * ones; the consumer also logs that. Also completes exceptionally if an operator deletes the consumer, or an internal step
     * fails, as for lack of memory. After any other failure, such as a log that is read-only or
     * cannot be reached, the consumer logs a warning and tries again.
     */
    CompletionStage<Void> ended();
}
