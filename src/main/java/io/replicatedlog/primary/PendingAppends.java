package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.reading.CommittedOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The appends that wait until enough nodes hold their entry. The entry at {@code o} meets {@code w} when {@code w}
 * nodes hold everything below {@code o + 1}, as {@link Acknowledgements} counts them.
 *
 * <p>An acknowledgement first commits, and then answers. So a client that has the answer of a majority finds its entry
 * among the committed ones of this node.
 *
 * <p>Thread-safe: guarded by its own monitor, under which the acknowledgements change. Each waiter is completed exactly
 * once, by the thread that removes it under the monitor, and never while the monitor is held: the executor completes
 * the futures.
 */
public final class PendingAppends {

    /**
     * The result of waiting for a write concern.
     *
     * @param acks the number of nodes that held the entry when the wait ended, as {@link Acknowledgements#count} counts
     *     them
     * @param satisfied whether enough nodes held the entry; if not, the time was up
     */
    public record Outcome(long offset, int w, int acks, boolean satisfied) {}

    private record Order(long first, long sequence) implements Comparable<Order> {
        @Override
        public int compareTo(Order other) {
            int byFirst = Long.compare(first, other.first);
            return byFirst != 0 ? byFirst : Long.compare(sequence, other.sequence);
        }
    }

    private static final class Waiter extends CompletableFuture<Outcome> {
        private final long offset;
        private final boolean isForMajority;
        private final Order byDeadline;

        /** The number of nodes to wait for. Guarded by the monitor of {@link PendingAppends}. */
        private int w;

        private Waiter(long offset, int w, boolean isForMajority, Order byDeadline) {
            this.offset = offset;
            this.w = w;
            this.isForMajority = isForMajority;
            this.byDeadline = byDeadline;
        }

        private Order byOffset() {
            return new Order(offset, byDeadline.sequence());
        }
    }

    private final Acknowledgements held;
    private final Commitment commitment;
    private final Executor completions;

    /**
     * {@code waiting.get(w - 1)} has the waiters for {@code w} nodes, the lowest offset first. {@code w} may exceed the
     * present number of nodes if a node was removed since.
     */
    private final List<TreeMap<Order, Waiter>> waiting = new ArrayList<>();

    /** The same waiters, the earliest deadline first. */
    private final TreeMap<Order, Waiter> deadlines = new TreeMap<>();

    private long sequence;

    /**
     * @param held changed by this object alone
     * @param committed raised during an epoch
     * @param completions completes the futures
     */
    public PendingAppends(Acknowledgements held, CommittedOffset committed, Executor completions) {
        this.held = held;
        this.commitment = new Commitment(held, committed);
        this.completions = completions;
        prepare();
    }

    /** Starts an epoch with these secondaries. No append may be waiting. */
    synchronized void start(List<Member> secondaries, List<Member> learners) {
        assert deadlines.isEmpty() : "appends of an earlier epoch are still waiting";
        held.start(secondaries, learners);
        prepare();
    }

    /** Changes the secondaries that count. An append that waits for more nodes than remain waits until its deadline. */
    void change(List<Member> secondaries, List<Member> learners) {
        List<Waiter> met = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        synchronized (this) {
            held.change(secondaries, learners);
            prepare();
            deadlines.values().stream().filter(waiter -> waiter.isForMajority).forEach(this::awaitPresentMajority);
            takeMet(true, met, outcomes);
        }
        commitAndComplete(met, outcomes);
    }

    private void awaitPresentMajority(Waiter waiter) {
        waiting.get(waiter.w - 1).remove(waiter.byOffset());
        waiter.w = Quorum.majority(held.nodes());
        waiting.get(waiter.w - 1).put(waiter.byOffset(), waiter);
    }

    private void prepare() {
        while (waiting.size() < held.nodes()) {
            waiting.add(new TreeMap<>());
        }
    }

    /** The acknowledged offset of each node. */
    public Acknowledgements held() {
        return held;
    }

    /** The commit rule, which this object applies at each acknowledgement. */
    Commitment commitment() {
        return commitment;
    }

    /**
     * Returns at once. The outcome completes when {@code w} nodes hold the entry at {@code offset}, or the time is up.
     *
     * @param deadlineMs on the clock of {@link #expire}
     */
    public synchronized CompletionStage<Outcome> await(long offset, WriteQuorum w, long deadlineMs) {
        int nodes = w.isMajority() ? Quorum.majority(held.nodes()) : w.nodes();
        if (offset < held.heldBy(nodes)) {
            return CompletableFuture.completedFuture(new Outcome(offset, nodes, held.count(offset), true));
        }
        Waiter waiter = new Waiter(offset, nodes, w.isMajority(), new Order(deadlineMs, sequence++));
        waiting.get(nodes - 1).put(waiter.byOffset(), waiter);
        deadlines.put(waiter.byDeadline, waiter);
        return waiter;
    }

    /**
     * Records that the primary has forced everything below {@code end}.
     *
     * @return the primary's forced offset before this call
     */
    public long forced(long end) {
        List<Waiter> met = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        long before;
        synchronized (this) {
            before = held.forced(end);
            takeMet(end > before, met, outcomes);
        }
        commitAndComplete(met, outcomes);
        return before;
    }

    /**
     * Records that a secondary holds everything below {@code end}. A lower offset than before means that the secondary
     * lost entries: it counts for less from now on, but outcomes that were already sent do not change.
     *
     * @param counts whether the secondary surely still holds everything that it has ever acknowledged; otherwise it
     *     counts as 0
     * @return the offset that the secondary had acknowledged before
     */
    public long acknowledge(Member secondary, long end, boolean counts) {
        List<Waiter> met = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        long before;
        synchronized (this) {
            boolean countedBefore = held.counts(secondary);
            before = held.acknowledged(secondary, end, counts);
            takeMet(counts && (end > before || !countedBefore), met, outcomes);
        }
        commitAndComplete(met, outcomes);
        return before;
    }

    /** Excludes a secondary that refused to follow. */
    synchronized void refused(Member secondary) {
        held.refused(secondary);
    }

    /** Ends every wait whose deadline is not after {@code nowMs}. */
    public void expire(long nowMs) {
        List<Waiter> expired = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        synchronized (this) {
            while (!deadlines.isEmpty() && deadlines.firstKey().first() <= nowMs) {
                Waiter waiter = deadlines.firstEntry().getValue();
                expired.add(waiter);
                outcomes.add(giveUp(waiter));
            }
        }
        complete(expired, outcomes);
    }

    /**
     * Ends one wait early, as if its time were up, because the client has gone; another append can wait instead. The
     * entry stays in the log.
     *
     * @param wait as returned by {@link #await}; ignored if the wait has ended
     */
    public void leave(CompletionStage<Outcome> wait) {
        if (!(wait instanceof Waiter waiter)) {
            return;
        }
        Outcome outcome;
        synchronized (this) {
            if (!deadlines.containsKey(waiter.byDeadline)) {
                return;
            }
            outcome = giveUp(waiter);
        }
        complete(List.of(waiter), List.of(outcome));
    }

    private Outcome giveUp(Waiter waiter) {
        deadlines.remove(waiter.byDeadline);
        waiting.get(waiter.w - 1).remove(waiter.byOffset());
        return new Outcome(waiter.offset, waiter.w, held.count(waiter.offset), false);
    }

    /**
     * Removes every waiter and forgets all acknowledgements, as {@link #failWaiters}.
     */
    public synchronized Runnable fail(RuntimeException failure) {
        held.clear();
        return failWaiters(failure);
    }

    /**
     * Removes every waiter.
     *
     * @return completes the waiters with this failure. The caller runs it without holding a lock, and not on the
     *     executor, which may be closing
     */
    synchronized Runnable failWaiters(RuntimeException failure) {
        List<Waiter> failed = List.copyOf(deadlines.values());
        deadlines.clear();
        waiting.forEach(TreeMap::clear);
        return () -> failed.forEach(waiter -> waiter.completeExceptionally(failure));
    }

    /** The next time at which {@link #expire} ends a wait; empty if no append waits. */
    public synchronized OptionalLong nextDeadlineMs() {
        return deadlines.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(deadlines.firstKey().first());
    }

    /** The number of waiting appends. */
    public synchronized int size() {
        return deadlines.size();
    }

    /** The number of appends that wait for this write concern. */
    public synchronized int size(WriteQuorum w) {
        return waiting.get(w.nodes() - 1).size();
    }

    private void takeMet(boolean isMore, Collection<Waiter> met, Collection<Outcome> outcomes) {
        for (int w = 1; isMore && w <= held.nodes(); w++) {
            TreeMap<Order, Waiter> queue = waiting.get(w - 1);
            if (queue.isEmpty()) {
                continue;
            }
            long end = held.heldBy(w);
            while (!queue.isEmpty() && queue.firstKey().first() < end) {
                Waiter waiter = queue.pollFirstEntry().getValue();
                deadlines.remove(waiter.byDeadline);
                met.add(waiter);
                outcomes.add(new Outcome(waiter.offset, w, held.count(waiter.offset), true));
            }
        }
    }

    private void commitAndComplete(List<Waiter> met, List<Outcome> outcomes) {
        commitment.advance(); // no effect until the epoch is established
        complete(met, outcomes);
    }

    private void complete(List<Waiter> waiters, List<Outcome> outcomes) {
        if (!waiters.isEmpty()) {
            completions.execute(() -> {
                for (int i = 0; i < waiters.size(); i++) {
                    waiters.get(i).complete(outcomes.get(i));
                }
            });
        }
    }
}
