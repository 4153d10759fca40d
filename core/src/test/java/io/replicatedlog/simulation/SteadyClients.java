package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.PendingAppends.Outcome;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Clients that never stop appending small and large messages. Each calls one node, which forwards its appends to the primary. */
final class SteadyClients {

    private final PacedCluster paced;

    /** By size, when the newest of the committed appends was sent. */
    private final Map<Size, Long> committedSentMs = new EnumMap<>(Size.class);

    private final Map<Long, String> acknowledged = new TreeMap<>();
    private List<Node> called;
    private int sent;

    private enum Size {
        SMALL(1, 700),
        /** The first message of a stream, with a key. It needs both indexes. */
        INDEXED(1, 1_300),
        /** Just too large for one packet. */
        TWO_KILOBYTES(PacedCluster.MEGABYTE / 500, 1_100),
        FIFTY_KILOBYTES(PacedCluster.MEGABYTE / 20, 2_900);

        final int bytes;
        final long periodMs;

        Size(int bytes, long periodMs) {
            this.bytes = bytes;
            this.periodMs = periodMs;
        }
    }

    SteadyClients(PacedCluster paced) {
        this.paced = paced;
        this.called = paced.nodes;
        Stream.of(Size.values()).forEach(this::appendAndRepeat);
    }

    /** Only these nodes get appends from now on. */
    void callOnly(List<Node> nodes) {
        called = nodes;
    }

    /** Returns whether an append of each size has been committed that was sent after this time. */
    boolean haveCommittedSince(long ms) {
        return Stream.of(Size.values()).allMatch(size -> committedSentMs.getOrDefault(size, -1L) > ms);
    }

    /** Fails unless a node has each message that a majority has acknowledged. */
    void assertNothingLostAt(Node node) {
        acknowledged.forEach((offset, message) -> assertThat(
                        node.log().read(offset, 1, 1).entryAt(offset).message())
                .as("the acknowledged entry %d at %s", offset, node)
                .isEqualTo(message));
    }

    private void appendAndRepeat(Size size) {
        called.forEach(node -> node.machine.serve(node.machine.incarnation(), () -> append(node, size)));
        paced.run.time.after(size.periodMs, () -> appendAndRepeat(size));
    }

    private void append(Node through, Size size) {
        long sentMs = paced.run.time.nowMs();
        through.process()
                .leadership()
                .primary()
                .map(paced.cluster::node)
                .map(paced.cluster::at)
                .ifPresent(primary -> {
                    if (primary.equals(through)) {
                        store(primary, size, sentMs);
                    } else {
                        // With the header of a record, an append is as large as its batch.
                        Wire.Sizes<Outcome> sizes = new Wire.Sizes<>(size.bytes + 40, any -> 0);
                        paced.cluster.wire(through, primary).call(() -> store(primary, size, sentMs), false, sizes);
                    }
                });
    }

    private CompletionStage<Outcome> store(Node primary, Size size, long sentMs) {
        sent++;
        String message = sent + "x".repeat(size.bytes);
        CompletionStage<Outcome> appended = size == Size.INDEXED
                ? paced.create(primary, "order-" + sent, message)
                : paced.append(primary, List.of(message.getBytes(UTF_8)));
        return appended.thenApply(outcome -> {
            if (outcome.satisfied()) {
                acknowledged.put(outcome.offset(), message);
                committedSentMs.merge(size, sentMs, Math::max);
            }
            return outcome;
        });
    }
}
