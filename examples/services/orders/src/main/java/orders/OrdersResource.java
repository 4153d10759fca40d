package orders;

import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;

@Path("{id: [A-Za-z0-9-]{1,40}}")
@ApplicationScoped
public class OrdersResource {
    @PersistenceContext
    EntityManager database;

    @Inject
    Outbox<OrderEvent> outbox;

    /** The row and the event commit together. A repeated request changes nothing. */
    @PUT
    @Transactional
    public void place(@PathParam("id") String id, @QueryParam("cents") long cents) {
        if (database.find(Purchase.class, id) == null) {
            outbox.append("order-" + id, new OrderEvent.Placed(id, cents));
            database.persist(new Purchase(id, cents));
        }
    }
}
