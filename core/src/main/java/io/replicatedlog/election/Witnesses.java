package io.replicatedlog.election;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.Place;
import io.replicatedlog.storage.Storage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a client that names its {@link LastEntry} or its {@link Place} from continuing in another history. A node that lacks the entry may only lag behind, so
 * a refusal is a linearizable read. Thread-safe.
 */
public record Witnesses(Storage storage, LinearizableReads reads) {

    /**
     * Completes when this node has the entry; at once if it has the entry already.
     *
     * @return fails with an {@link OtherLogException} if the cluster has lost the entry, and with a {@link NotConfirmedException} if this node cannot tell
     */
    public CompletionStage<Void> await(LastEntry last) {
        long incarnation = storage.log().incarnation();
        return has(last)
                ? CompletableFuture.completedFuture(null)
                : awaitPresent().thenRun(() -> {
                    if (!last.isIn(storage.log())) {
                        requireIntactSince(incarnation);
                        throw OtherLogException.afterRollback(
                                last.forkIn(storage.log()),
                                last,
                                storage.identity()
                                        .load()
                                        .currentEpoch()
                                        .orElseThrow()
                                        .logId());
                    }
                });
    }

    /**
     * Completes when this node's log continues a place; at once if it does so already.
     *
     * @return fails as {@link Place#requireIn} does, and with a {@link NotConfirmedException} if this node cannot tell
     */
    public CompletionStage<Void> await(Place place) {
        return place.isIn(storage.identity().load())
                ? CompletableFuture.completedFuture(null)
                : awaitPresent()
                        .thenRun(() -> place.requireIn(storage.identity().load()));
    }

    /** A log that fails, or is opened again, hides entries that the cluster still has. */
    private void requireIntactSince(long incarnation) {
        if (storage.failure().isPresent() || storage.log().incarnation() != incarnation) {
            throw new NotConfirmedException("The storage of this node has failed during the read");
        }
    }

    /** Returns whether this node continues the history of an entry. A diverged node continues none. */
    public boolean has(LastEntry last) {
        return storage.divergence().cause().isEmpty() && last.isIn(storage.log());
    }

    /**
     * Checks that a wait for entries has not changed the history.
     *
     * @throws NotConfirmedException so that the client asks again
     */
    public void requireStill(LastEntry last) {
        if (!has(last)) {
            throw new NotConfirmedException("The log of this node has changed during the read");
        }
    }

    /** As {@link LinearizableReads#await}. A diverged node fails at once, with that cause. */
    public CompletionStage<Void> awaitPresent() {
        return storage.divergence()
                .cause()
                .<CompletionStage<Void>>map(why -> CompletableFuture.failedFuture(new NotConfirmedException(why)))
                .orElseGet(reads::await);
    }
}
