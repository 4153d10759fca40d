package io.replicatedlog.client;

/**
 * An event that a follower of the log receives. The offsets of successive entries increase by one, except after a
 * {@link Cut} or {@link Trimmed}, and except for a {@linkplain LogStream stream}, whose offsets have gaps.
 */
public sealed interface LogEvent {

    /**
     * An entry of the log. Two entries with the same offset and epoch are identical, unless one of them is erased.
     *
     * @param timestamp the time at which the primary accepted the message, in milliseconds since 1970-01-01T00:00Z
     */
    record Entry(long offset, long epoch, long timestamp, String message) implements LogEvent {

        /**
         * Returns the name in the token that appended this entry. Empty if the log has not recorded one, and for an entry that
         * the application has constructed. The name is no component, so {@code equals} ignores it.
         */
        public String by() {
            return ReadDetails.of(this).writer();
        }

        /**
         * Returns whether this entry was erased, so that its message is empty. Only reads of the whole log have such entries.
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
         * Returns the position of this entry. An application stores the position to continue after this entry later.
         */
        public Position position() {
            return new Position(offset, epoch);
        }
    }

    /**
     * Delivered entries are no longer in the log: a later primary did not have them, or the log was replaced. With
     * {@link Level#COMMITTED} only a replaced log causes this event.
     *
     * @param end the offset of the first removed entry; delivery resumes there
     */
    record Cut(long end) implements LogEvent {}

    /**
     * Entries were trimmed before their delivery.
     *
     * @param start the offset of the first remaining entry; delivery resumes there
     */
    record Trimmed(long start) implements LogEvent {}
}
