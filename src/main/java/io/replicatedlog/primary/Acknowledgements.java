package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The acknowledged offset of each node in this epoch. The primary always counts: {@code w} nodes hold an entry when the
 * primary and any {@code w - 1} secondaries hold it.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class Acknowledgements {

    /** The primary has forced everything below this offset, as durably as its storage allows. */
    private long forced;

    /** By secondary and learner, its acknowledged offset. */
    private final Map<Member, Held> acknowledged = new LinkedHashMap<>();

    /** The secondaries that count: the members of the log. */
    private Set<Member> counted = Set.of();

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

    /** @param secondaries that count */
    public Acknowledgements(List<Member> secondaries) {
        start(secondaries, List.of());
    }

    /** Forgets all acknowledgements and replaces the nodes that count. */
    synchronized void start(List<Member> secondaries, List<Member> learners) {
        forced = 0;
        acknowledged.clear();
        change(secondaries, learners);
    }

    /** Replaces the secondaries that count. Their acknowledgements stay, also those that they sent as learners. */
    synchronized void change(List<Member> secondaries, List<Member> learners) {
        counted = Set.copyOf(secondaries);
        acknowledged.keySet().removeIf(known -> !counted.contains(known) && !learners.contains(known));
        secondaries.forEach(member -> acknowledged.putIfAbsent(member, Held.NOTHING));
        learners.forEach(member -> acknowledged.putIfAbsent(member, Held.NOTHING));
    }

    /** The number of nodes that count, the primary included. */
    public synchronized int nodes() {
        return counted.size() + 1;
    }

    /** @return the primary's forced offset before this call */
    synchronized long forced(long end) {
        long before = forced;
        forced = end;
        return before;
    }

    /**
     * Records an acknowledgement. Unknown nodes are ignored.
     *
     * @return the offset that the secondary had acknowledged before
     */
    synchronized long acknowledged(Member secondary, long end, boolean counts) {
        Held before = acknowledged.replace(secondary, new Held(end, counts));
        return before == null ? 0 : before.end();
    }

    /** Forgets all acknowledgements at the end of an epoch. */
    synchronized void clear() {
        forced = 0;
        acknowledged.replaceAll((member, held) -> Held.NOTHING);
    }

    /** The offset that a secondary has acknowledged. */
    public synchronized long of(Member secondary) {
        return acknowledged.getOrDefault(secondary, Held.NOTHING).end();
    }

    /** Excludes a secondary that refused to follow, until it acknowledges again. */
    synchronized void refused(Member secondary) {
        acknowledged.computeIfPresent(secondary, (member, held) -> new Held(held.end(), false));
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
    public synchronized long ofPrimary() {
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
    public long heldByMajority() {
        return heldBy(Quorum.majority(nodes()));
    }
}
