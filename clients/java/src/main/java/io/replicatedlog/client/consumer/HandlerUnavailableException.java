package io.replicatedlog.client.consumer;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells a consumer that its handler cannot work on any entry now, for example because a database is down. The consumer waits,
 * repeats the entry, and counts no {@linkplain ConsumerOptions#attempts attempt}. The exception also counts as the cause of another
 * one.
 *
 * <p>The consumer stores the message with its position, where operators see it. So the message must not quote an entry.
 */
public final class HandlerUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** The depth up to which causes are examined; they may form a circle. */
    private static final int MAX_CAUSES = 20;

    /** @param why what the handler waits for */
    public HandlerUnavailableException(String why) {
        super(why);
    }

    /** @param why what the handler waits for */
    public HandlerUnavailableException(String why, Throwable cause) {
        super(why, cause);
    }

    /** Returns the reason, if this exception is the failure or one of its causes. */
    static Optional<String> reasonIn(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(HandlerUnavailableException.class::isInstance)
                .findFirst()
                .map(found -> Objects.requireNonNullElse(found.getMessage(), ""))
                .map(why -> why.isBlank() ? "it is unavailable" : why);
    }
}
