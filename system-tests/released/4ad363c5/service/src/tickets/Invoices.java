package tickets;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.ErasedEntries;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.spring.LogListener;
import javax.sql.DataSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import tickets.TicketEvent.Closed;

/** Invoices a closed ticket through the inbox and the typed outbox, and erases the invoice once it has arrived. */
@Service
class Invoices implements CommandLineRunner {
    public record Invoiced(String ticket, String eventId) {}

    private final Inbox inbox;
    private final Outbox<Invoiced> outbox;
    private final JdbcTemplate sql;

    Invoices(Inbox inbox, Outbox<Invoiced> outbox, DataSource database) {
        this.inbox = inbox;
        this.outbox = outbox;
        this.sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE copies (stream text, log_offset bigint, log_time bigint)");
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
        Delivery entry = event.delivery();
        if (entry.erasure()) {
            ErasedEntries erased = entry.erased();
            System.out.println("> erased " + erased.streams());
            System.out.println("> selected " + sql.query(
                    "SELECT * FROM copies", (row, number) -> erased.contains(row.getString(1), row.getLong(2), row.getLong(3))));
            System.out.println("> deleted " + sql.update("DELETE FROM copies WHERE " + erased.sql("stream", "log_offset", "log_time")));
        } else {
            sql.update("INSERT INTO copies VALUES (?, ?, ?)", entry.stream(), entry.offset(), entry.timestamp());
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
        // Only a setting asks for the erasures.
        inbox.consume("erasures-from-code", "invoice-*", new ConsumerOptions(), entry -> {
            if (entry.erasure()) {
                System.out.println("> from code, erased " + entry.erased().streams());
            }
        });
    }
}
