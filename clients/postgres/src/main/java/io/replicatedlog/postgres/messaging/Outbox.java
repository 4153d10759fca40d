package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.Events;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import jakarta.json.JsonObject;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Writes typed events in the current database transaction. The relay appends them to the log after the commit:
 *
 * <pre>{@code
 * outbox.append("order-17", new Paid(1200));
 * }</pre>
 *
 * <p>Each event gets the fields {@code eventId}, {@code eventTime} and {@code traceparent}, unless it has them itself. Inside an
 * {@link Inbox} handler, the id is derived from the incoming event, so a handler that runs again after a restore writes the same ids.
 *
 * <p>Each call throws an {@link IllegalStateException} if there is no transaction, or its statement fails. Immutable.
 */
public class Outbox<E> {

    private final Events<E> events;
    private final Transactions transactions;
    private final Schema schema;
    private final Tracing tracing;

    /** Uses the table {@code outbox}. Opens no connection, and starts no relay. */
    public Outbox(Events<E> events, Transactions transactions) {
        this(
                Objects.requireNonNull(events, "events"),
                Objects.requireNonNull(transactions, "transactions"),
                new Schema("outbox", "outbox"),
                Tracing.NONE);
    }

    /** For mocks, which override every method that is called. */
    protected Outbox() {
        this(null, null, null, null);
    }

    private Outbox(Events<E> events, Transactions transactions, Schema schema, Tracing tracing) {
        this.events = events;
        this.transactions = transactions;
        this.schema = schema;
        this.tracing = tracing;
    }

    /** Returns an outbox with another table, which may be qualified with its schema. */
    public Outbox<E> table(String name) {
        return new Outbox<>(events, transactions, new Schema("outbox", name), tracing);
    }

    /** Returns an outbox that adds the current span to each event. */
    public Outbox<E> tracing(Tracing spans) {
        return new Outbox<>(events, transactions, schema, Objects.requireNonNull(spans));
    }

    /** Appends an event to a stream, if and when the transaction commits. */
    public void append(String stream, E event) {
        String message = events.toMessage(event);
        JsonObject own = EventFields.parse(message)
                .orElseThrow(() -> new IllegalArgumentException("The mapper wrote no valid JSON object for "
                        + event.getClass().getName()));
        Optional<HandlerScope> scope = HandlerScope.current();
        long nowMs = System.currentTimeMillis();
        Map<String, String> fields = new TreeMap<>();
        fields.put(
                EventFields.ID,
                scope.map(handler -> handler.nextId(stream, own.getString("type", "")))
                        .orElseGet(() -> EventKeys.fresh(nowMs))
                        .toString());
        fields.put(EventFields.TIME, Instant.ofEpochMilli(nowMs).toString());
        tracing.traceparent()
                .filter(EventFields::isTraceparent)
                .or(() -> scope.flatMap(HandlerScope::traceparent))
                .ifPresent(span -> fields.put(EventFields.TRACE, span));
        execute(
                "INSERT INTO ${table} (stream, message) VALUES (?, ?)",
                stream,
                EventFields.adding(message, own, event.getClass(), fields));
    }

    /** Erases what a stream contains so far, in the log and in the outbox, if and when the transaction commits. */
    public void erase(String stream, String reason) {
        execute("SELECT ${table_erase}(?, ?)", stream, Objects.requireNonNull(reason, "reason"));
        HandlerScope.current().ifPresent(scope -> scope.noteErasure(stream));
    }

    private void execute(String sql, String stream, String text) {
        Objects.requireNonNull(stream, "stream");
        try {
            transactions.join(connection -> {
                try (PreparedStatement statement = connection.prepareStatement(schema.sql(sql))) {
                    statement.setString(1, stream);
                    statement.setString(2, text);
                    return statement.execute();
                }
            });
        } catch (SQLException e) {
            Exception cause = TableFailures.isOfSetup(e) ? TableFailures.of("outbox", schema, e) : e;
            throw new IllegalStateException(
                    "Cannot write to the outbox: " + (cause == e ? Database.cause(e) : cause.getMessage()), cause);
        }
    }
}
