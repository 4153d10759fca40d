package tickets;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.spring.LogListener;
import org.springframework.boot.CommandLineRunner;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import tickets.TicketEvent.Closed;

/** Invoices a closed ticket through the inbox and the typed outbox, and erases the invoice once it has arrived. */
@Service
class Invoices implements CommandLineRunner {
    public record Invoiced(String ticket, String eventId) {}

    private final Inbox inbox;
    private final Outbox<Invoiced> outbox;

    Invoices(Inbox inbox, Outbox<Invoiced> outbox) {
        this.inbox = inbox;
        this.outbox = outbox;
    }

    /** The second event is a duplicate, which the next inbox drops. */
    @LogListener(name = "invoicing", streams = "ticket-*", inbox = true)
    void invoice(DeliveredEvent<Closed> event) {
        System.out.println("> invoicing in a transaction: " + TransactionSynchronizationManager.isActualTransactionActive());
        outbox.append("invoice-1", new Invoiced(event.stream(), "i-1"));
        outbox.append("invoice-1", new Invoiced("a duplicate", "i-1"));
        outbox.append("invoice-1", new Invoiced("the last one", null));
    }

    @LogListener(name = "payments", streams = "invoice-*", inbox = true)
    void pay(DeliveredEvent<Invoiced> event) {
        if (event.delivery().erasure()) {
            System.out.println("> erased");
        } else {
            System.out.println("> invoiced " + event.data().ticket() + ", with an id of " + event.data().eventId().length());
            if (event.data().ticket().equals("the last one")) {
                outbox.erase(event.stream(), "paid");
            }
        }
    }

    @Override
    public void run(String... arguments) {
        inbox.consume("from-code", "ticket-1", new ConsumerOptions(), entry -> {
            if (entry.message().contains("closed")) {
                System.out.println("> from code " + entry.message());
            }
        });
    }
}
