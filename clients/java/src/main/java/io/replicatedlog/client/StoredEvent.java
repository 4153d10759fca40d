package io.replicatedlog.client;

/**
 * An event as {@link Events} reads it.
 *
 * @param entry has the time, the writer and the message
 */
public record StoredEvent<E>(E data, FeedEvent.Entry entry) {
    public String stream() {
        return entry.stream();
    }

    public long offset() {
        return entry.offset();
    }

    /** Returns the place at which a reader continues after this event. */
    public Bookmark bookmark() {
        return entry.bookmark();
    }
}
