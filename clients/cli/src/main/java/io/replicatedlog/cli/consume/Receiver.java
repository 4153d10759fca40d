package io.replicatedlog.cli.consume;

import io.replicatedlog.client.consumer.EntryHandler;

/** The handler of the command {@code consume}. Each attempt has a time limit. */
public interface Receiver extends EntryHandler, AutoCloseable {

    /** Fails an attempt that has not begun its work. Any thread may call this method. */
    default void stopWaiting() {}

    @Override
    default void close() {}
}
