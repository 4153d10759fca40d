package io.replicatedlog.api.append;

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

    /** @param isStored whether the log has any entry of the request */
    record Written(CompletionStage<AppendResult> result, boolean isStored) {}

    /** @param bytes of the request's entries */
    CompletionStage<AppendResult> pass(Submission submission, long bytes, Supplier<Written> write) {
        HeapBudget.Lease lease = heap.lease("backlog");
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
