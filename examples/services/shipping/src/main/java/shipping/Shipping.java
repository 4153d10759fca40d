package shipping;

import io.replicatedlog.client.Events;
import io.replicatedlog.spring.LogListener;
import jakarta.persistence.EntityManager;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
public class Shipping {
    private final EntityManager database;
    private final Events<OrderEvent> events;

    Shipping(EntityManager database, Events<OrderEvent> events) {
        this.database = database;
        this.events = events;
    }

    /** An event can arrive again, so the transaction first looks for the shipment. */
    @LogListener(name = "shipping", streams = "order-*")
    @Transactional
    public void ship(OrderEvent event) {
        if (event instanceof OrderEvent.Billed due && database.find(Shipment.class, due.order()) == null) {
            database.persist(new Shipment(due.order(), due.cents()));
            String message = events.toMessage(new OrderEvent.Shipped(due.order(), due.cents()));
            database.persist(new OutboxRow("order-" + due.order(), message));
        }
    }
}
