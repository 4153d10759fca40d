package io.replicatedlog.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A running subscription whose events go to a handler. Created by
 * {@link Feed#follow(Bookmark, java.util.function.Consumer)}.
 */
public interface Follower extends AutoCloseable {

    /**
     * Stops the delivery of events. If the handler calls this method, the handler receives no further event. Another
     * thread does not wait for the handler: one call of the handler may be starting or running when this method returns.
     * That call is the last one, and {@link #ended} completes after it.
     */
    @Override
    void close();

    /**
     * Completes when the handler receives no more events, because the follower or its client was closed. Completes
     * exceptionally with the exception that the handler has thrown, or with a {@link LogException} if the log refuses
     * the read or the client has had no usable {@linkplain LogClientBuilder#token token} for its time-out.
     */
    CompletionStage<Void> ended();

    /** Returns why no node has sent events or heartbeats for 10 s, for a health check. Sends no request. */
    Optional<String> failure();

    /**
     * Returns whether erased entries of the stream or the prefix were left out so far. The result is true before the handler receives
     * the entries behind them. Check it before you decide from a state that the handler has built.
     */
    boolean erased();
}
