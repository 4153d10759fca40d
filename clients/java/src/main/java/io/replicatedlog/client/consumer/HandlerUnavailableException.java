package io.replicatedlog.client.consumer;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tells a consumer that its handler cannot work on any entry now, for example because a database is down. The consumer waits,
 * repeats the entry, and counts no {@linkplain ConsumerOptions#attempts attempt}. The exception also counts as the cause of another
 * one.
 *
 * <p>The consumer stores the message with its position, where operators see it. So the message must not quote an entry.
 */
public final class HandlerUnavailableException extends RuntimeException implements RetryAfter {

    private static final long serialVersionUID = 1;

    private static final long MAX_WAIT_MS = 3_600_000;

    private final long retryAfterMs;

    /** @param why what the handler waits for */
    public HandlerUnavailableException(String why) {
        this(why, 0);
    }

    /** @param why what the handler waits for */
    public HandlerUnavailableException(String why, Throwable cause) {
        super(why, cause);
        this.retryAfterMs = 0;
    }

    private HandlerUnavailableException(String why, long retryAfterMs) {
        super(why);
        this.retryAfterMs = retryAfterMs;
    }

    /** Creates an exception that also says {@linkplain RetryAfter when to try again}. */
    public static HandlerUnavailableException after(Duration wait, String why) {
        return new HandlerUnavailableException(why, TimeUnit.MILLISECONDS.convert(wait));
    }

    @Override
    public Duration retryAfter() {
        return Duration.ofMillis(retryAfterMs);
    }

    /** Returns the reason, if this exception is the failure or one of its causes. */
    static Optional<String> reasonIn(Throwable failure) {
        return causeOf(failure, HandlerUnavailableException.class)
                .map(found -> Objects.requireNonNullElse(found.getMessage(), ""))
                .map(why -> why.isBlank() ? "it is unavailable" : why);
    }

    /** Returns the wait that the failure or one of its causes asks for; 0 for none. */
    static long waitMsIn(Throwable failure) {
        return causeOf(failure, RetryAfter.class)
                .map(RetryAfter::retryAfter)
                .map(wait -> Math.max(0, Math.min(MAX_WAIT_MS, TimeUnit.MILLISECONDS.convert(wait))))
                .orElse(0L);
    }

    private static <T> Optional<T> causeOf(Throwable failure, Class<T> type) {
        return Causes.of(failure).filter(type::isInstance).map(type::cast).findFirst();
    }
}
