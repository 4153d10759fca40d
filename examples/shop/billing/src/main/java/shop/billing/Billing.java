package shop.billing;

import io.replicatedlog.client.Events;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import org.eclipse.microprofile.reactive.messaging.Incoming;

/** Receives the events of all orders. Of all instances of Billing, one is active. */
@ApplicationScoped
public class Billing {

    @Inject
    private Database database;

    @Inject
    private Outbox outbox;

    @Inject
    private Events<Event> events;

    /**
     * The event is acknowledged after the commit. After an exception or a crash it arrives again, so the transaction
     * first looks for the order's bill.
     */
    @Incoming("orders")
    @Transactional
    public void bill(Event event) {
        if ("placed".equals(event.type())
                && !database.hasRows("SELECT 1 FROM bills WHERE order_id = ?", event.order())) {
            database.execute("INSERT INTO bills VALUES (?, ?)", event.order(), event.cents());
            Event billed = new Event("billed", event.order(), event.cents());
            outbox.add("order-" + event.order(), billed.type(), events.toMessage(billed));
        }
    }
}
