package io.replicatedlog.api.read;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Search;
import io.replicatedlog.runtime.RequestRefusedException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/** Gives all searches of this node together half of its processors. Thread-safe. */
@ApplicationScoped
class Searches {

    private final Semaphore turns =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

    @Inject
    private ReplicatedLogNode node;

    /** A search ends when its client has left, its token is revoked, or the node stops. Any other read keeps its source. */
    EntrySource limited(EntrySource source, ReadParameters given, Permit permit, BooleanSupplier hasLeft) {
        if (!given.filter().isSearch()) {
            return source;
        }
        return new Search(source, turns, () -> {
            permit.requireUnrevoked();
            if (hasLeft.getAsBoolean() || node.readers().isClosed()) {
                throw new RequestRefusedException(
                        RequestRefusedException.Reason.STOPPING,
                        "The search has ended, because the node stops or the client has closed its side of the connection");
            }
        });
    }
}
