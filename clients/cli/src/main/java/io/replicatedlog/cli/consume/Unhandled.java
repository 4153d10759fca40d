package io.replicatedlog.cli.consume;

import io.replicatedlog.client.consumer.RetryAfter;
import java.time.Duration;

/** A receiver has not handled an entry. The text of this exception is its message alone, because operators read it. */
final class Unhandled extends Exception implements RetryAfter {

    private static final long serialVersionUID = 1;

    private final Duration wait;

    Unhandled(String message) {
        this(message, null);
    }

    Unhandled(String message, Throwable cause) {
        this(message, cause, Duration.ZERO);
    }

    Unhandled(String message, Throwable cause, Duration wait) {
        super(message, cause, false, false);
        this.wait = wait;
    }

    @Override
    public Duration retryAfter() {
        return wait;
    }

    @Override
    public String toString() {
        return getMessage();
    }
}
