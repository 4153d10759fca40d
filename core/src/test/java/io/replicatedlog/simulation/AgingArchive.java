package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.backup.ArchiveAges;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

/** The ages of an archive whose backups come from any node, against the real times at which its erasures arrived. */
final class AgingArchive {

    private final AgeRules rules;
    private final AgeInvariants log;
    private final VirtualTime time;

    /** By the offset of an erasure, the time of its arrival. */
    private final NavigableMap<Long, Long> arrivedMs = new TreeMap<>();

    private ArchiveAges ages = ArchiveAges.NONE;
    private int end;

    AgingArchive(AgeRules rules, AgeInvariants log, VirtualTime time) {
        this.rules = rules;
        this.log = log;
        this.time = time;
    }

    /** Stores the node's new entries, and checks that nothing may be removed or pruned early. */
    void backUp(Node node) {
        for (; end < Math.min(node.committed(), log.committed().size()); end++) {
            if (log.committed().get(end).entry().asErasure().isPresent()) {
                arrivedMs.put((long) end, time.nowMs());
            }
        }
        UUID process = new UUID(node.member.url().hashCode(), node.machine.incarnation());
        node.process()
                .ages()
                .reading(process)
                .ifPresent(
                        reading -> ages = ages.after(reading, end, arrivedMs.isEmpty() ? 0 : arrivedMs.lastKey() + 1));

        assertThat(arrivedMs.headMap(removedBefore()).values())
                .as("the arrivals of the erasures whose messages are removed at %d ms", time.nowMs())
                .allMatch(atMs -> time.nowMs() - atMs >= rules.archiveMs());
        long prunable = ages.entries().olderThan(rules.trimMs());
        if (prunable > 0) {
            log.requireAge(prunable - 1, rules.trimMs(), "pruned");
        }
    }

    private long removedBefore() {
        return ages.arrivals().olderThan(rules.archiveMs());
    }

    /** Checks the erasures that arrived before that time, as far as they are overdue now. */
    void checkRemoved(long beforeMs) {
        long latestMs = Math.min(beforeMs, time.nowMs() - rules.archiveMs() - AgeInvariants.LATE_MS);
        assertThat(arrivedMs.tailMap(removedBefore()).values())
                .as("the arrivals of the erasures whose messages are still there at %d ms", time.nowMs())
                .allMatch(atMs -> atMs >= latestMs);
    }
}
