package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.messaging.InboxTable.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;

/** Records an event and runs its handler in one transaction, unless the event is a duplicate. Serves one consumer. Thread-safe. */
final class InboxTransaction {

    private final String consumer;
    private final InboxTable table;
    private final EventIdentity identity;
    private final Transactions transactions;
    private final Tracing tracing;
    private final AttemptFailures failures;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    InboxTransaction(
            String consumer, InboxTable table, EventIdentity identity, Transactions transactions, Tracing tracing) {
        this.consumer = consumer;
        this.table = table;
        this.identity = identity;
        this.transactions = transactions;
        this.tracing = tracing;
        this.failures = new AttemptFailures(table);
    }

    void handle(Delivery entry, Transactions.Work handler) throws Exception {
        Row row = identity.rowOf(entry);
        if (row.isWithoutId()) {
            warnOfUnusableId(entry);
        }
        HandlerScope scope = new HandlerScope(consumer, row.key(), entry, transactions);
        // The scope includes the commit, because a framework's callbacks may write events just before it.
        tracing.inSpan(
                consumer, entry, any -> scope.run(() -> handleOnce((ClaimedDelivery) entry, row, scope, handler)));
    }

    private void warnOfUnusableId(Delivery entry) {
        if (!hasWarned.get() && identity.hasUnusableId(entry.message()) && !hasWarned.getAndSet(true)) {
            Logger.getLogger(Inbox.class.getName())
                    .warning(
                            "Consumer " + consumer + " cannot recognise duplicates of entry " + entry.offset()
                                    + ", because its id is neither a text nor a number. Change the producer, or set the consumer's id-field");
        }
    }

    private void handleOnce(ClaimedDelivery entry, Row row, HandlerScope scope, Transactions.Work handler)
            throws Exception {
        AtomicReference<Optional<Row>> earlier = new AtomicReference<>(Optional.empty());
        AttemptFailures.Attempt attempt = failures.begin();
        try {
            transactions.run(() -> {
                earlier.set(transactions.join(connection -> record(connection, entry, row, scope)));
                if (earlier.get().isEmpty()) {
                    handler.run();
                    entry.claim().committing(row.key());
                }
            });
            if (earlier.get().isEmpty() && table.hasLostWork()) {
                requireCommitted(row);
            }
        } catch (Exception e) {
            throw scope.isRecorded() ? attempt.inHandler(e) : attempt.beforeHandler(e);
        } finally {
            attempt.end();
        }
        entry.claim().committed(entry, earlier.get().orElse(row).key());
        earlier.get().ifPresent(first -> table.dropped().note(entry, first.entry()));
    }

    /** @return the existing row if the event is a duplicate */
    private Optional<Row> record(Connection connection, ClaimedDelivery entry, Row row, HandlerScope scope)
            throws SQLException {
        Optional<Row> earlier = underAnotherKey(connection, entry, row);
        if (earlier.isEmpty()) {
            OptionalLong transaction = entry.claim().record(connection, entry, row);
            if (transaction.isPresent()) {
                scope.recordedIn(transaction.getAsLong());
                return Optional.empty();
            }
            earlier = table.find(connection, row.key());
        }
        if (earlier.isEmpty()) {
            entry.claim().lose();
            throw new HandlerUnavailableException("the database was restored, or another instance has taken over");
        }
        table.link(connection, row.entry(), earlier.get().entry());
        table.lost().noteReturn(connection, earlier.get().key(), row.entry());
        return earlier;
    }

    /** An erasure must find the same rows, through {@link EventIdentity#keysOf}. */
    private Optional<Row> underAnotherKey(Connection connection, Delivery entry, Row row) throws SQLException {
        for (UUID key : identity.formerKeysOf(entry.stream(), entry.message())) {
            Optional<Row> renamed = table.find(connection, key);
            if (renamed.isPresent()) {
                return renamed;
            }
        }
        if (row.isWithoutId() && entry.generation() < 0) {
            // The dead letter of a trimmed entry is retried from a copy, which has another timestamp.
            return table.withoutIdAt(connection, entry.offset());
        }
        // The event may have been handled before the consumer got its id field. Another producer's eventId may not be
        // unique.
        UUID byDefault = EventIdentity.DEFAULT.equals(identity)
                ? row.key()
                : EventIdentity.DEFAULT.rowOf(entry).key();
        return byDefault.equals(row.key())
                ? Optional.empty()
                : table.find(connection, byDefault)
                        .filter(found -> found.entry().equals(row.entry())
                                || EventFields.valueIn(entry.message(), EventFields.ID)
                                        .filter(EventKeys::isOfOutbox)
                                        .isPresent());
    }

    /**
     * PostgreSQL silently turns the commit of a failed transaction into a rollback. That looks like a restore, and would repeat forever.
     * The error may be in a callback of the commit, so the check follows it. It costs a round trip, so it begins after the first loss.
     */
    private void requireCommitted(Row row) {
        if (!table.contains(row.key())) {
            throw new IllegalStateException(
                    "The handler returned although its transaction was rolled back. Let SQL errors propagate, or use a savepoint");
        }
    }
}
