package io.replicatedlog.client.consumer;

import java.time.Duration;

/**
 * Options of a consumer. Immutable; each method returns new options:
 *
 * <pre>{@code
 * log.consume("billing", "orders", new ConsumerOptions().attempts(5), entry -> bill(entry.message()));
 * }</pre>
 */
public final class ConsumerOptions {

    static final Duration MAX_LEASE = Duration.ofHours(1);

    private static final int MAX_PARALLEL = 1_000;

    private final long leaseMs;
    private final int attempts;

    /** 0 for the default. */
    private final int maxUnacknowledged;

    private final int parallel;
    private final boolean isOnDemand;
    private final long closeTimeoutMs;
    private final int pauseAfter;
    private final boolean isFromEnd;
    private final boolean hasErasures;

    /** Creates the default options. */
    public ConsumerOptions() {
        this(15_000, Integer.MAX_VALUE, 0, 1, false, 10_000, Integer.MAX_VALUE, false, false);
    }

    private ConsumerOptions(
            long leaseMs,
            int attempts,
            int maxUnacknowledged,
            int parallel,
            boolean isOnDemand,
            long closeTimeoutMs,
            int pauseAfter,
            boolean isFromEnd,
            boolean hasErasures) {
        this.leaseMs = leaseMs;
        this.attempts = attempts;
        this.maxUnacknowledged = maxUnacknowledged;
        this.parallel = parallel;
        this.isOnDemand = isOnDemand;
        this.closeTimeoutMs = closeTimeoutMs;
        this.pauseAfter = pauseAfter;
        this.isFromEnd = isFromEnd;
        this.hasErasures = hasErasures;
    }

    /**
     * Sets how long this instance may be silent, while entries are unread, before another instance takes over.
     * Default: 15 s.
     *
     * @throws IllegalArgumentException if the time is not between 1 s and 1 h
     */
    public ConsumerOptions lease(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(MAX_LEASE) > 0) {
            throw new IllegalArgumentException("Invalid lease " + time + ": expected 1 s to 1 h");
        }
        return new ConsumerOptions(
                time.toMillis(),
                attempts,
                maxUnacknowledged,
                parallel,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /**
     * Sets how often an instance tries an entry. After the last failure the consumer records the entry in the stream
     * {@code failed:NAME}, and continues. An entry that ends the process is set aside, too, but not before it has done so twice.
     * Failures during a stop do not count, nor does a {@link HandlerUnavailableException}. Default: no limit, and one attempt for a
     * {@linkplain Consumers#retry(String) retried} entry.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions attempts(int limit) {
        return new ConsumerOptions(
                leaseMs,
                requirePositive("attempts", limit),
                maxUnacknowledged,
                parallel,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /**
     * Sets how many entries an {@link AsyncEntryHandler} or a {@link #parallel} handler receives from the oldest unacknowledged one on.
     * Default: 256; in parallel 10,000.
     * Large messages lower the number: together they have at most about 8 million characters.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions maxUnacknowledged(int entries) {
        return new ConsumerOptions(
                leaseMs,
                attempts,
                requirePositive("maxUnacknowledged", entries),
                parallel,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /**
     * Sets how many streams the consumer handles at once. The handler then runs on several threads. Within a stream, an entry begins only
     * when the one before has been acknowledged or set aside. A failing entry delays only its own stream, until the others are
     * {@link #maxUnacknowledged} entries ahead. The next owner may repeat that many entries. Default: 1, in the order of the log.
     *
     * @throws IllegalArgumentException if the number is not between 1 and 1,000
     */
    public ConsumerOptions parallel(int streams) {
        if (streams < 1 || streams > MAX_PARALLEL) {
            throw new IllegalArgumentException("Invalid parallel: expected 1 to " + MAX_PARALLEL + ", not " + streams);
        }
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                streams,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /** Makes the consumer call its handler only as often as {@link LogConsumer#request} has allowed. */
    public ConsumerOptions onDemand() {
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                parallel,
                true,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /**
     * Sets how long {@link LogConsumer#close} waits for unacknowledged entries. The next owner receives those again.
     * Default: 10 s.
     *
     * @throws IllegalArgumentException if the time is not between 0 and 1 h
     */
    public ConsumerOptions closeTimeout(Duration limit) {
        if (limit.isNegative() || limit.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("Invalid closeTimeout " + limit + ": expected 0 to 1 h");
        }
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                parallel,
                isOnDemand,
                limit.toMillis(),
                pauseAfter,
                isFromEnd,
                hasErasures);
    }

    /**
     * Sets how many entries in a row the consumer sets aside. It then treats further failures as an outage, until an entry is handled. So
     * a broken handler stops the consumer, and does not fail every entry. Default: no limit.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions pauseAfter(int entries) {
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                parallel,
                isOnDemand,
                closeTimeoutMs,
                requirePositive("pauseAfter", entries),
                isFromEnd,
                hasErasures);
    }

    /** Makes a consumer without a position begin at the end of the log, not at its start. A stored position always counts. */
    public ConsumerOptions fromEnd() {
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                parallel,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                true,
                hasErasures);
    }

    /**
     * Makes the handler also receive the {@linkplain Delivery#erasure erasures} that select its streams, in order with the entries. In
     * {@linkplain #parallel parallel}, an erasure waits for the earlier entries of its streams, and their later entries wait for it. An
     * erasure is never set aside. Nodes before release 0.6.0 refuse the reads of such a consumer.
     */
    public ConsumerOptions withErasures() {
        return new ConsumerOptions(
                leaseMs,
                attempts,
                maxUnacknowledged,
                parallel,
                isOnDemand,
                closeTimeoutMs,
                pauseAfter,
                isFromEnd,
                true);
    }

    boolean hasErasures() {
        return hasErasures;
    }

    private static int requirePositive(String option, int value) {
        if (value < 1) {
            throw new IllegalArgumentException("Invalid " + option + ": expected 1 or more, not " + value);
        }
        return value;
    }

    long leaseMs() {
        return leaseMs;
    }

    int attempts() {
        return attempts;
    }

    int maxUnacknowledged() {
        return maxUnacknowledged > 0 ? maxUnacknowledged : isParallel() ? 10_000 : 256;
    }

    int parallel() {
        return parallel;
    }

    boolean isParallel() {
        return parallel > 1;
    }

    boolean isOnDemand() {
        return isOnDemand;
    }

    int pauseAfter() {
        return pauseAfter;
    }

    boolean isFromEnd() {
        return isFromEnd;
    }

    long closeTimeoutMs() {
        return closeTimeoutMs;
    }
}
