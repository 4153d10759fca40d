package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Entries that only one node holds, although an operator was told that they are safe, and the invariant that they are never lost. */
record RestoredEntries(List<String> messages, Lineage lineage) {

    private static final long EPOCH = 7;

    /** Replaces the node's files as the commands {@code restore} and {@code reverted --new-log} do. */
    static RestoredEntries restore(Node node, int count, int bytesEach) {
        if (node.isUp()) {
            node.loseStorage();
        }
        List<String> messages = IntStream.range(0, count)
                .mapToObj(entry -> String.format("%-" + bytesEach + "d", entry))
                .toList();
        Lineage lineage = Lineage.NONE.forked(new UUID(7, 1), count);
        try {
            try (SegmentedLog log = new SegmentedLog(node.disk.files(), new SegmentedLog.Limits(4_096, 0))) {
                messages.forEach(message -> SampleRecords.append(log, EPOCH, message));
                log.force();
            }
            IdentityFile.create(
                    node.disk.files(),
                    Identity.restored(new UUID(7, 7), count, EPOCH).descending(lineage));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new RestoredEntries(messages, lineage);
    }

    /** The present entries of a node, which is about to be the only one with them. */
    static RestoredEntries of(Node node) {
        return new RestoredEntries(SampleRecords.messages(node.log()), Lineage.NONE);
    }

    /** Checks after each step that no node leads, or is ready, without all of the entries, and that none knows the log without its ancestors. */
    void watch(Cluster cluster, VirtualTime time) {
        time.afterEachStep(() -> cluster.nodes.stream()
                .filter(node -> node.isUp() && (!areAt(node) && claimsTheLog(node) || lacksLineage(node)))
                .forEach(node -> {
                    AssertionError lost = new AssertionError("Leads or is ready without all " + messages.size()
                            + " entries, or lacks the lineage:" + node.describe());
                    time.after(0, () -> {
                        throw lost;
                    });
                }));
    }

    private boolean lacksLineage(Node node) {
        Identity identity = node.process().storage().identity().load();
        return identity.currentEpoch().isPresent() && !identity.lineage().equals(lineage);
    }

    private static boolean claimsTheLog(Node node) {
        return node.process().primaryLog().currentEpoch().isPresent()
                || node.process().readiness().obstacle().isEmpty();
    }

    boolean areAt(Node node) {
        return node.isUp() && node.log().durable() >= messages.size();
    }

    void assertAreAt(Node node) {
        assertThat(SampleRecords.messages(node.log()).subList(0, messages.size()))
                .as("the first entries of %s", node)
                .isEqualTo(messages);
    }
}
