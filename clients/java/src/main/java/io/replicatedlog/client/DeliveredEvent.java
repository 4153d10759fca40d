package io.replicatedlog.client;

import io.replicatedlog.client.consumer.Delivery;
import java.util.Optional;

/** An event as the handler of {@link Events#consume} receives it. Thread-safe. */
public final class DeliveredEvent<E> {
    private final Optional<E> data;
    private final Delivery delivery;
    private final Events<E> events;

    DeliveredEvent(Optional<E> data, Delivery delivery, Events<E> events) {
        this.data = data;
        this.delivery = delivery;
        this.events = events;
    }

    /** @throws IllegalStateException for an {@linkplain Delivery#erasure erasure}, which only a consumer that asks for them receives */
    public E data() {
        return data.orElseThrow(() ->
                new IllegalStateException("Entry " + offset() + " is an erasure; check delivery().erasure() first"));
    }

    public String stream() {
        return delivery.stream();
    }

    public long offset() {
        return delivery.offset();
    }

    /** Returns the entry with its time, its writer and the number of the attempt. */
    public Delivery delivery() {
        return delivery;
    }

    /** Appends an event once, together with the consumer's position, as {@link Delivery#append} does. */
    public void append(String stream, E event) {
        delivery.append(stream, events.toMessage(event));
    }
}
