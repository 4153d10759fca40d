package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.History;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonStructure;
import java.util.Optional;

/** An event that a follower of a {@link Feed} receives. */
public sealed interface FeedEvent {

    /** Returns the place at which a reader continues after this event. */
    Bookmark bookmark();

    /**
     * A committed entry.
     *
     * @param logId the id of the entry's log; empty if the node has not sent it
     * @param timestamp the time at which the primary accepted the message, in milliseconds since 1970-01-01T00:00Z
     * @param stream the name of the entry's stream; empty for none
     */
    record Entry(String logId, long offset, long epoch, long timestamp, String stream, String message)
            implements FeedEvent {

        @Override
        public Bookmark bookmark() {
            return new Bookmark(logId, offset + 1)
                    .withLastEntry(offset < 0 || epoch <= 0 ? Position.START : new Position(offset, epoch));
        }

        /**
         * Returns the name in the token that appended this entry. Empty if the log has not recorded one, and for an entry that
         * the application has constructed. The name is no component, so {@code equals} ignores it.
         */
        public String by() {
            return ReadDetails.of(this).writer();
        }

        /**
         * Returns whether this entry was erased, so that its message is empty. Only the whole log and {@link Feed#withErased} have such entries.
         * As with {@link #by}, {@code equals} ignores the result.
         */
        public boolean erased() {
            return ReadDetails.of(this).erased();
        }

        /**
         * Returns whether this entry is an erasure, whose message selects the erased entries. False for a message that a client
         * has appended to the stream {@code log:erasures}. As with {@link #by}, {@code equals} ignores the result.
         */
        public boolean erasure() {
            return ReadDetails.of(this).erasure();
        }

        /**
         * Returns the id of the log in which this entry was first appended. Unlike {@link #logId}, it survives a restore, and so
         * identifies the entry together with its offset.
         */
        public String originLogId() {
            return History.of(logId).originOf(offset);
        }

        /** Parses the message. Empty unless it is one JSON object or array. */
        public Optional<JsonStructure> data() {
            return ClientJson.structure(message);
        }
    }

    /** The log was trimmed: the feed had, or may have had, entries before the bookmark that were not delivered. */
    record Trimmed(Bookmark bookmark) implements FeedEvent {}

    /**
     * The log has grown, but the feed has no further entry before the bookmark. A reader of a quiet feed that stores
     * this bookmark stays ahead of trims.
     */
    record Progress(Bookmark bookmark) implements FeedEvent {}
}
