package billing;

/** The events that this service knows. The services share the JSON, but no code. */
public sealed interface OrderEvent {
    record Placed(String order, long cents) implements OrderEvent {}

    record Billed(String order, long cents) implements OrderEvent {}
}
