package io.replicatedlog.primary;

import io.replicatedlog.runtime.HeapBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a client's request write once the {@link Backlog} has room for it. While it waits, its messages count towards the heap for
 * clients. Thread-safe.
 *
 * @param threads for the requests that had to wait
 */
public record Admission(Backlog backlog, HeapBudget heap, Executor threads) {

    private static final String OWNER = "backlog";

    /** A waiting request keeps its body twice. As much again is left for the bodies that are being read meanwhile. */
    private static final int ROOM_PER_BYTE = 4;

    /** Asked only if the request needs a ticket. */
    public interface Request {

        /** The heap that it holds while it waits. */
        long heapBytes();

        long timeoutMs();
    }

    /** @param isStored whether the log has any entry of the request */
    public record Written<T>(CompletionStage<T> result, boolean isStored) {}

    /**
     * Returns whether a body is worth reading. A large one is not if it would find no room to wait, because parsing it would take the
     * processors from the admitted ones.
     */
    public boolean hasRoomFor(long announcedBytes) {
        if (announcedBytes <= HeapBudget.FREE_BYTES || !backlog.hasQueue()) {
            return true;
        }
        try (HeapBudget.Lease lease = heap.lease(OWNER)) {
            return lease.resize(ROOM_PER_BYTE * Math.min(announcedBytes, heap.bytes()));
        }
    }

    /**
     * @param bytes of the request's entries
     * @param waitsForMajority whether each of its appends does
     * @return fails with a {@link io.replicatedlog.runtime.RequestRefusedException} if the request is not admitted in time
     */
    public <T> CompletionStage<T> pass(
            Request request, long bytes, boolean waitsForMajority, Supplier<Written<T>> write) {
        if (!backlog.counts(bytes, waitsForMajority)) {
            return write.get().result();
        }
        HeapBudget.Lease lease = heap.lease(OWNER);
        Backlog.Ticket ticket = backlog.enter(bytes, request.timeoutMs(), () -> lease.resize(request.heapBytes()));
        if (ticket.isAdmitted()) {
            return admitted(ticket, lease, write);
        }
        return ticket.admitted()
                .exceptionallyCompose(rejection -> {
                    lease.close();
                    return CompletableFuture.failedStage(rejection);
                })
                .thenComposeAsync(now -> admitted(ticket, lease, write), threads);
    }

    private static <T> CompletionStage<T> admitted(
            Backlog.Ticket ticket, HeapBudget.Lease lease, Supplier<Written<T>> write) {
        boolean isStored = false;
        try (lease) {
            Written<T> written = write.get();
            isStored = written.isStored();
            return written.result();
        } finally {
            ticket.done(isStored);
        }
    }
}
