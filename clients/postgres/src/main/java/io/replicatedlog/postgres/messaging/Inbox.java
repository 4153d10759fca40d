package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.EventHandler;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.Schema;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Starts consumers whose handlers change a PostgreSQL database exactly once per event:
 *
 * <pre>{@code
 * inbox.consume("billing", "order-*", Paid.class, event -> bills.save(new Bill(event.data())));
 * }</pre>
 *
 * <p>The inbox begins a transaction, records the event, calls the handler and commits. Any exception rolls both back. A duplicate never
 * reaches the handler, and a restored database catches up by itself. Immutable; each setter returns a new inbox.
 */
public final class Inbox {

    private final LogClient log;
    private final Transactions transactions;
    private final Setup setup;

    /** @param consumers the settings below {@code replicatedlog.consumer} */
    private record Setup(
            Schema schema, boolean creates, List<String> idFields, Tracing tracing, ServiceSettings consumers) {}

    /** Uses the table {@code inbox} and the field {@code eventId}. Opens no connection. */
    public Inbox(LogClient log, Transactions transactions) {
        this(log, transactions, ServiceSettings.below("", name -> Optional.empty()));
    }

    Inbox(LogClient log, Transactions transactions, ServiceSettings consumers) {
        this(
                log,
                transactions,
                new Setup(new Schema("inbox", "inbox"), false, List.of(EventFields.ID), Tracing.NONE, consumers));
    }

    private Inbox(LogClient log, Transactions transactions, Setup setup) {
        this.log = Objects.requireNonNull(log, "log");
        this.transactions = Objects.requireNonNull(transactions, "transactions");
        this.setup = setup;
    }

    /** Uses another table, which may be qualified with its schema. */
    public Inbox table(String name) {
        return new Inbox(
                log,
                transactions,
                new Setup(
                        new Schema("inbox", name),
                        setup.creates(),
                        setup.idFields(),
                        setup.tracing(),
                        setup.consumers()));
    }

    /** Lets each consumer create the tables before its first event, if they are missing. */
    public Inbox creatingTables() {
        return new Inbox(
                log,
                transactions,
                new Setup(setup.schema(), true, setup.idFields(), setup.tracing(), setup.consumers()));
    }

    /** Reads the event id from the first of these top-level fields that an event has. Two events of a stream with the same value count as one. */
    public Inbox idField(String... names) {
        return new Inbox(
                log,
                transactions,
                new Setup(setup.schema(), setup.creates(), List.of(names), setup.tracing(), setup.consumers()));
    }

    /** Runs each transaction in a span that continues the event's trace. */
    public Inbox tracing(Tracing tracing) {
        return new Inbox(
                log,
                transactions,
                new Setup(
                        setup.schema(),
                        setup.creates(),
                        setup.idFields(),
                        Objects.requireNonNull(tracing),
                        setup.consumers()));
    }

    /**
     * Starts a consumer of typed events. An injected inbox takes its options from {@code replicatedlog.consumer.NAME.*}.
     *
     * @return empty if those settings disable the consumer
     */
    public <E> Optional<LogConsumer> consume(String name, String streams, Class<E> type, EventHandler<E> handler) {
        ServiceSettings settings = setup.consumers().group(name);
        Events<E> events = ConsumerSettings.ignoring(settings, log.events(type));
        ConsumerOptions options = ConsumerSettings.options(settings);
        Inbox configured = configuredFor(name);
        return settings.isOn("enabled", true)
                ? Optional.of(configured.consume(name, streams, events, options, handler))
                : Optional.empty();
    }

    Inbox configuredFor(String consumer) {
        return setup.consumers()
                .group(consumer)
                .optional("id-field", names -> idField(ServiceSettings.list(names)))
                .orElse(this);
    }

    /** Starts a consumer of typed events with explicit options. An ignored type costs no transaction. */
    public <E> LogConsumer consume(
            String name, String streams, Events<E> events, ConsumerOptions options, EventHandler<E> handler) {
        Objects.requireNonNull(handler, "handler");
        return events.consume(
                name,
                streams,
                withCheckpoints(name, options),
                event -> handle(name, event.delivery(), () -> handler.handle(event)));
    }

    /** Starts a consumer of raw entries. */
    public LogConsumer consume(String name, String streams, ConsumerOptions options, EntryHandler handler) {
        Objects.requireNonNull(handler, "handler");
        return log.consume(
                name,
                streams,
                withCheckpoints(name, options),
                entry -> handle(name, entry, () -> handler.handle(entry)));
    }

    private ConsumerOptions withCheckpoints(String name, ConsumerOptions options) {
        return options.outageOnJdbc()
                .outageOnLog()
                .checkpointsIn(new InboxTable(
                        transactions.dataSource(), setup.schema(), name, options.isParallel(), setup.creates()));
    }

    private void handle(String name, Delivery entry, Transactions.Work handler) throws Exception {
        Optional<String> id = entry.erasure()
                ? Optional.empty()
                : setup.idFields().stream()
                        .flatMap(field -> EventFields.valueIn(entry.message(), field).stream())
                        .findFirst();
        UUID key = id.map(text -> EventKeys.ofId(entry.stream(), text))
                .orElseGet(() -> EventKeys.ofEntry(entry.offset(), entry.timestamp()));
        // An erasure that is repeated after a restore of the log is a new one, and raises no doubt.
        InboxTable.Row row =
                new InboxTable.Row(key, entry.offset(), entry.timestamp(), id.isEmpty() && !entry.erasure());
        InboxClaim claim = ((ClaimedDelivery) entry).claim();
        // The scope includes the commit, because a framework's callbacks may write events just before it.
        setup.tracing()
                .inSpan(
                        name,
                        entry,
                        any -> new HandlerScope(name, key, entry, transactions)
                                .run(() -> claim.handleOnce(entry, row, transactions, handler)));
    }
}
