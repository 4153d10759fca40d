package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.retention.Retention;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Running nodes without random faults, for a test that gives each step. The seed decides delays and the sizes of files. */
final class DirectedCluster {
    /** Time for several elections. */
    static final long SETTLE_MS = 2_000;

    private static final long PATIENCE_MS = 30_000;

    final Run run;
    final Cluster cluster;

    /** The first primary, and then the others. */
    final List<Node> nodes;

    /** The messages that a majority has acknowledged, by offset. */
    private final Map<Long, String> acknowledged = new HashMap<>();

    private int sent;

    DirectedCluster(int count, Random random) {
        run = new Run(Kind.FILE, random);
        run.heal();
        run.invariants.skip(); // they know only one history
        cluster = new Cluster(run, count, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
        startAll();
        Node first = awaitPrimary();
        nodes = cluster.nodes.stream()
                .sorted(Comparator.comparing(node -> !node.equals(first)))
                .toList();
        append(10);
        awaitEqualLogs();
    }

    /** Runs a test without the log lines of the nodes. */
    static void run(int count, Random random, Consumer<DirectedCluster> test) {
        Quiet.run(() -> {
            test.accept(new DirectedCluster(count, random));
            return null;
        });
    }

    void startAll() {
        cluster.nodes.forEach(Node::startIfDown);
    }

    void settle() {
        run.time.runFor(SETTLE_MS);
    }

    Node awaitPrimary() {
        await("a primary", () -> writablePrimary().isPresent());
        return writablePrimary().orElseThrow();
    }

    Optional<Node> writablePrimary() {
        return cluster.primaries().stream()
                .filter(node -> !node.machine.isPaused()
                        && node.disk.readOnlyMode().reason().isEmpty())
                .findFirst();
    }

    /** Restarts the primary once another node has replaced it. */
    void changePrimary() {
        awaitPrimary().kill();
        awaitPrimary();
        startAll();
        settle();
        awaitEqualLogs();
    }

    /** Appends one entry after the other, and returns at the acknowledgement of the last one. */
    void append(int count) {
        for (int entry = 0; entry < count; entry++) {
            CompletableFuture<?> answer = send(awaitPrimary());
            await("an acknowledgement", answer::isDone);
            answer.join();
        }
    }

    CompletableFuture<?> send(Node primary) {
        sent++;
        String message = "message " + sent + " " + "x".repeat(80);
        Append append = new Append(
                "",
                OptionalLong.empty(),
                List.of(message.getBytes(UTF_8)),
                new AppendStreams(List.of("orders"), Map.of()),
                new WriteQuorum(Quorum.majority(cluster.nodes.size())),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "",
                Entry.Kind.MESSAGE);
        return Failure.staged(() -> primary.process()
                        .intake()
                        .append(append, OptionalInt.empty())
                        .outcome())
                .thenAccept(outcome -> acknowledged.put(outcome.offset(), message))
                .toCompletableFuture();
    }

    /** Waits until all nodes are complete, and have committed the same entries. */
    void awaitEqualLogs() {
        await(
                "equal logs",
                () -> writablePrimary()
                        .filter(primary -> cluster.nodes.stream()
                                .allMatch(node -> node.disk.isComplete()
                                        && node.disk.liveness().failure().isEmpty()
                                        && node.log().end() == primary.log().end()
                                        && node.committed() == primary.log().end()))
                        .isPresent());
    }

    /** Checks that a node has each acknowledged message from an offset on. */
    void assertHasAcknowledged(Node node, long from) {
        Map<Long, String> stored = new HashMap<>();
        SampleRecords.list(node.log()).forEach(entry -> stored.put(entry.offset(), entry.message()));
        assertThat(acknowledged.keySet().stream()
                        .filter(offset ->
                                offset >= from && !acknowledged.get(offset).equals(stored.get(offset))))
                .as("acknowledged offsets that %s has lost", node)
                .isEmpty();
    }

    void await(String what, BooleanSupplier condition) {
        for (int ms = 0; !condition.getAsBoolean(); ms++) {
            if (ms > PATIENCE_MS) {
                throw new AssertionError("Still waiting for " + what + ": "
                        + cluster.nodes.stream().map(Node::describe).toList());
            }
            run.time.runFor(1);
        }
    }
}
