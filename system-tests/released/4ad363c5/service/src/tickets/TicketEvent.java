package tickets;

import io.replicatedlog.client.EventType;
import java.util.List;

public sealed interface TicketEvent {
    record TicketOpened(String title, List<String> labels) implements TicketEvent {}

    @EventType(value = "assigned", formerly = "taken")
    record TicketAssigned(String agent) implements TicketEvent {}

    record Closed() implements TicketEvent {}
}
