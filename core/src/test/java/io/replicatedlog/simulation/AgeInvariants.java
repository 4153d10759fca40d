package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Compares what the nodes delete and forget with the real ages of the entries, which only the simulation knows. */
final class AgeInvariants {

    /** Covers the periods of the node's tasks, their waits for the disk, and an election before an entry is known to be committed. */
    static final long LATE_MS = 2_500;

    private final AgeRules rules;
    private final Cluster cluster;
    private final VirtualTime time;

    /** By offset, when a log first had it. No entry is older. */
    private final List<Long> appendedMs = new ArrayList<>();

    /** By offset. */
    private final List<Committed> committed = new ArrayList<>();

    /** By the fingerprint of a key, its last use. */
    private final Map<String, Long> keys = new HashMap<>();

    /** The highest start of any log. */
    private long trimmed;

    /** The highest offset that expiry has named. */
    private long expired;

    record Committed(Entry entry, long atMs) {}

    AgeInvariants(AgeRules rules, Cluster cluster, VirtualTime time) {
        this.rules = rules;
        this.cluster = cluster;
        this.time = time;
    }

    /** Call it after each step. */
    void checkNothingIsEarly() {
        for (Node node : cluster.nodes) {
            if (node.isUp()) {
                follow(node);
            }
        }
    }

    private void follow(Node node) {
        while (appendedMs.size() < node.log().end()) {
            appendedMs.add(time.nowMs());
        }
        while (committed.size() < Math.min(node.committed(), node.log().end())) {
            add(node.log().read(committed.size(), 1, 1).entryAt(committed.size()));
        }
        if (node.log().start() > trimmed) {
            trimmed = node.log().start();
            requireAge(trimmed - 1, rules.trimMs(), "trimmed");
        }
    }

    private void add(Entry entry) {
        committed.add(new Committed(entry, time.nowMs()));
        entry.asErasure().ifPresent(erasure -> {
            requireAge(erasure.before() - 1, rules.expireMs(), "expired");
            expired = Math.max(expired, erasure.before());
        });
        Long earlier = entry.key().isEmpty() ? null : keys.put(Entry.fingerprint(entry.key()), entry.offset());
        if (earlier != null && earlier >= trimmed) {
            requireAge(earlier, rules.keyMs(), "stored again");
        }
    }

    void requireAge(long offset, long leastMs, String what) {
        assertThat(time.nowMs() - appendedMs.get((int) offset))
                .as("the age of the entry at offset %d when it is %s", offset, what)
                .isGreaterThanOrEqualTo(leastMs);
    }

    /** The committed entries, the oldest first. */
    List<Committed> committed() {
        return committed;
    }

    /** Checks the entries from before that time, as far as they are overdue now. */
    void checkTrimsAndExpiry(long beforeMs) {
        assertThat(overdue(beforeMs, rules.trimMs(), entry -> entry.offset() >= trimmed))
                .as("not trimmed after %d ms", rules.trimMs() + LATE_MS)
                .isEmpty();
        assertThat(overdue(
                        beforeMs,
                        rules.expireMs(),
                        entry -> entry.offset() >= expired && AgeRules.EXPIRING.equals(entry.stream())))
                .as("not expired after %d ms", rules.expireMs() + LATE_MS)
                .isEmpty();
    }

    /** The last uses of the keys that must be forgotten by now, although the log has their entries. */
    List<Entry> overdueKeys(long beforeMs) {
        return overdue(
                beforeMs,
                rules.keyMs(),
                entry -> entry.offset() >= trimmed
                        && !entry.key().isEmpty()
                        && keys.get(Entry.fingerprint(entry.key())) == entry.offset());
    }

    private List<Entry> overdue(long beforeMs, long ageMs, Predicate<Entry> isThere) {
        long latestMs = Math.min(beforeMs, time.nowMs() - ageMs - LATE_MS);
        return committed.stream()
                .takeWhile(one -> one.atMs() < latestMs)
                .map(Committed::entry)
                .filter(isThere)
                .toList();
    }
}
