package io.replicatedlog.reading;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource.Page;
import io.replicatedlog.time.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Decides where a read of any source starts and ends, and how long it waits. Thread-safe. */
public record LogReads(Log log, CommittedOffset committed, ReplacedLogDetector replaced, Scheduler scheduler) {

    /**
     * Reads on the caller's thread. If there is no entry, waits without a thread and reads again. A reader of a
     * replaced log does not wait.
     *
     * @param executor reads after a wait; may wait for the disk
     * @param whenWaiting receives the wait, and may complete it if the client has gone
     * @throws io.replicatedlog.log.TrimmedException as {@link EntrySource#page}; after a wait, the result fails with it
     * @throws TooManyReadersException if the read must wait, and the limit of waiting readers is reached
     */
    public CompletionStage<Excerpt> read(
            EntrySource source, ReadRequest request, Executor executor, Consumer<CompletableFuture<Void>> whenWaiting) {
        Found found =
                find(source, request, offset(source, request.times().from(log, request.from(), source.end())), false);
        long next = found.page().next();
        if (request.waitMs() == 0
                || !found.isNothing()
                || replaced.endBefore(next, replaced.now()).isPresent()) {
            return CompletableFuture.completedFuture(excerpt(source, request, found));
        }
        Wait wait = new Wait(source, request, executor);
        wait.after(found);
        Runnable cancel = scheduler.after(request.waitMs(), () -> wait.over.complete(null));
        wait.over.whenComplete((over, failure) -> cancel.run());
        whenWaiting.accept(wait.over);
        return wait.answer.thenApply(last -> excerpt(source, request, last));
    }

    /**
     * The first page of an answer.
     *
     * @param isNothing whether the page is empty and has reached the end of the source
     * @param isTrimmed as in {@link Excerpt}
     * @param end of the source when the page was read. An answer ends there at the latest, or it could have an erasure
     *     together with a message that the page has not hidden
     */
    private record Found(Page page, boolean isNothing, boolean isTrimmed, long end) {}

    /** The wait of one read. It continues after entries that the source omits. */
    private static final class Wait {
        private final EntrySource source;
        private final ReadRequest request;
        private final Executor executor;

        /** Completes when the time is over, the client has gone, or there is an answer. */
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        private final CompletableFuture<Found> answer = new CompletableFuture<>();
        private volatile CompletableFuture<Void> woken = over;

        private Wait(EntrySource source, ReadRequest request, Executor executor) {
            this.source = source;
            this.request = request;
            this.executor = executor;
            over.thenRun(() -> woken.complete(null));
            answer.whenComplete((found, failure) -> over.complete(null));
        }

        private void after(Found empty) {
            long next = empty.page().next();
            CompletableFuture<Void> wait = source.await(next);
            woken = wait;
            if (over.isDone()) {
                wait.complete(null);
            }
            wait.thenRunAsync(
                            () -> {
                                Found found = find(source, request, next, empty.isTrimmed());
                                if (found.isNothing() && found.page().next() > next && !over.isDone()) {
                                    after(found);
                                } else {
                                    answer.complete(found);
                                }
                            },
                            executor)
                    .exceptionally(failure -> {
                        answer.completeExceptionally(failure);
                        return null;
                    });
        }
    }

    /**
     * Reads backwards, on the caller's thread.
     *
     * @param from the highest offset
     */
    public NewestFirst readNewest(EntrySource source, long from, long limit, TimeRange times) {
        long end = source.end();
        long before = Math.min(Math.min(from, end - 1) + 1, times.until(log, end));
        NewestFirst page = new NewestFirst(times.from(log, 0, end), before, limit);
        source.fill(page);
        return page;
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
            return source.first();
        }
        return from == ReadRequest.END ? source.end() : from;
    }

    private static Found find(EntrySource source, ReadRequest request, long from, boolean isTrimmed) {
        int most = (int) Math.min(request.limit(), ReadRequest.MAX_PAGE_ENTRIES);
        try {
            long end = source.end();
            Page page = request.from() == ReadRequest.NEWEST
                    ? source.newest()
                    : source.page(from, most, request.pageBytes());
            boolean isEmpty = page.entries().isEmpty();
            return new Found(
                    page,
                    isEmpty && !page.lacksErased() && page.next() >= end,
                    isTrimmed,
                    isEmpty ? end : Math.max(end, page.next()));
        } catch (TrimmedException e) {
            if (request.from() != ReadRequest.START || !source.hasGaps()) {
                throw e;
            }
            return find(source, request, e.start(), true);
        }
    }

    private Excerpt excerpt(EntrySource source, ReadRequest request, Found found) {
        long until = until(source, request, found);
        long enoughBytes = request.isPage() ? request.pageBytes() : Long.MAX_VALUE;
        long shownEnd = source.hasGaps() ? until : found.end();
        Page first = found.page();
        boolean lacksErased = first.lacksErased() || first.next() < until && source.lacksErased(first.next());
        return new Excerpt(
                log, source, first, until, enoughBytes, shownEnd, found.isTrimmed(), lacksErased, committed.get());
    }

    /** An answer ends with the range of time, the limit of entries or the source, whichever comes first. */
    private long until(EntrySource source, ReadRequest request, Found found) {
        long timeEnd = Math.max(request.from(), request.times().until(log, found.end()));
        long limitEnd = source.endAfter(
                found.page().next(), entriesAfterFirstPage(source, request, found), Math.min(found.end(), timeEnd));
        return Math.min(timeEnd, limitEnd);
    }

    private static long entriesAfterFirstPage(EntrySource source, ReadRequest request, Found found) {
        boolean isOnePage = request.from() == ReadRequest.NEWEST || source.hasGaps() && request.isPage();
        return isOnePage ? 0 : request.limit() - found.page().entries().size();
    }
}
