package contract;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** A service on Quarkus or Open Liberty. */
@ApplicationScoped
public class CdiAdapter implements Adapter {
    @Inject
    LogClient log;

    @Inject
    Inbox inbox;

    @Inject
    Outbox<Event> outbox;

    @Inject
    Outbox<Event.Invoiced> renamedOutbox;

    @Inject
    Methods methods;

    @Inject
    jakarta.enterprise.event.Event<Committed> commits;

    @PersistenceContext
    EntityManager entities;

    public record Committed(Runnable then) {}

    @ApplicationScoped
    public static class Methods {
        @Transactional(TxType.REQUIRES_NEW)
        public void inNew(Runnable work) {
            work.run();
        }

        @Transactional(TxType.REQUIRES_NEW)
        public void bill(DeliveredEvent<Event.Paid> event) {
            throw new UnsupportedOperationException();
        }

        void on(@Observes(during = TransactionPhase.AFTER_SUCCESS) Committed event) {
            event.then().run();
        }
    }

    void start(@Observes Startup event, ApplicationExecutor threads) {
        threads.execute(new RemoteControl(this));
    }

    @Override
    public LogClient log() {
        return log;
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public Outbox<Event> outbox() {
        return outbox;
    }

    @Override
    public Outbox<Event.Invoiced> renamedOutbox() {
        return renamedOutbox;
    }

    @Override
    public void inNewTransaction(Runnable work) {
        methods.inNew(work);
    }

    @Override
    public void afterCommit(Runnable work) {
        inNewTransaction(() -> commits.fire(new Committed(() -> {
            inNewTransaction(work);
            work.run();
        })));
    }

    @Override
    public void consumeInNewTransaction(String name, String streams) {
        inbox.consume(name, streams, Event.Paid.class, methods::bill);
    }

    @Override
    public Storage storage() {
        return new JpaStorage(entities);
    }

    /** Returns the data in the form of a map's {@code toString}. */
    @Override
    public String health() throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + System.getenv("PORT") + "/health")
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8).replaceAll("\": ?\"", "=");
        }
    }
}
