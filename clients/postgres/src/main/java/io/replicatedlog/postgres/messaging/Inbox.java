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
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Starts consumers whose handlers change a PostgreSQL database exactly once per event:
 *
 * <pre>{@code
 * inbox.consume("billing", "order-*", Paid.class, event -> bills.save(new Bill(event.data())));
 * }</pre>
 *
 * <p>The inbox begins a transaction, records the event, calls the handler and commits. Any exception rolls both back. A duplicate never
 * reaches the handler, and a restored database catches up by itself. An injected inbox applies the settings
 * {@code replicatedlog.consumer.NAME.*} in every {@code consume} method, and they win over the code. Immutable; each setter returns a new inbox.
 */
public final class Inbox {

    private final LogClient log;
    private final Transactions transactions;
    private final Setup setup;

    private final Service service;

    private record Setup(Schema schema, boolean creates, List<String> idFields, Tracing tracing) {}

    /**
     * What a framework adds.
     *
     * @param consumers the settings below {@code replicatedlog.consumer}
     * @param started learns of each consumer, by its name
     */
    record Service(ServiceSettings consumers, BiConsumer<String, PausableConsumer> started) {}

    /** Uses the table {@code inbox} and the field {@code eventId}. Opens no connection. */
    public Inbox(LogClient log, Transactions transactions) {
        this(
                log,
                transactions,
                new Service(ServiceSettings.below("", name -> Optional.empty()), (name, consumer) -> {}));
    }

    Inbox(LogClient log, Transactions transactions, Service service) {
        this(
                log,
                transactions,
                new Setup(new Schema("inbox", "inbox"), false, List.of(EventFields.ID), Tracing.NONE),
                service);
    }

    private Inbox(LogClient log, Transactions transactions, Setup setup, Service service) {
        this.service = service;
        this.log = Objects.requireNonNull(log, "log");
        this.transactions = Objects.requireNonNull(transactions, "transactions");
        this.setup = setup;
    }

    /** Uses another table, which may be qualified with its schema. */
    public Inbox table(String name) {
        return new Inbox(
                log,
                transactions,
                new Setup(new Schema("inbox", name), setup.creates(), setup.idFields(), setup.tracing()),
                service);
    }

    /** Lets each consumer create the tables before its first event, if they are missing. */
    public Inbox creatingTables() {
        return new Inbox(
                log, transactions, new Setup(setup.schema(), true, setup.idFields(), setup.tracing()), service);
    }

    /** Reads the event id from the first of these top-level fields that an event has. Two events of a stream with the same value count as one. */
    public Inbox idField(String... names) {
        return new Inbox(
                log,
                transactions,
                new Setup(setup.schema(), setup.creates(), List.of(names), setup.tracing()),
                service);
    }

    /** Runs each transaction in a span that continues the event's trace. */
    public Inbox tracing(Tracing tracing) {
        return new Inbox(
                log,
                transactions,
                new Setup(setup.schema(), setup.creates(), setup.idFields(), Objects.requireNonNull(tracing)),
                service);
    }

    /**
     * Starts a consumer of typed events.
     *
     * @return empty if a setting disables the consumer
     */
    public <E> Optional<LogConsumer> consume(String name, String streams, Class<E> type, EventHandler<E> handler) {
        return Optional.of(consume(name, streams, log.events(type), new ConsumerOptions(), handler))
                .filter(any -> isEnabled(name));
    }

    /**
     * Starts a consumer of typed events with explicit options. An ignored type costs no transaction.
     *
     * @return a consumer that is never active if a setting disables it
     * @throws IllegalArgumentException if the handler's method is declared to run outside of the inbox's transaction
     */
    public <E> LogConsumer consume(
            String name, String streams, Events<E> events, ConsumerOptions options, EventHandler<E> handler) {
        Events<E> wanted = ConsumerSettings.ignoring(service.consumers().group(name), events);
        return start(
                name,
                options,
                new HandlerMethods(handler, events.type()),
                (complete, once) -> wanted.consume(
                        name, streams, complete, event -> once.handle(event.delivery(), () -> handler.handle(event))));
    }

    /** Starts a consumer of raw entries, like {@link #consume(String, String, Events, ConsumerOptions, EventHandler)}. */
    public LogConsumer consume(String name, String streams, ConsumerOptions options, EntryHandler handler) {
        return start(
                name,
                options,
                new HandlerMethods(handler, Delivery.class),
                (complete, once) ->
                        log.consume(name, streams, complete, entry -> once.handle(entry, () -> handler.handle(entry))));
    }

    private boolean isEnabled(String consumer) {
        return service.consumers().group(consumer).isOn("enabled", true);
    }

    Inbox configuredFor(String consumer) {
        return service.consumers()
                .group(consumer)
                .optional("id-field", names -> idField(ServiceSettings.list(names)))
                .orElse(this);
    }

    private LogConsumer start(
            String name,
            ConsumerOptions given,
            HandlerMethods handler,
            BiFunction<ConsumerOptions, InboxTransaction, LogConsumer> consume) {
        ConsumerOptions options = ConsumerSettings.options(service.consumers().group(name), given);
        EventIdentity identity = new EventIdentity(configuredFor(name).setup.idFields());
        PausableConsumer consumer = new PausableConsumer(() -> {
            InboxTable table = new InboxTable(transactions, setup.schema(), name, identity, options, setup.creates());
            return consume.apply(
                    options.checkpointsIn(table),
                    new InboxTransaction(name, table, identity, transactions, setup.tracing()));
        });
        if (isEnabled(name)) {
            handler.requireJoining(transactions);
            consumer.resume();
            service.started().accept(name, consumer);
        }
        return consumer;
    }
}
