package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.Events;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * Writes typed events in the current database transaction. The relay appends them to the log after the commit:
 *
 * <pre>{@code
 * outbox.append("order-17", new Paid(1200));
 * }</pre>
 *
 * <p>Each event gets the fields {@code eventId}, {@code eventTime} and {@code traceparent}, unless it has them itself. In the transaction
 * of an {@link Inbox}, the id is derived from the incoming event, so a handler that runs again after a restore writes the same ids.
 *
 * <p>Each call throws an {@link IllegalStateException} if there is no transaction, or its statement fails. Each failed call is also logged,
 * and counted in {@link io.replicatedlog.client.LogClient#rejectedEvents}. Thread-safe.
 */
public class Outbox<E> {

    /** Inserts nothing if it runs in another transaction than the given one. The id -1 stands for any. */
    private static final String INSERT =
            "INSERT INTO ${table} (stream, message) SELECT ?, ? WHERE ? IN (-1, txid_current()) RETURNING "
                    + RelayCheck.TABLE_KEY;

    private static final long ANY_TRANSACTION = -1;

    private final Events<E> events;
    private final Transactions transactions;
    private final Schema schema;
    private final Tracing tracing;

    /** Present if the service runs the relay of this table. */
    private final Optional<RelayCheck> relay;

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Uses the table {@code outbox}. Opens no connection, and starts no relay. */
    public Outbox(Events<E> events, Transactions transactions) {
        this(
                Objects.requireNonNull(events, "events"),
                Objects.requireNonNull(transactions, "transactions"),
                new Schema("outbox", "outbox"),
                Tracing.NONE,
                Optional.empty());
    }

    /** For mocks, which override every method that is called. */
    protected Outbox() {
        this(null, null, null, null, Optional.empty());
    }

    private Outbox(
            Events<E> events, Transactions transactions, Schema schema, Tracing tracing, Optional<RelayCheck> relay) {
        this.relay = relay;
        this.events = events;
        this.transactions = transactions;
        this.schema = schema;
        this.tracing = tracing;
    }

    /** Returns an outbox with another table, which may be qualified with its schema. */
    public Outbox<E> table(String name) {
        return new Outbox<>(events, transactions, new Schema("outbox", name), tracing, Optional.empty());
    }

    /** Returns an outbox that adds the current span to each event. */
    public Outbox<E> tracing(Tracing spans) {
        return new Outbox<>(events, transactions, schema, Objects.requireNonNull(spans), relay);
    }

    Outbox<E> relayedByService() {
        return new Outbox<>(
                events, transactions, schema, tracing, Optional.of(new RelayCheck(transactions.dataSource(), schema)));
    }

    /**
     * Appends an event to a stream, if and when the transaction commits.
     *
     * @throws IllegalArgumentException if the event contains an unpaired surrogate, or has a primitive {@code eventId} of 0
     */
    public void append(String stream, E event) {
        reportingRejection("an event", stream, () -> write(stream, event));
    }

    /** A container swallows the exception of an observer or a callback, and the event would then vanish without a trace. */
    private void reportingRejection(String what, String stream, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            events.countRejected();
            Logger.getLogger(Outbox.class.getName())
                    .warning("The outbox of " + events.type().getSimpleName() + " rejected " + what + " for the stream "
                            + String.valueOf(stream).replaceAll("\\P{Graph}", "?") + ": "
                            // A mapper's message may quote the event.
                            + (e instanceof IllegalStateException
                                    ? e.getMessage()
                                    : e.getClass().getName()));
            throw e;
        }
    }

    private void write(String stream, E event) {
        Objects.requireNonNull(stream, "stream");
        OutgoingEvent outgoing = new OutgoingEvent(events, event);
        Optional<HandlerScope> scope = HandlerScope.current().filter(HandlerScope::isRecorded);
        long nowMs = System.currentTimeMillis();
        Map<String, String> fields = new TreeMap<>();
        fields.put(EventFields.TIME, Instant.ofEpochMilli(nowMs).toString());
        tracing.traceparent()
                .filter(EventFields::isTraceparent)
                .or(() -> scope.flatMap(HandlerScope::traceparent))
                .ifPresent(span -> fields.put(EventFields.TRACE, span));
        if (scope.isEmpty() || !appendDerived(stream, outgoing, fields, scope.get())) {
            execute(INSERT, stream, text(outgoing.with(EventKeys.fresh(nowMs), List.of(), fields)), ANY_TRANSACTION);
            transactions.checkBeforeCommit();
        }
    }

    /**
     * Another transaction can commit although the attempt fails. Its event must not use up an id that the next attempt derives again.
     *
     * @return false, and appends nothing, unless the database confirms that this is the inbox's transaction
     */
    private boolean appendDerived(String stream, OutgoingEvent event, Map<String, String> fields, HandlerScope scope) {
        String type = event.typeName();
        String message =
                event.with(scope.nextId(stream, type), scope.formerIds(stream, type, event.formerTypeNames()), fields);
        boolean isAppended = execute(INSERT, stream, text(message), scope.transactionId());
        if (isAppended) {
            scope.noteEvent(stream, type);
        }
        if (!event.isIdentifiable()) {
            warnOnce(
                    type,
                    "its message has no eventId. Declare that field as a String, or give the readers an id-field");
        } else if (!isAppended && !event.hasId()) {
            warnOnce(
                    type,
                    "it is appended outside of the inbox's transaction, as under REQUIRES_NEW. If that matters, set its eventId");
        }
        return isAppended;
    }

    private void warnOnce(String type, String cause) {
        if (!hasWarned.getAndSet(true)) {
            Logger.getLogger(Outbox.class.getName())
                    .warning("A handler's event of the type " + type + " can take effect twice, because " + cause);
        }
    }

    /** The driver would store a question mark. */
    private static String text(String text) {
        if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            throw new IllegalArgumentException("The message contains an unpaired surrogate, which is not a character");
        }
        return text;
    }

    /** Erases what a stream contains so far, in the log and in the outbox, if and when the transaction commits. */
    public void erase(String stream, String reason) {
        reportingRejection("an erasure", stream, () -> writeErasure(stream, reason));
    }

    private void writeErasure(String stream, String reason) {
        execute(
                "SELECT " + RelayCheck.TABLE_KEY + ", ${table_erase}(?, ?)",
                Objects.requireNonNull(stream, "stream"),
                text(Objects.requireNonNull(reason, "reason")));
        transactions.checkBeforeCommit();
        HandlerScope.current().ifPresent(scope -> scope.noteErasure(stream));
    }

    /** @return false if the statement has written no row */
    private boolean execute(String sql, Object... parameters) {
        try {
            return transactions.join(connection -> {
                List<String> tables =
                        JoinedStatement.query(connection, schema.sql(sql), row -> row.getString(1), parameters);
                if (relay.isPresent() && !tables.isEmpty()) {
                    relay.get().require(connection, tables.get(0));
                }
                return !tables.isEmpty();
            });
        } catch (SQLException e) {
            Exception cause = TableFailures.isOfSetup(e) ? TableFailures.of("outbox", schema, e) : e;
            throw new IllegalStateException(
                    "Cannot write to the outbox: " + (cause == e ? Database.cause(e) : cause.getMessage()), cause);
        }
    }
}
