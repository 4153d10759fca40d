package io.replicatedlog.client.consumer;

/** Handles the entries of a consumer, one after another. */
@FunctionalInterface
public interface EntryHandler {

    /**
     * Handles an entry. May block. Returning acknowledges the entry.
     *
     * @throws Exception fails the entry, as an {@link Error} does: the consumer delivers it again after a wait
     */
    void handle(Delivery entry) throws Exception;
}
