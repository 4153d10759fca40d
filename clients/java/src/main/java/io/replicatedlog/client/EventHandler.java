package io.replicatedlog.client;

/** Handles the events of a consumer, by the rules of an {@link io.replicatedlog.client.consumer.EntryHandler}. */
@FunctionalInterface
public interface EventHandler<E> {
    void handle(DeliveredEvent<E> entry) throws Exception;
}
