package io.replicatedlog.client.consumer;

import java.time.Instant;
import java.util.Optional;

/**
 * A consumer, as its newest position shows it. The position is up to a second behind a running instance.
 *
 * @param streams what the consumer reads; empty if the newest entry of its stream is no valid position
 * @param owner the instance that has stored the position, and may have died since; empty if it has released the name
 * @param position the consumer has handled all its entries below this offset; -1 without a valid position
 * @param oldestUnread the time of the consumer's first entry from the position on; empty if there is none
 * @param mayHaveLost true if the log was trimmed beyond the position, and may have had entries for the consumer there, or an inbox has found a loss after a restore. Stays true
 *     until an operator {@linkplain Consumers#dismiss(String) dismisses} the loss
 */
public record ConsumerStatus(
        String name,
        String streams,
        String owner,
        long position,
        long generation,
        Optional<Instant> oldestUnread,
        boolean mayHaveLost) {}
