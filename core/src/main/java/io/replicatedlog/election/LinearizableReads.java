package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.time.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Linearizable reads on any node: requests the committed offset from the primary (the read index), then waits until
 * this node has committed entries up to it. One request is under way at a time; reads that arrive meanwhile share the
 * next one.
 *
 * <p>Thread-safe: guarded by its own monitor; other parts and nodes are called without it.
 */
public final class LinearizableReads {

    /** The time between two looks of a read that waits for the first batches of a new primary. */
    private static final long MATCH_PERIOD_MS = 5;

    private final Member self;
    private final Sites sites;
    private final long timeoutMs;
    private final Supplier<Optional<Member>> currentPrimary;
    private final Confirmations confirmations;
    private final Function<Member, Peer> peers;
    private final WaitingReaders readers;
    private final IdentityStore identity;
    private final Executor executor;
    private final Scheduler scheduler;

    /** The result for reads that arrived during a request; {@code null} if there are none. Guarded by the monitor. */
    private CompletableFuture<ReadIndex> next;

    /** Set while a request is under way. Guarded by the monitor. */
    private boolean isAsking;

    /**
     * @param self the URL of this node
     * @param timeoutMs the time-out of one request, in milliseconds; a read waits at most twice as long
     * @param currentPrimary the primary, if this node knows one
     */
    public LinearizableReads(
            Member self,
            Sites sites,
            long timeoutMs,
            Supplier<Optional<Member>> currentPrimary,
            Confirmations confirmations,
            Function<Member, Peer> peers,
            WaitingReaders readers,
            IdentityStore identity,
            Executor executor,
            Scheduler scheduler) {
        this.self = self;
        this.sites = sites;
        this.timeoutMs = timeoutMs;
        this.currentPrimary = currentPrimary;
        this.confirmations = confirmations;
        this.peers = peers;
        this.readers = readers;
        this.identity = identity;
        this.executor = executor;
        this.scheduler = scheduler;
    }

    /**
     * Waits until this node shows, at {@link ReadLevel#COMMITTED}, every entry that was committed at the time of this
     * call.
     *
     * @return fails with a {@link NotConfirmedException} if that is not confirmed in time
     * @throws TooManyReadersException if the limit of waiting readers is reached
     */
    public CompletionStage<Void> await() {
        Optional<StandbyException> elsewhere = StandbyException.at(identity.load(), sites);
        if (elsewhere.isPresent()) {
            return CompletableFuture.failedFuture(elsewhere.get());
        }
        CompletableFuture<Void> place = readers.reserve();
        CompletableFuture<Void> shown = new CompletableFuture<>();
        Runnable deadline = scheduler.after(
                2 * timeoutMs,
                () -> fail(shown, "This node has not reached the committed offset of the primary in time"));
        shown.whenComplete(checked((nothing, failure) -> {
            deadline.run();
            place.cancel(false);
        }));
        place.thenRun(() -> fail(shown, "This node is stopping"));
        nextIndex().whenComplete(checked((index, failure) -> {
            place.cancel(false);
            if (failure == null) {
                awaitShown(index, shown);
            } else {
                fail(shown, Failure.describe(failure));
            }
        }));
        return shown;
    }

    private static void fail(CompletableFuture<Void> read, String why) {
        read.completeExceptionally(new NotConfirmedException(why));
    }

    private void awaitShown(ReadIndex index, CompletableFuture<Void> read) {
        try {
            CompletableFuture<Void> place = readers.await(ReadLevel.COMMITTED, index.offset() - 1);
            read.whenComplete(checked((nothing, failure) -> place.cancel(false)));
            place.whenComplete(checked((nothing, failure) -> answer(index, read)));
        } catch (TooManyReadersException e) {
            read.completeExceptionally(e);
        }
    }

    /** The wait may have ended because the node is stopping, and the log may not be the primary's. */
    private void answer(ReadIndex index, CompletableFuture<Void> read) {
        boolean isShown = readers.end(ReadLevel.COMMITTED) >= index.offset()
                && identity.load().isOf(index.currentEpoch().logId());
        if (isShown && hasMatched(index.currentEpoch())) {
            read.complete(null);
        } else if (isShown) {
            if (!read.isDone()) {
                scheduler.after(MATCH_PERIOD_MS, () -> answer(index, read));
            }
        } else {
            fail(read, "This node is stopping, or holds a different log than the primary");
        }
    }

    /** Until then, this node's committed offset may count entries of another history, as after a revert of the other nodes' disks. */
    private boolean hasMatched(Epoch epoch) {
        Identity own = identity.load();
        return own.matched() >= epoch.number() || own.isOf(epoch) && own.leads();
    }

    /** The answer to a request that is sent after this call. */
    private CompletableFuture<ReadIndex> nextIndex() {
        CompletableFuture<ReadIndex> answer;
        synchronized (this) {
            next = next == null ? new CompletableFuture<>() : next;
            answer = next;
        }
        askNext();
        return answer;
    }

    private void askNext() {
        CompletableFuture<ReadIndex> answer;
        synchronized (this) {
            if (isAsking || next == null) {
                return;
            }
            isAsking = true;
            answer = next;
            next = null;
        }
        executor.execute(() -> Failure.staged(this::ask).whenComplete(checked((index, failure) -> {
            synchronized (this) {
                isAsking = false;
            }
            askNext();
            if (failure == null) {
                answer.complete(index);
            } else {
                answer.completeExceptionally(Failure.unwrap(failure));
            }
        })));
    }

    private CompletionStage<ReadIndex> ask() {
        Member primary =
                currentPrimary.get().orElseThrow(() -> new NotConfirmedException("No primary is known to this node"));
        return primary.equals(self) ? index() : ask(primary);
    }

    private CompletionStage<ReadIndex> ask(Member primary) {
        return Failure.staged(() -> peers.apply(primary).readIndex()).exceptionally(failure -> {
            throw new NotConfirmedException(
                    "No committed offset from the primary " + primary + ": " + Failure.describe(failure));
        });
    }

    /**
     * The read index of this node as the primary, requested by other nodes.
     *
     * @return fails with a {@link NotConfirmedException} unless a majority confirms in time that this node is the primary
     */
    public CompletionStage<ReadIndex> index() {
        return confirmations.readIndex();
    }
}
