package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import io.replicatedlog.reading.EntrySource.Page;
import io.replicatedlog.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Decides where a read of any source starts and ends, and how long it waits. Thread-safe. */
public record LogReads(Log log, CommittedOffset committed, ReplacedLogDetector replaced, Scheduler scheduler) {

    /**
     * Reads on the caller's thread. If there is no entry, waits without a thread and reads once more. A reader of a
     * replaced log does not wait.
     *
     * @param executor reads after a wait; may wait for the disk
     * @param whenWaiting receives the wait, and may complete it if the client has gone
     * @throws io.replicatedlog.log.TrimmedException as {@link EntrySource#page}; after a wait, the result fails with it
     * @throws TooManyReadersException if the read must wait, and the limit of waiting readers is reached
     */
    public CompletionStage<Excerpt> read(
            EntrySource source, ReadRequest request, Executor executor, Consumer<CompletableFuture<Void>> whenWaiting) {
        long from = offset(source, request.from());
        Page first = firstPage(source, request, from);
        long next = first.next();
        if (request.waitMs() == 0
                || !first.entries().isEmpty()
                || !source.hasGaps() && source.end() > next // the limit is 0
                || replaced.endBefore(next, replaced.now()).isPresent()) {
            return CompletableFuture.completedFuture(excerpt(source, request, first));
        }
        CompletableFuture<Void> wait = await(source, next, request.waitMs());
        whenWaiting.accept(wait);
        return wait.thenApplyAsync(over -> excerpt(source, request, firstPage(source, request, next)), executor);
    }

    /** A cursor that follows a source; {@code from} is as in {@link ReadRequest}. */
    public Cursor follow(EntrySource source, long from) {
        return new Cursor(this, source, offset(source, from));
    }

    /** Waits for an entry at or after {@code from}, or until the time is over. */
    CompletableFuture<Void> await(EntrySource source, long from, long waitMs) {
        CompletableFuture<Void> wait = source.await(from);
        Runnable cancel = scheduler.after(waitMs, () -> wait.complete(null));
        wait.whenComplete((over, failure) -> cancel.run());
        return wait;
    }

    private long offset(EntrySource source, long from) {
        if (from == ReadRequest.START) {
            return log.start();
        }
        return from == ReadRequest.END ? source.end() : from;
    }

    private static Page firstPage(EntrySource source, ReadRequest request, long from) {
        int most = (int) Math.min(request.limit(), ReadRequest.MAX_PAGE_ENTRIES);
        return request.from() == ReadRequest.NEWEST ? source.newest() : source.page(from, most, ReadRequest.PAGE_BYTES);
    }

    private Excerpt excerpt(EntrySource source, ReadRequest request, Page first) {
        long end = source.end();
        boolean isAll = request.from() == ReadRequest.NEWEST
                || source.hasGaps() && (request.isPage() || first.entries().isEmpty());
        long left = isAll ? 0 : request.limit() - first.entries().size();
        long until = source.endAfter(first.next(), left, end);
        long enoughBytes = request.isPage() ? ReadRequest.PAGE_BYTES : Long.MAX_VALUE;
        return new Excerpt(log, source, first, until, enoughBytes, source.hasGaps() ? until : end, committed.get());
    }
}
