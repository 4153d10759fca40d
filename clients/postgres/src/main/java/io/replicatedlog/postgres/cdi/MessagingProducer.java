package io.replicatedlog.postgres.cdi;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationBeans;
import io.replicatedlog.client.cdi.ApplicationSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.postgres.messaging.Tracing;
import io.replicatedlog.postgres.messaging.Transactions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import java.lang.reflect.ParameterizedType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Produces {@link Inbox}, {@link Outbox} and {@link Tracing}. It names no class of Jakarta Transactions or OpenTelemetry, and looks up
 * nothing before the first injection, so that an application without them still deploys.
 */
@ApplicationScoped
class MessagingProducer {
    private final Map<String, Transactions> byDataSource = new ConcurrentHashMap<>();

    @Inject
    BeanManager container;

    @Inject
    RequestScope requests;

    @Inject
    ApplicationSettings settings;

    @Produces
    Inbox inbox(LogClient log, Tracing tracing) {
        return messaging(log, tracing).inbox();
    }

    @Produces
    @SuppressWarnings("unchecked") // the injection point has this type
    <E> Outbox<E> outbox(LogClient log, Tracing tracing, InjectionPoint place) {
        if (place.getType() instanceof ParameterizedType outbox
                && outbox.getActualTypeArguments()[0] instanceof Class<?> type) {
            return messaging(log, tracing).outbox((Class<E>) type);
        }
        throw new IllegalArgumentException(place.getMember() + " must name a class, as in Outbox<OrderEvent>");
    }

    @Produces
    Tracing tracing() {
        return isPresent("io.opentelemetry.api.OpenTelemetry")
                ? TelemetryBean.tracing(new ApplicationBeans(container))
                : Tracing.NONE;
    }

    private MessagingSettings messaging(LogClient log, Tracing tracing) {
        return new MessagingSettings(
                settings.all(), log, name -> byDataSource.computeIfAbsent(name, this::transactions), tracing);
    }

    private Transactions transactions(String dataSource) {
        if (!isPresent("jakarta.transaction.UserTransaction")) {
            throw new IllegalArgumentException(JtaTransactions.MISSING);
        }
        return JtaTransactions.of(new ApplicationBeans(container), dataSource, requests);
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, MessagingProducer.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
