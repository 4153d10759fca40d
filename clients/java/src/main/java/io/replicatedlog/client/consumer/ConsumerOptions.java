package io.replicatedlog.client.consumer;

import io.replicatedlog.client.OutcomeUnknownException;
import io.replicatedlog.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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

    private final Values values;

    /** Never changed once options have them. */
    private static final class Values {
        long leaseMs = 15_000;
        long positionPeriodMs = 7_000;
        int attempts = Integer.MAX_VALUE;

        /** 0 for the default. */
        int maxUnacknowledged;

        int parallel = 1;
        boolean isOnDemand;
        long closeTimeoutMs = 10_000;
        int pauseAfter = Integer.MAX_VALUE;
        boolean isFromEnd;
        boolean hasErasures;
        List<Class<? extends Throwable>> outages = List.of();
        boolean hasJdbcOutages;
        Optional<CheckpointStore> checkpoints = Optional.empty();
    }

    /** Creates the default options. */
    public ConsumerOptions() {
        this(new Values());
    }

    private ConsumerOptions(Values values) {
        this.values = values;
    }

    private ConsumerOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.leaseMs = values.leaseMs;
        copy.positionPeriodMs = values.positionPeriodMs;
        copy.attempts = values.attempts;
        copy.maxUnacknowledged = values.maxUnacknowledged;
        copy.parallel = values.parallel;
        copy.isOnDemand = values.isOnDemand;
        copy.closeTimeoutMs = values.closeTimeoutMs;
        copy.pauseAfter = values.pauseAfter;
        copy.isFromEnd = values.isFromEnd;
        copy.hasErasures = values.hasErasures;
        copy.outages = values.outages;
        copy.hasJdbcOutages = values.hasJdbcOutages;
        copy.checkpoints = values.checkpoints;
        change.accept(copy);
        return new ConsumerOptions(copy);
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
        return with(copy -> copy.leaseMs = time.toMillis());
    }

    /**
     * Sets how often a consumer with little work stores its position. After a crash, the next owner repeats the entries of that time. A
     * position comes sooner after 100 entries, after a second of the handler's time, and after half of the lease. A
     * standby waits for the period, less a second, on top of the lease. Default: 7 s.
     *
     * @throws IllegalArgumentException if the time is not between 1 s and 30 s
     */
    public ConsumerOptions positionPeriod(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(Duration.ofSeconds(30)) > 0) {
            throw new IllegalArgumentException("Invalid positionPeriod " + time + ": expected 1 s to 30 s");
        }
        return with(copy -> copy.positionPeriodMs = time.toMillis());
    }

    /**
     * Sets how often an instance tries an entry. After the last failure the consumer records the entry in the stream
     * {@code failed:NAME}, and continues. An entry that ends the process is set aside, too, but not before it has done so twice.
     * Failures during a stop do not count, nor does an {@linkplain #outageOn outage}. Default: no limit, and one attempt for a
     * {@linkplain Consumers#retry(String) retried} entry.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions attempts(int limit) {
        return with(copy -> copy.attempts = requirePositive("attempts", limit));
    }

    /**
     * Sets how many entries an {@link AsyncEntryHandler} or a {@link #parallel} handler receives from the oldest unacknowledged one on.
     * Default: 256; in parallel 10,000.
     * Large messages lower the number: together they have at most about 8 million characters.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions maxUnacknowledged(int entries) {
        return with(copy -> copy.maxUnacknowledged = requirePositive("maxUnacknowledged", entries));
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
        return with(copy -> copy.parallel = streams);
    }

    /** Makes the consumer call its handler only as often as {@link LogConsumer#request} has allowed. */
    public ConsumerOptions onDemand() {
        return with(copy -> copy.isOnDemand = true);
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
        return with(copy -> copy.closeTimeoutMs = limit.toMillis());
    }

    /**
     * Sets how many entries in a row the consumer sets aside. It then treats further failures as an outage, until an entry is handled. So
     * a broken handler stops the consumer, and does not fail every entry. Default: no limit.
     *
     * @throws IllegalArgumentException if the number is less than 1
     */
    public ConsumerOptions pauseAfter(int entries) {
        return with(copy -> copy.pauseAfter = requirePositive("pauseAfter", entries));
    }

    /** Makes a consumer without a position begin at the end of the log, not at its start. A stored position always counts. */
    public ConsumerOptions fromEnd() {
        return with(copy -> copy.isFromEnd = true);
    }

    /** Undoes {@link #fromEnd}. */
    public ConsumerOptions fromStart() {
        return with(copy -> copy.isFromEnd = false);
    }

    /**
     * Makes the handler also receive the {@linkplain Delivery#erasure erasures} that select its streams, in order with the entries. In
     * {@linkplain #parallel parallel}, an erasure waits for the earlier entries of its streams, and their later entries wait for it. An
     * erasure is never set aside.
     */
    public ConsumerOptions withErasures() {
        return with(copy -> copy.hasErasures = true);
    }

    /** Undoes {@link #withErasures}. */
    public ConsumerOptions withoutErasures() {
        return with(copy -> copy.hasErasures = false);
    }

    /**
     * Adds a class of exceptions that mean an outage, as a {@link HandlerUnavailableException} does: the consumer waits, and counts no attempt.
     * Subclasses and causes count too. Operators see the name of the class, but not the message, which may quote an entry.
     */
    public ConsumerOptions outageOn(Class<? extends Throwable> type) {
        List<Class<? extends Throwable>> more = new ArrayList<>(values.outages);
        more.add(type);
        return with(copy -> copy.outages = List.copyOf(more));
    }

    /** Makes it an {@linkplain #outageOn outage} if the handler's database or its pool is unavailable. A violated constraint is no outage. */
    public ConsumerOptions outageOnJdbc() {
        return with(copy -> copy.hasJdbcOutages = true);
    }

    /** Makes it an {@linkplain #outageOn outage} if the log is unavailable for a call of the handler. A refusal is no outage. */
    public ConsumerOptions outageOnLog() {
        return outageOn(UnavailableException.class).outageOn(OutcomeUnknownException.class);
    }

    /** Makes the consumer store checkpoints in its database, and catch up after a restore. The inbox sets this option for you. */
    public ConsumerOptions checkpointsIn(CheckpointStore store) {
        return with(copy -> copy.checkpoints = Optional.of(store));
    }

    Optional<CheckpointStore> checkpoints() {
        return values.checkpoints;
    }

    /** Returns the reason, if a failure of the handler is an outage. */
    Optional<String> outageIn(Throwable failure) {
        return HandlerUnavailableException.reasonIn(failure)
                .or(() -> Causes.of(failure)
                        .filter(cause -> values.outages.stream().anyMatch(type -> type.isInstance(cause)))
                        .map(cause -> cause.getClass().getName())
                        .findFirst())
                .or(() -> values.hasJdbcOutages ? JdbcOutage.reasonIn(failure) : Optional.empty());
    }

    /** Returns whether the handler receives erasures. */
    public boolean hasErasures() {
        return values.hasErasures;
    }

    private static int requirePositive(String option, int value) {
        if (value < 1) {
            throw new IllegalArgumentException("Invalid " + option + ": expected 1 or more, not " + value);
        }
        return value;
    }

    long leaseMs() {
        return values.leaseMs;
    }

    /** The period delays a take-over, which a short lease asks to be quick. */
    long positionPeriodMs() {
        return Math.min(values.positionPeriodMs, values.leaseMs / 2);
    }

    int attempts() {
        return values.attempts;
    }

    int maxUnacknowledged() {
        return values.maxUnacknowledged > 0 ? values.maxUnacknowledged : isParallel() ? 10_000 : 256;
    }

    int parallel() {
        return values.parallel;
    }

    /** Returns whether the consumer keeps the order only within each stream. */
    public boolean isParallel() {
        return values.parallel > 1;
    }

    boolean isOnDemand() {
        return values.isOnDemand;
    }

    int pauseAfter() {
        return values.pauseAfter;
    }

    boolean isFromEnd() {
        return values.isFromEnd;
    }

    long closeTimeoutMs() {
        return values.closeTimeoutMs;
    }
}
