package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.util.stream.Stream;

/** The log as {@link CheckpointRules} and {@link ErasureSearch} use it. Each call blocks, is linearizable, and throws if the request fails. */
interface PositionLog {

    /** Reads the newest entry of the consumer's position stream, with the start and the end of the log. */
    FeedPage last();

    /** Reads a stream between two offsets that the log contains, including its erased entries. Fetches pages on demand. */
    Stream<FeedEvent.Entry> read(String stream, long from, long end);

    /** Returns the offset of the first entry of any stream with this or a later timestamp; at most the start of the log if all have one. */
    long offsetAt(long timeMs);

    /** Returns whether these streams contain an entry, erased or not. The log contains its offset. */
    boolean contains(String streams, EntryMark entry);

    /** @return false if the position stream has an entry from {@code expected} on */
    boolean append(String position, Bookmark expected);
}
