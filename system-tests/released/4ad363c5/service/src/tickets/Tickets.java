package tickets;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.spring.LogListener;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.stereotype.Service;
import tickets.TicketEvent.Closed;
import tickets.TicketEvent.TicketAssigned;
import tickets.TicketEvent.TicketOpened;

/** Opens a ticket, assigns it with a decision, and closes it through the outbox. Each kind of listener prints what it receives. */
@Service
class Tickets implements CommandLineRunner {
    private final Events<TicketEvent> events;
    private final DataSource database;

    Tickets(Events<TicketEvent> events, DataSource database) {
        this.events = events;
        this.database = database;
    }

    @Override
    public void run(String... arguments) {
        events.append("ticket-1", new TicketOpened("No \"toner\"", List.of("printer")));
        events.decide("ticket-1", history -> history.size() == 1 ? List.of(new TicketAssigned("Ada")) : List.of());
    }

    /** Fails, and is retried, until the outbox has created its table. */
    @LogListener(name = "closer", streams = "ticket-*")
    void close(DeliveredEvent<TicketEvent> event) throws SQLException {
        if (event.data() instanceof TicketAssigned) {
            try (Connection connection = database.getConnection();
                    PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO ticket_outbox (stream, message) VALUES (?, ?)")) {
                insert.setString(1, event.stream());
                insert.setString(2, events.toMessage(new Closed()));
                insert.executeUpdate();
            }
        }
    }

    @LogListener(name = "events", streams = "${tickets.streams}")
    void onEvent(TicketEvent event) {
        System.out.println("> event " + event);
    }

    @LogListener(name = "closings", streams = "ticket-*")
    void onClosing(Closed event) {
        System.out.println("> history " + events.history("ticket-1"));
    }

    @LogListener(name = "deliveries", streams = "ticket-*")
    void onDelivery(Delivery delivery) {
        System.out.println("> delivery " + delivery.stream() + " " + delivery.message());
    }

    @LogListener(name = "messages", streams = "ticket-1")
    void onMessage(String message) {
        System.out.println("> message " + message);
    }

    @LogListener(name = "disabled", streams = "ticket-*")
    void whileDisabled(String message) {
        System.out.println("> disabled " + message);
    }
}
