package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.Delivery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** The event that the calling thread's inbox handler works on. The outbox derives ids from it. Confined to that thread. */
final class HandlerScope {

    private static final ThreadLocal<HandlerScope> CURRENT = new ThreadLocal<>();

    private final String consumer;
    private final UUID key;
    private final Delivery entry;
    private final Transactions transactions;
    private final Map<List<String>, Integer> written = new HashMap<>();
    private final Set<String> erased = new HashSet<>();

    /** PostgreSQL's id of the transaction that has recorded the event. */
    private OptionalLong transaction = OptionalLong.empty();

    HandlerScope(String consumer, UUID key, Delivery entry, Transactions transactions) {
        this.consumer = consumer;
        this.key = key;
        this.entry = entry;
        this.transactions = transactions;
    }

    static Optional<HandlerScope> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Returns whether the calling thread's inbox records its event in one of these transactions. */
    static boolean isRecordedIn(Transactions candidate) {
        return current().filter(scope -> scope.transactions.equals(candidate)).isPresent();
    }

    void run(Transactions.Work work) throws Exception {
        CURRENT.set(this);
        try {
            work.run();
        } finally {
            CURRENT.remove();
        }
    }

    void recordedIn(long transactionId) {
        transaction = OptionalLong.of(transactionId);
    }

    boolean isRecorded() {
        return transaction.isPresent();
    }

    long transactionId() {
        return transaction.orElseThrow();
    }

    /** Returns the id of the next event of a type. */
    UUID nextId(String stream, String type) {
        if (erased.contains(stream)) {
            throw new IllegalStateException(
                    "An inbox handler cannot append to a stream that it has erased: after a restore, it would erase the event,"
                            + " and other inboxes would drop the new copy. Use another stream");
        }
        return EventKeys.derived(consumer, key, stream, type, nextOrdinal(stream, type));
    }

    /** Returns the ids that the next event had under its former types. A consumer that has never gone back has written none of them. */
    List<UUID> formerIds(String stream, String type, List<String> formerTypes) {
        return entry.generation() == 0
                ? List.of()
                : formerTypes.stream()
                        .map(former -> EventKeys.derived(consumer, key, stream, former, nextOrdinal(stream, type)))
                        .toList();
    }

    private int nextOrdinal(String stream, String type) {
        return written.getOrDefault(List.of(stream, type), 0) + 1;
    }

    void noteEvent(String stream, String type) {
        written.put(List.of(stream, type), nextOrdinal(stream, type));
    }

    void noteErasure(String stream) {
        erased.add(stream);
    }

    Optional<String> traceparent() {
        return Tracing.traceparentOf(entry);
    }
}
