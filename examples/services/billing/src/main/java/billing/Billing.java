package billing;

import io.replicatedlog.client.Events;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import org.eclipse.microprofile.reactive.messaging.Incoming;

@ApplicationScoped
public class Billing {
    @PersistenceContext
    EntityManager database;

    @Inject
    Events<OrderEvent> events;

    /** An event can arrive again, so the transaction first looks for the bill. */
    @Incoming("orders")
    @Transactional
    public void bill(OrderEvent event) {
        if (event instanceof OrderEvent.Placed due && database.find(Bill.class, due.order()) == null) {
            database.persist(new Bill(due.order(), due.cents()));
            String message = events.toMessage(new OrderEvent.Billed(due.order(), due.cents()));
            database.persist(new OutboxRow("order-" + due.order(), message));
        }
    }
}
