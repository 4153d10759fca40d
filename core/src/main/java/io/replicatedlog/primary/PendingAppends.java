package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.reading.CommittedOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The appends that are not committed or not answered yet. This class counts the nodes that hold each entry, commits, and ends
 * the waits; {@link #advance} has these steps. The primary always counts: {@code w} nodes hold an entry when the primary and
 * any {@code w - 1} secondaries hold it.
 *
 * <p>Thread-safe: guarded by its own monitor. Each waiter is completed exactly once, by the thread that removes it under the
 * monitor, and never while the monitor is held: the executor completes the futures.
 */
public final class PendingAppends {

    /**
     * The number of appends with several messages that are tracked separately; later ones are committed together, like
     * one append.
     */
    private static final int MAX_GROUPS = 100_000;

    /**
     * The result of waiting for a write concern.
     *
     * @param acks the number of nodes that held the entry when the wait ended, as {@link PendingAppends#count} counts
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

    /** A wait that has ended, and whose future is not complete yet. */
    private record Ended(Waiter waiter, Outcome outcome) {}

    /**
     * The acknowledged offset of a secondary.
     *
     * @param end the secondary has acknowledged everything below
     * @param counts whether the secondary surely still holds everything that it has ever acknowledged; otherwise it
     *     counts as 0
     */
    private record Held(long end, boolean counts) {

        static final Held NOTHING = new Held(0, false);

        long counted() {
            return counts ? end : 0;
        }
    }

    private final CommittedOffset committed;
    private final Executor completions;

    /** The primary has forced everything below this offset, as durably as its storage allows. */
    private long forced;

    /** By secondary and learner, its acknowledged offset. */
    private final Map<Member, Held> acknowledged = new LinkedHashMap<>();

    /** The secondaries that count: the members of the log. */
    private Set<Member> counted = Set.of();

    /** The uncommitted appends with several messages: their end by their first offset. */
    private final TreeMap<Long, Long> groups = new TreeMap<>();

    /**
     * The offset at which the established epoch started; {@code Long.MAX_VALUE} without one: then the offset does not
     * advance.
     */
    private long establishedAt = Long.MAX_VALUE;

    /**
     * {@code waiting.get(w - 1)} has the waiters for {@code w} nodes, the lowest offset first. {@code w} may exceed the
     * present number of nodes if a node was removed since.
     */
    private final List<TreeMap<Order, Waiter>> waiting = new ArrayList<>();

    /** The same waiters, the earliest deadline first. */
    private final TreeMap<Order, Waiter> deadlines = new TreeMap<>();

    private long sequence;

    /**
     * @param secondaries that count
     * @param committed raised during an epoch; it never falls
     * @param completions completes the futures
     */
    public PendingAppends(List<Member> secondaries, CommittedOffset committed, Executor completions) {
        this.committed = committed;
        this.completions = completions;
        countWith(secondaries, List.of());
    }

    // --- The way of an append

    /** Records one append with the entries from {@code first} to below {@code end}. */
    synchronized void appended(long first, long end) {
        if (end - first > 1) {
            groups.put(groups.size() < MAX_GROUPS ? first : groups.lastKey(), end);
        }
    }

    /**
     * Returns at once. The outcome completes when {@code w} nodes hold the entry at {@code offset}, or the time is up.
     *
     * @param deadlineMs on the clock of {@link #expire}
     */
    public synchronized CompletionStage<Outcome> await(long offset, WriteQuorum w, long deadlineMs) {
        int nodes = w.isMajority() ? Quorum.majority(nodes()) : w.nodes();
        if (offset < heldBy(nodes)) {
            return CompletableFuture.completedFuture(new Outcome(offset, nodes, count(offset), true));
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
        long before;
        List<Ended> met;
        synchronized (this) {
            before = forced;
            forced = end;
            met = end > before ? advance() : List.of();
        }
        complete(met);
        return before;
    }

    /**
     * Records that a secondary holds everything below {@code end}. A lower offset than before means that the secondary
     * lost entries: it counts for less from now on, but outcomes that were already sent do not change. Unknown nodes are
     * ignored.
     *
     * @param counts whether the secondary surely still holds everything that it has ever acknowledged; otherwise it
     *     counts as 0
     * @return the offset that the secondary had acknowledged before
     */
    public long acknowledge(Member secondary, long end, boolean counts) {
        Held before;
        List<Ended> met;
        synchronized (this) {
            before = acknowledged.replace(secondary, new Held(end, counts));
            met = advance();
        }
        complete(met);
        return before == null ? 0 : before.end();
    }

    /**
     * Commits, and then ends the waits whose write concern is met. So a client that has the answer of a majority finds
     * its entry among the committed ones of this node.
     */
    private List<Ended> advance() {
        commit();
        List<Ended> met = new ArrayList<>();
        for (int w = 1; w <= nodes(); w++) {
            TreeMap<Order, Waiter> queue = waiting.get(w - 1);
            long end = queue.isEmpty() ? 0 : heldBy(w);
            while (!queue.isEmpty() && queue.firstKey().first() < end) {
                met.add(remove(queue.firstEntry().getValue(), true));
            }
        }
        return met;
    }

    /**
     * The commit rule: everything below the committed offset is held by a majority, and by every log that a later primary
     * may start with. In an established epoch, an entry on a majority meets both conditions: the log of each of these nodes
     * matches the primary's up to where the epoch started, and every later primary has the log of one of them, which is
     * ahead of every log without the entry (see {@code docs/internals/architecture.md}). So an established epoch commits at once what
     * it started with, and needs no entry of its own for that.
     *
     * <p>The committed offset never splits an append, because a later primary truncates an incomplete one: all its entries
     * stay, or none.
     */
    private void commit() {
        long whole = appendBoundaryAtOrBefore(heldByMajority());
        if (whole > establishedAt) {
            committed.raise(whole);
            groups.headMap(whole).clear();
        }
    }

    private Ended remove(Waiter waiter, boolean isSatisfied) {
        deadlines.remove(waiter.byDeadline);
        waiting.get(waiter.w - 1).remove(waiter.byOffset());
        return new Ended(waiter, new Outcome(waiter.offset, waiter.w, count(waiter.offset), isSatisfied));
    }

    private void complete(List<Ended> waits) {
        if (!waits.isEmpty()) {
            completions.execute(() -> waits.forEach(wait -> wait.waiter().complete(wait.outcome())));
        }
    }

    // --- Waits that end without their write concern

    /** Ends every wait whose deadline is not after {@code nowMs}. */
    public void expire(long nowMs) {
        List<Ended> expired = new ArrayList<>();
        synchronized (this) {
            while (!deadlines.isEmpty() && deadlines.firstKey().first() <= nowMs) {
                expired.add(remove(deadlines.firstEntry().getValue(), false));
            }
        }
        complete(expired);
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
        Ended left;
        synchronized (this) {
            if (!deadlines.containsKey(waiter.byDeadline)) {
                return;
            }
            left = remove(waiter, false);
        }
        complete(List.of(left));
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

    // --- Epochs and members

    /** Starts an epoch with these secondaries, and without acknowledgements. No append may be waiting. */
    synchronized void start(List<Member> secondaries, List<Member> learners) {
        assert deadlines.isEmpty() : "appends of an earlier epoch are still waiting";
        forced = 0;
        acknowledged.clear();
        countWith(secondaries, learners);
    }

    /** Marks the epoch that started at this offset as established, which commits everything below. */
    synchronized void established(long at) {
        establishedAt = at;
        committed.raise(at);
        commit();
    }

    /** Ends the epoch: forgets all acknowledgements, and removes every waiter as {@link #failWaiters} does. */
    public synchronized Runnable fail(RuntimeException failure) {
        establishedAt = Long.MAX_VALUE;
        groups.clear();
        forced = 0;
        acknowledged.replaceAll((member, held) -> Held.NOTHING);
        return failWaiters(failure);
    }

    /** Resets the committed offset for a new log. */
    void startOver() {
        committed.startOver();
    }

    /**
     * Changes the secondaries that count. Their acknowledgements stay, also those that they sent as learners. An append
     * that waits for more nodes than remain waits until its deadline.
     */
    void change(List<Member> secondaries, List<Member> learners) {
        List<Ended> met;
        synchronized (this) {
            countWith(secondaries, learners);
            deadlines.values().stream().filter(waiter -> waiter.isForMajority).forEach(this::awaitPresentMajority);
            met = advance();
        }
        complete(met);
    }

    private void countWith(List<Member> secondaries, List<Member> learners) {
        counted = Set.copyOf(secondaries);
        acknowledged.keySet().removeIf(known -> !counted.contains(known) && !learners.contains(known));
        secondaries.forEach(member -> acknowledged.putIfAbsent(member, Held.NOTHING));
        learners.forEach(member -> acknowledged.putIfAbsent(member, Held.NOTHING));
        while (waiting.size() < nodes()) {
            waiting.add(new TreeMap<>());
        }
    }

    private void awaitPresentMajority(Waiter waiter) {
        waiting.get(waiter.w - 1).remove(waiter.byOffset());
        waiter.w = Quorum.majority(nodes());
        waiting.get(waiter.w - 1).put(waiter.byOffset(), waiter);
    }

    /** Excludes a secondary that refused to follow, until it acknowledges again. */
    synchronized void refused(Member secondary) {
        acknowledged.computeIfPresent(secondary, (member, held) -> new Held(held.end(), false));
    }

    // --- Who holds what

    /** The committed offset; takes no lock. */
    long committed() {
        return committed.get();
    }

    /** The highest offset up to {@code offset} that does not split an append. */
    synchronized long appendBoundaryAtOrBefore(long offset) {
        Map.Entry<Long, Long> group = groups.lowerEntry(offset);
        return group != null && offset < group.getValue() ? group.getKey() : offset;
    }

    /** The number of nodes that count, the primary included. */
    public synchronized int nodes() {
        return counted.size() + 1;
    }

    /** The offset that a secondary has acknowledged. */
    public synchronized long heldBy(Member secondary) {
        return acknowledged.getOrDefault(secondary, Held.NOTHING).end();
    }

    /** Returns whether a secondary follows and counts. */
    public synchronized boolean counts(Member secondary) {
        return acknowledged.getOrDefault(secondary, Held.NOTHING).counts();
    }

    /** The number of counting secondaries that hold everything below {@code end}. */
    synchronized int holders(long end) {
        return (int) counted.stream()
                .map(acknowledged::get)
                .filter(held -> held.counts() && held.end() >= end)
                .count();
    }

    /** The offset that the primary itself has forced. */
    public synchronized long heldByPrimary() {
        return forced;
    }

    /**
     * The number of nodes that hold the entry at {@code offset}. It is 0 until the primary has forced the entry: a
     * primary that restarts before may continue without it.
     */
    public synchronized int count(long offset) {
        if (forced <= offset) {
            return 0;
        }
        int holders = 1;
        for (Member member : counted) {
            holders += offset < acknowledged.get(member).counted() ? 1 : 0;
        }
        return holders;
    }

    /**
     * The offset below which {@code w} nodes, the primary among them, hold everything.
     *
     * @param w at least 1; the result is 0 for more than {@link #nodes}
     */
    public synchronized long heldBy(int w) {
        if (w == 1) {
            return forced;
        }
        if (w > counted.size() + 1) {
            return 0;
        }
        long[] ends = new long[counted.size()];
        int index = 0;
        for (Member member : counted) {
            ends[index++] = acknowledged.get(member).counted();
        }
        Arrays.sort(ends);
        return Math.min(forced, ends[ends.length - (w - 1)]);
    }

    /** The offset below which a majority of the nodes, the primary among them, holds everything. */
    public synchronized long heldByMajority() {
        return heldBy(Quorum.majority(nodes()));
    }
}
