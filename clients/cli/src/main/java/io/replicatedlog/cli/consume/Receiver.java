package io.replicatedlog.cli.consume;

import io.replicatedlog.client.consumer.EntryHandler;
import java.util.concurrent.CompletableFuture;

/** The handler of the command {@code consume}. Each attempt has a time limit. */
public interface Receiver extends EntryHandler, AutoCloseable {

    /** Fails an attempt that has not begun its work. Any thread may call this method. */
    default void stopWaiting() {}

    /** Fails if only a new process can handle entries again. Never completes otherwise. */
    default CompletableFuture<Void> broken() {
        return new CompletableFuture<>();
    }

    @Override
    default void close() {}
}
