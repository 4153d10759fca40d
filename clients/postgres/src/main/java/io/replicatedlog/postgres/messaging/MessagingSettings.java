package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ServiceSettings;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Makes the inbox and the outboxes of a framework's service from {@code replicatedlog.*}. Applications inject those instead. Thread-safe. */
public final class MessagingSettings {

    private final ServiceSettings settings;
    private final LogClient log;
    private final Function<String, Transactions> transactions;
    private final Tracing tracing;

    /**
     * @param transactions takes the name of a data source, which is empty for the default; throws an {@link IllegalArgumentException} with
     *     the remedy if that is missing, or has no transactions
     */
    public MessagingSettings(
            ServiceSettings settings, LogClient log, Function<String, Transactions> transactions, Tracing tracing) {
        this.settings = settings;
        this.log = log;
        this.transactions = transactions;
        this.tracing = tracing;
    }

    /** Returns the inbox. By default it shares the outbox's data source, because both must be in one transaction. */
    public Inbox inbox() {
        return inbox((name, consumer) -> {});
    }

    /** Returns the inbox, for a framework that follows the consumers which the application starts on it. */
    public Inbox inbox(BiConsumer<String, PausableConsumer> started) {
        ServiceSettings own = settings.group("inbox");
        Transactions database =
                own.orElse("data-source", settings.text("outbox.data-source").orElse(""), transactions);
        Inbox inbox = own.orElse(
                "table",
                "inbox",
                new Inbox(log, database, new Inbox.Service(settings.group("consumer"), started)).tracing(tracing)
                        ::table);
        boolean creates = own.isOn("create", false);
        own.refuseUnknown();
        return creates ? inbox.creatingTables() : inbox;
    }

    /** Returns the inbox with the id field of one consumer. */
    public Inbox inboxOf(String consumer) {
        return inbox().configuredFor(consumer);
    }

    /** @throws IllegalArgumentException if the settings name no outbox, so that nothing would send its events */
    public <E> Outbox<E> outbox(Class<E> type) {
        ServiceSettings own = settings.group("outbox");
        if (own.text("name").isEmpty()) {
            throw new IllegalArgumentException("An Outbox needs the setting " + own.nameOf("name")
                    + ". If another process relays its rows, also set " + own.nameOf("enabled") + "=false");
        }
        Outbox<E> outbox = new Outbox<>(log.events(type), own.orElse("data-source", "", transactions)).tracing(tracing);
        Outbox<E> named = own.orElse("table", "outbox", outbox::table);
        return own.isOn("enabled", true) ? named.relayedByService() : named;
    }
}
