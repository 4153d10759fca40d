package io.replicatedlog.client.consumer;

/** An entry of the log, as the handler of a consumer receives it. Thread-safe. */
public interface Delivery {

    /** Returns the message of the entry. */
    String message();

    /** Returns the name of the entry's stream. */
    String stream();

    /** Returns the name in the token that appended the entry; empty if the log has not recorded one. */
    default String by() {
        return "";
    }

    /**
     * Returns whether this is an erasure, as {@link ConsumerOptions#withErasures} asks for. Its stream is {@code log:erasures}, and its
     * message is {@code {"streams":"order-17","before":9120}}, with a name or a prefix, or {@code {"offset":9120}}.
     */
    default boolean erasure() {
        return false;
    }

    /**
     * Returns which of your copies this erasure selects. Unlike the message, the result also holds for copies from before a restore of the
     * log. It reads the log, so call it once, on the handler's thread.
     *
     * @throws IllegalStateException if this entry is not an {@linkplain #erasure erasure}
     */
    default ErasedEntries erased() {
        throw new IllegalStateException("Entry " + offset() + " is not an erasure; check erasure() first");
    }

    /** Returns the offset of the entry in the log. */
    long offset();

    /** Returns the time at which the primary accepted the message, in milliseconds since 1970-01-01T00:00Z. */
    long timestamp();

    /** Returns the id of the log in which the entry was first appended. With the offset, it identifies the entry, also after a restore. */
    String logId();

    /**
     * Returns a number that starts at 0, and that each rewind of the consumer raises. An entry that a
     * {@linkplain Consumers#retry(String) retry} delivers has a negative generation of its own.
     *
     * <p>To write to PostgreSQL exactly once, use the inbox: {@code docs/develop/inbox.md}. For another database, keep a row with the highest
     * handled offset for each consumer, {@linkplain #logId log} and generation, and in {@linkplain ConsumerOptions#parallel parallel} for each
     * stream. Change it in the transaction of your data, and ignore an entry whose offset is not higher. An {@link AsyncEntryHandler}
     * then needs {@link ConsumerOptions#maxUnacknowledged} 1, or a later entry could raise the row while an earlier one fails.
     */
    long generation();

    /** Returns 1 for the first attempt at this entry, and one more after each failure. With limited attempts, the end of an owner counts as a failure. */
    int attempt();

    /**
     * Adds a message to the output of this entry. The log stores the output in one atomic append with the consumer's
     * position, so it stores the output once, however often the entry is delivered. A failed attempt has no output.
     * If the log refuses the output, the entry has failed. A rewind repeats the output, too.
     *
     * <p>Each stream receives its messages in the order of the calls. Messages for different streams have no order.
     *
     * @throws IllegalArgumentException if the log does not accept the name of the stream, or it starts with
     *     {@code consumer:}
     * @throws IllegalStateException if the handler has already acknowledged or failed this entry
     */
    void append(String stream, String message);
}
