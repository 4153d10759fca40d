package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.Attempt.Output;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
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

    /** Asks the running calls of the handler to end. */
    void interruptHandler();

    /** Asks the log about an entry, and runs the action if the entry is erased. A failed request has no effect. */
    void ifErased(FeedEvent.Entry entry, Runnable action);

    /** Reads the newest entry of the position's stream, linearizably. */
    void readPosition(Consumer<FeedPage> answer, Consumer<Failure> failure);

    /**
     * Appends the output and then the position, atomically, if the position's stream has no entry from {@code expected} on.
     *
     * @param answer receives the offset of the position
     */
    void append(
            List<Output> output, String position, Bookmark expected, LongConsumer answer, Consumer<Failure> failure);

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

    /** Receives the events of a subscription. */
    interface Reader {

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
