package shipping;

import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.spring.LogListener;
import jakarta.persistence.EntityManager;
import org.springframework.stereotype.Service;

@Service
public class Shipping {
    private final EntityManager database;
    private final Outbox<OrderEvent> outbox;

    Shipping(EntityManager database, Outbox<OrderEvent> outbox) {
        this.database = database;
        this.outbox = outbox;
    }

    /** Runs in the inbox's transaction, which commits once per event. */
    @LogListener(name = "shipping", streams = "order-*", inbox = true)
    public void ship(OrderEvent.Billed due) {
        database.persist(new Shipment(due.order(), due.cents()));
        outbox.append("order-" + due.order(), new OrderEvent.Shipped(due.order(), due.cents()));
    }
}
