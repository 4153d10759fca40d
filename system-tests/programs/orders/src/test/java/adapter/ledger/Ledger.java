package adapter.ledger;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.UserTransaction;
import java.io.IOException;

/** Books each request with JPA. The first attempt fails in the way that the request names. */
@ApplicationScoped
public class Ledger {
    public record Asked(String fault) {}

    public record Booked(int attempt, int callsInRequest) {}

    @RequestScoped
    public static class Calls {
        private int count;

        public int next() {
            return ++count;
        }
    }

    @PersistenceContext
    EntityManager database;

    @Inject
    Outbox<Booked> outbox;

    @Inject
    Calls calls;

    @Inject
    UserTransaction transaction;

    void start(@Observes Startup event, Inbox inbox) {
        inbox.consume("ledger", "asked", Asked.class, this::book);
    }

    private void book(DeliveredEvent<Asked> event) throws Exception {
        String fault = event.data().fault();
        database.persist(new Booking(fault));
        database.flush();
        outbox.append("booked", new Booked(event.delivery().attempt(), calls.next()));
        if (event.delivery().attempt() == 1) {
            switch (fault) {
                case "checked" -> throw new IOException("once");
                case "marked" -> transaction.setRollbackOnly();
                default -> {
                    transaction.rollback();
                    transaction.begin();
                }
            }
        }
    }
}
