package io.replicatedlog.reading;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * A source with a filter, which can keep a processor busy for long without sending anything. Searches take turns page by page, so that
 * appends keep their share of the processors.
 *
 * @param turns fair, and shared by all searches of a node
 * @param requireWanted runs before each page, and throws to end the search
 */
public record Search(EntrySource source, Semaphore turns, Runnable requireWanted) implements EntrySource {

    @Override
    public Page page(long from, int most, long enoughBytes) {
        Supplier<Page> page = () -> source.page(from, most, enoughBytes);
        return source.end() - from <= LogPages.PAGE_ENTRIES ? page.get() : inTurn(page); // a follower does not wait
    }

    @Override
    public void fill(NewestFirst page) {
        inTurn(() -> {
            source.fill(page);
            return page;
        });
    }

    private <T> T inTurn(Supplier<T> work) {
        turns.acquireUninterruptibly();
        try {
            requireWanted.run();
            return work.get();
        } finally {
            turns.release();
        }
    }

    @Override
    public boolean lacksErased(long from) {
        return source.lacksErased(from);
    }

    @Override
    public long first() {
        return source.first();
    }

    @Override
    public boolean isOneStream() {
        return source.isOneStream();
    }

    @Override
    public long end() {
        return source.end();
    }

    @Override
    public CompletableFuture<Void> await(long from) {
        return source.await(from);
    }

    @Override
    public boolean hasGaps() {
        return true;
    }
}
