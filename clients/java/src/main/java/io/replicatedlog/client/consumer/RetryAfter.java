package io.replicatedlog.client.consumer;

import java.time.Duration;

/** An exception of a handler that says when to try again, as the HTTP header of this name does. */
public interface RetryAfter {

    /**
     * Returns the least wait before the entry is delivered again. More than an hour counts as an hour. In a
     * {@linkplain ConsumerOptions#parallel parallel} consumer, the other streams continue unless they get such an answer too.
     */
    Duration retryAfter();
}
