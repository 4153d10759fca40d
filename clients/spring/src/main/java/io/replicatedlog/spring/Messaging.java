package io.replicatedlog.spring;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.postgres.messaging.PausableConsumer;
import io.replicatedlog.postgres.messaging.Tracing;
import io.replicatedlog.postgres.messaging.Transactions;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Builds the inbox and the outboxes on demand, so that an application without them needs no database. Thread-safe. */
final class Messaging {
    private final ServiceSettings settings;
    private final ConfigurableListableBeanFactory beans;
    private final Map<String, SpringTransactions> databases = new ConcurrentHashMap<>();
    private final List<PausableConsumer> consumers = new CopyOnWriteArrayList<>();
    private volatile boolean isInboxInjected;

    Messaging(ServiceSettings settings, ConfigurableListableBeanFactory beans) {
        this.settings = settings;
        this.beans = beans;
    }

    Inbox injectedInbox() {
        isInboxInjected = true;
        return on(this::transactions).inbox((name, consumer) -> {
            consumers.add(consumer);
            consumer.ended().whenComplete((any, failure) -> consumers.remove(consumer));
            beans.getBeanProvider(ListenerObserver.class)
                    .forEach(observer -> observer.started(name, beans.getBean(LogClient.class)));
        });
    }

    /** Returns the consumers that the application has started on an injected inbox, until they end. */
    List<PausableConsumer> consumers() {
        return List.copyOf(consumers);
    }

    boolean isInboxInjected() {
        return isInboxInjected;
    }

    /** @throws IllegalArgumentException if the listener would not run in the inbox's transaction */
    Inbox inboxOf(String consumer, Method listener, Class<?> type) {
        AtomicReference<SpringTransactions> chosen = new AtomicReference<>();
        Inbox inbox = on(name -> {
                    chosen.set(transactions(name));
                    return chosen.get();
                })
                .inboxOf(consumer);
        DeclaredTransaction.of(beans, listener, type).ifPresent(declared -> declared.requireJoins(chosen.get()));
        return inbox;
    }

    <E> Outbox<E> outbox(Class<E> type) {
        return on(this::transactions).outbox(type);
    }

    Tracing tracing() {
        return beans.getBeanProvider(Tracing.class).getIfAvailable(() -> Tracing.NONE);
    }

    /** @throws IllegalArgumentException if a data source in use has no transaction manager */
    void requireTransactionManagers() {
        for (SpringTransactions database : databases.values()) {
            database.manager();
        }
    }

    DataSource pool(String name) {
        try {
            return name.isEmpty() ? beans.getBean(DataSource.class) : beans.getBean(name, DataSource.class);
        } catch (BeansException e) {
            // With this cause, Spring Boot would print only its own analysis, without the name of the setting.
            throw new IllegalArgumentException("Expected the name of a DataSource: " + e.getMessage()
                    + ". Set spring.datasource.url, or name a DataSource bean");
        }
    }

    private MessagingSettings on(Function<String, Transactions> transactions) {
        if (!ClassUtils.isPresent("org.springframework.jdbc.datasource.DataSourceUtils", beans.getBeanClassLoader())) {
            throw new IllegalArgumentException(
                    "An inbox or Outbox needs spring-jdbc. Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa");
        }
        return new MessagingSettings(settings, beans.getBean(LogClient.class), transactions, tracing());
    }

    private SpringTransactions transactions(String name) {
        databases.putIfAbsent(name, new SpringTransactions(beans, pool(name)));
        return databases.get(name);
    }
}
