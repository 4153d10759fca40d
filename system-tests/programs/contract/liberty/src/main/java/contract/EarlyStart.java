package contract;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import io.replicatedlog.client.cdi.ApplicationSettings;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import jakarta.annotation.PostConstruct;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.UserTransaction;
import java.util.concurrent.CompletableFuture;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Starts a consumer before the application is initialised, and waits for its first event. The variable {@code EARLY_CLIENT}
 * chooses the client: {@code injected} or {@code own}.
 */
@Singleton
@Startup
public class EarlyStart {
    /** A retry could succeed only because the start is over. */
    private static final ConsumerOptions ONCE = new ConsumerOptions().attempts(1);

    private final CompletableFuture<Void> firstCall = new CompletableFuture<>();
    private final String client = System.getenv().getOrDefault("EARLY_CLIENT", "");
    private final String name = "c-early-" + client;

    @Inject
    Instance<Inbox> inbox;

    @Inject
    ApplicationSettings settings;

    @Inject
    ApplicationExecutor executor;

    @PersistenceContext
    EntityManager entities;

    @PostConstruct
    void start() {
        if (client.isEmpty()) {
            return;
        }
        if ("own".equals(client)) {
            LogClient own =
                    ClientSettings.builder(settings.all()).executor(executor).build();
            own.consume(name, "order-" + name, ONCE, this::saveInTransaction);
        } else {
            inbox.get().consume(name, "order-" + name, ONCE, this::save);
        }
        firstCall.join();
    }

    private void saveInTransaction(Delivery entry) throws Exception {
        try {
            UserTransaction transaction = InitialContext.doLookup("java:comp/UserTransaction");
            transaction.begin();
            save(entry);
            transaction.commit();
        } finally {
            firstCall.complete(null);
        }
    }

    private void save(Delivery entry) throws NamingException, ClassNotFoundException {
        try {
            InitialContext.doLookup("java:comp/DefaultDataSource");
            Thread.currentThread().getContextClassLoader().loadClass(EarlyStart.class.getName());
            new JpaStorage(entities)
                    .update("INSERT INTO effects (consumer, text) VALUES ('%s', '%s')"
                            .formatted(name, entry.message()));
        } finally {
            firstCall.complete(null);
        }
    }
}
