package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.Delivery;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;

/** Counts the duplicates of one consumer. It logs the first redelivery, and the first entry that repeats another one's id. Thread-safe. */
final class DroppedDuplicates {

    private static final Logger LOG = Logger.getLogger(Inbox.class.getName());

    private final String consumer;
    private final AtomicLong redeliveries = new AtomicLong();
    private final AtomicLong repeatedIds = new AtomicLong();

    DroppedDuplicates(String consumer) {
        this.consumer = consumer;
    }

    void note(Delivery entry, EntryMark handled) {
        boolean isRedelivery = handled.equals(new EntryMark(entry.offset(), entry.timestamp()));
        if ((isRedelivery ? redeliveries : repeatedIds).getAndIncrement() > 0) {
            return;
        }
        String fact = "Consumer " + consumer + " dropped entry " + entry.offset() + " of " + entry.stream()
                + " as a duplicate";
        if (isRedelivery) {
            LOG.info(fact + ", because it was delivered before. Further ones are only counted");
        } else {
            LOG.warning(
                    fact + " of entry " + handled.offset()
                            + ", which had the same id. If they are different events, set the consumer's id-field. Further ones are only counted");
        }
    }

    long count() {
        return redeliveries.get() + repeatedIds.get();
    }
}
