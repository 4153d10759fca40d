package io.replicatedlog.client.consumer;

import java.util.concurrent.CompletionStage;

/**
 * Handles the entries of a consumer, and acknowledges them later. The consumer calls the handler for one entry after
 * another, until {@linkplain ConsumerOptions#maxUnacknowledged too many} are unacknowledged. The stages may complete in
 * any order and on any thread. The stored position never passes an unacknowledged entry.
 *
 * <p>After a failure the consumer waits until all earlier entries are acknowledged. It then delivers the failed entry
 * again, alone. Afterwards it delivers all later entries again, also those that were acknowledged meanwhile.
 *
 * <p>With {@link ConsumerOptions#parallel}, each stream has at most one open stage, and a failure repeats only its own entry.
 *
 * <p>A rewind does not wait for open stages, so that it can free a consumer from one that never completes. Their results
 * and their output no longer count.
 */
@FunctionalInterface
public interface AsyncEntryHandler {

    /**
     * Starts to handle an entry. May block, which delays the next entry.
     *
     * @return completes normally to acknowledge the entry, and exceptionally to fail it
     * @throws Exception fails the entry, as an {@link Error} or a result of {@code null} does
     */
    CompletionStage<?> handle(Delivery entry) throws Exception;
}
