package billing;

import io.replicatedlog.client.EventType;

/** The events that this service knows. The services share the JSON, but no code. */
public sealed interface OrderEvent {
    @EventType("placed")
    record Placed(String order, long cents) implements OrderEvent {}

    @EventType("billed")
    record Billed(String order, long cents) implements OrderEvent {}
}
