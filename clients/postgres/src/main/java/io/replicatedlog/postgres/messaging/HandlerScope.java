package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.Delivery;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The event that the calling thread's inbox handler works on. The outbox derives ids from it. Confined to that thread. */
final class HandlerScope {

    private static final ThreadLocal<HandlerScope> CURRENT = new ThreadLocal<>();

    private final String consumer;
    private final UUID key;
    private final Delivery entry;
    private final Map<String, Integer> writtenByType = new HashMap<>();

    HandlerScope(String consumer, UUID key, Delivery entry) {
        this.consumer = consumer;
        this.key = key;
        this.entry = entry;
    }

    static Optional<HandlerScope> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    void run(Transactions.Work work) throws Exception {
        CURRENT.set(this);
        try {
            work.run();
        } finally {
            CURRENT.remove();
        }
    }

    UUID nextId(String type) {
        return EventKeys.derived(consumer, key, type, writtenByType.merge(type, 1, Integer::sum));
    }

    Optional<String> traceparent() {
        return Tracing.traceparentOf(entry);
    }
}
