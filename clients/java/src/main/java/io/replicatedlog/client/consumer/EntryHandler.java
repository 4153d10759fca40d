package io.replicatedlog.client.consumer;

/** Handles the entries of a consumer, one after another, or for several streams in {@linkplain ConsumerOptions#parallel parallel}. */
@FunctionalInterface
public interface EntryHandler {

    /**
     * Handles an entry. May block. Returning acknowledges the entry.
     *
     * @throws HandlerUnavailableException makes the consumer wait, and counts as no attempt
     * @throws Exception fails the entry, as an {@link Error} does: the consumer delivers it again after a wait
     */
    void handle(Delivery entry) throws Exception;
}
