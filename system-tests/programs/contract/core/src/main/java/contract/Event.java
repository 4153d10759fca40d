package contract;

import io.replicatedlog.client.EventType;

public sealed interface Event {
    record Paid(String eventId, String order, long cents) implements Event {}

    record Counted(long eventId) implements Event {}

    record Billed(String order) implements Event {}

    /** {@link Billed} in the next version of the service. */
    @EventType(value = "invoiced", formerly = "billed")
    record Invoiced(String order) {}
}
