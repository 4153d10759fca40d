package io.replicatedlog.primary;

import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.reading.TooManyReadersException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Linearizable reads that wait until a majority has answered a call which was sent after the read arrived. Then no
 * other primary can have committed an entry before (ReadIndex; Ongaro, "Consensus: Bridging Theory and Practice", 2014,
 * section 6.4). Reads that arrive during a round wait together for the next one.
 *
 * <p>Not thread-safe: guarded by the monitor of the {@link PrimaryLog} that owns it. Each read is completed exactly
 * once, by the thread that removes it under the monitor, and never while the monitor is held.
 */
public final class PendingReads {

    private final int most;
    private final Executor completions;

    /** In order of arrival, so rounds and deadlines never decrease. */
    private final Deque<Read> waiting = new ArrayDeque<>();

    /** @param after the round during which the read arrived; calls of a later round confirm the read */
    private record Read(ReadIndex index, long after, long deadlineMs, CompletableFuture<ReadIndex> answer) {}

    /**
     * @param most the maximum number of waiting reads
     * @param completions completes the futures
     */
    public PendingReads(int most, Executor completions) {
        this.most = most;
        this.completions = completions;
    }

    /**
     * Waits for a round that starts after the present one.
     *
     * @param index the answer to the read
     * @param deadlineMs on the clock of {@link #expire}; not before the deadline of any waiting read
     * @throws TooManyReadersException if the limit of waiting reads is reached
     */
    CompletionStage<ReadIndex> await(ReadIndex index, AckRounds rounds, long deadlineMs) {
        if (waiting.size() >= most) {
            throw new TooManyReadersException(most, "wait for a majority", "replicatedlog.max-readers");
        }
        Read read = new Read(index, rounds.current(), deadlineMs, new CompletableFuture<>());
        waiting.add(read);
        return read.answer();
    }

    /** Answers the confirmed reads, and starts the next round if other reads wait for it. */
    void advance(AckRounds rounds) {
        if (waiting.isEmpty()) {
            return; // the usual case for an acknowledgement
        }
        long confirmed = rounds.confirmed();
        while (!waiting.isEmpty() && waiting.peek().after() < confirmed) {
            Read read = waiting.remove();
            completions.execute(() -> read.answer().complete(read.index()));
        }
        if (!waiting.isEmpty() && waiting.peek().after() == rounds.current()) {
            rounds.next();
        }
    }

    /** Ends every wait whose deadline is not after {@code nowMs}. */
    void expire(long nowMs) {
        while (!waiting.isEmpty() && waiting.peek().deadlineMs() <= nowMs) {
            Read read = waiting.remove();
            completions.execute(() -> read.answer()
                    .completeExceptionally(new NotConfirmedException(
                            "The primary did not receive answers from a majority of the members in time")));
        }
    }

    /**
     * Removes every read.
     *
     * @return completes the reads with this failure; the caller runs it without holding a lock
     */
    Runnable fail(NotConfirmedException failure) {
        List<Read> failed = List.copyOf(waiting);
        waiting.clear();
        return () -> failed.forEach(read -> read.answer().completeExceptionally(failure));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
