package shipping;

import io.replicatedlog.client.EventType;

/** The events that this service knows. The services share the JSON, but no code. */
public sealed interface OrderEvent {
    @EventType("billed")
    record Billed(String order, long cents) implements OrderEvent {}

    @EventType("shipped")
    record Shipped(String order, long cents) implements OrderEvent {}
}
