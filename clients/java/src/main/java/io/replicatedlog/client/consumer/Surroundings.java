package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.Attempt.Output;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.logging.Level;

/**
 * The clock, the log and the logger of {@link ConsumerRules}. No method blocks. Answers arrive later, one at a time, and
 * {@link ConsumerRules#advance} follows each. A request always gets an answer, at the latest that its time is over.
 */
interface Surroundings {

    /** Returns the time of a monotonic clock, from 0. */
    long nowMs();

    /** Returns the time since 1970, by a clock that may be wrong. */
    long wallClockMs();

    /** Asks a running call of the handler to end. */
    void interruptHandler(Attempt attempt);

    /** Reads entries again, linearizably, to find the erased ones. */
    void reread(String streams, Bookmark from, int most, Consumer<Reread> answer, Runnable failure);

    /** Sends the errors of failing entries to the primary, by their offsets. Gets no answer, and may be lost. */
    void reportErrors(Map<Long, String> errors);

    /** Reads the newest entry of the position's stream, linearizably. */
    void readPosition(Consumer<FeedPage> answer, Consumer<Failure> failure);

    /**
     * Appends the output and then the position, atomically, if the position's stream has no entry from {@code expected} on.
     *
     * @param answer receives the offset of the position
     */
    void append(
            List<Output> output, String position, Bookmark expected, LongConsumer answer, Consumer<Failure> failure);

    /** Lets later requests accept a log that lacks the entries which were read so far. Earlier requests still name those entries. */
    default void forgetEntries() {}

    /** Returns why the pending request has no answer, if that is known. */
    Optional<String> whyLate();

    /**
     * Follows streams. For the consumer's own {@code failed:NAME}, also reads the entry that each record names.
     *
     * @return ends the subscription; events may still arrive afterwards
     */
    Runnable follow(String streams, Bookmark from, Reader reader);

    /** @param cause {@code null} for none */
    void report(Level level, String text, Throwable cause);

    /**
     * The answer of {@link #reread}.
     *
     * @param end the answer covers the entries below this offset
     * @param committed the end of the log
     */
    record Reread(long end, long committed, LongPredicate isErased) {}

    /** Receives the events of a subscription. */
    interface Reader {

        /** Returns whether the reader needs the entry of a record in {@code failed:NAME}. Any thread may call this method. */
        boolean wants(long record);

        /** Returns whether {@link #accept} may be called. */
        boolean hasRoom();

        /**
         * @param toHandle the event's entry, or the one that a record names; {@code null} for none, and for an erased one
         * @param isLost true for a record whose entry is trimmed, and that has no copy
         */
        void accept(FeedEvent event, FeedEvent.Entry toHandle, boolean isLost);

        /** The subscription has ended. */
        void failed(Failure failure);
    }

    /** The failure of a request or a subscription. */
    record Failure(Kind kind, Throwable cause) {

        enum Kind {
            /** The condition does not hold. */
            MOVED,
            /** The log is another one. */
            REPLACED,
            /** The token lacks a role. */
            FORBIDDEN,
            /** The log has stored nothing, and would refuse the same request again. */
            REFUSED,
            /** The same request may succeed later. An append may be stored, now or later. */
            UNKNOWN
        }

        static Failure of(Throwable cause) {
            if (cause instanceof LogReplacedException) {
                return new Failure(Kind.REPLACED, cause);
            }
            if (cause instanceof RefusedException refused) {
                return new Failure(
                        switch (refused.status()) {
                            case 412 -> Kind.MOVED;
                            case 403 -> Kind.FORBIDDEN;
                            case 400, 413 -> Kind.REFUSED;
                            default -> refused.type().equals("too-many-streams") ? Kind.REFUSED : Kind.UNKNOWN;
                        },
                        cause);
            }
            return new Failure(cause instanceof IllegalArgumentException ? Kind.REFUSED : Kind.UNKNOWN, cause);
        }
    }
}
