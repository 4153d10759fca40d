package billing;

import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;

@ApplicationScoped
public class Billing {
    @PersistenceContext
    EntityManager database;

    @Inject
    Outbox<OrderEvent> outbox;

    void start(@Observes Startup startup, Inbox inbox) {
        inbox.consume("billing", "order-*", OrderEvent.Placed.class, event -> bill(event.data()));
    }

    /** Runs in the inbox's transaction, which commits once per event. */
    void bill(OrderEvent.Placed due) {
        database.persist(new Bill(due.order(), due.cents()));
        outbox.append("order-" + due.order(), new OrderEvent.Billed(due.order(), due.cents()));
    }
}
