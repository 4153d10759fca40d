package io.replicatedlog.api.append;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.Backlog;
import io.replicatedlog.runtime.HeapBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a request write once the backlog has room for it. While it waits, its messages count towards the heap for clients.
 *
 * @param threads for the requests that had to wait
 */
record Admission(Backlog backlog, HeapBudget heap, Executor threads) {

    private static final String OWNER = "backlog";

    /** A waiting request keeps its body twice. As much again is left for the bodies that are being read meanwhile. */
    private static final int ROOM_PER_BYTE = 4;

    /** @param isStored whether the log has any entry of the request */
    record Written(CompletionStage<AppendResult> result, boolean isStored) {}

    /**
     * Rejects a large body before it is read, if it would find no room to wait. Parsing it first would take the processors from the
     * admitted ones.
     */
    void requireRoom(long announcedBytes) {
        if (announcedBytes > HeapBudget.FREE_BYTES && backlog.hasQueue()) {
            try (HeapBudget.Lease lease = heap.lease(OWNER)) {
                if (!lease.resize(ROOM_PER_BYTE * Math.min(announcedBytes, heap.bytes()))) {
                    throw new BadRequestProblem(
                            ProblemType.TOO_MANY_WAITING,
                            "The nodes cannot store appends as fast as they arrive; try again in a moment");
                }
            }
        }
    }

    /** @param bytes of the request's entries */
    CompletionStage<AppendResult> pass(Submission submission, long bytes, Supplier<Written> write) {
        HeapBudget.Lease lease = heap.lease(OWNER);
        Backlog.Ticket ticket =
                backlog.enter(bytes, submission.timeoutMs(), () -> lease.resize(submission.heapBytes()));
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

    private static CompletionStage<AppendResult> admitted(
            Backlog.Ticket ticket, HeapBudget.Lease lease, Supplier<Written> write) {
        boolean isStored = false;
        try (lease) {
            Written written = write.get();
            isStored = written.isStored();
            return written.result();
        } finally {
            ticket.done(isStored);
        }
    }
}
