package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.Seeds;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.Admission;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.runtime.HeapBudget;
import java.util.Collections;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Nodes with the default timeouts, whose disks and links a test can make slow. There are no random faults. To keep runs short, all
 * sizes and bandwidths are a twentieth of the real ones.
 */
final class PacedCluster {

    static final int MEGABYTE = 50_000;
    static final int MBIT_PER_SECOND = MEGABYTE / 8;

    final Run run;
    final Random random;
    final Cluster cluster;
    final List<Node> nodes;
    private final HeapBudget heap = new HeapBudget(Integer.MAX_VALUE);

    private record Request(long heapBytes, long timeoutMs) implements Admission.Request {}

    private PacedCluster(int count, Random random) {
        this.random = random;
        run = new Run(Kind.FILE, Pace.REAL, random);
        run.heal();
        run.invariants.skip(); // they know only the messages of their own clients
        run.time.allowSleep();
        cluster = new Cluster(run, count, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
        nodes = cluster.nodes;
        configure("replicatedlog.max-batch-entries", 10_000);
        configure("replicatedlog.max-batch-bytes", MEGABYTE);
    }

    /** Runs a scenario with each seed, on nodes that have not started yet. */
    static void forEachSeed(int seeds, int count, Consumer<PacedCluster> scenario) {
        Seeds.each(
                seeds,
                random -> Quiet.run(() -> {
                    PacedCluster paced = new PacedCluster(count, new Random(random.nextLong()));
                    try (VirtualTime time = paced.run.time) {
                        scenario.accept(paced);
                        time.runFor(0); // reports what the invariants found last
                    }
                    return null;
                }));
    }

    void configure(String property, Object value) {
        nodes.forEach(node -> node.configure(property, value));
    }

    /** Returns the last nodes, which are no members until they are added. Call it before the start. */
    List<Node> spare(int count) {
        List<Node> spare = nodes.subList(nodes.size() - count, nodes.size());
        configure(
                "replicatedlog.nodes",
                nodes.stream()
                        .filter(node -> !spare.contains(node))
                        .map(node -> node.member.url().toString())
                        .collect(Collectors.joining(",")));
        for (Node node : spare) {
            node.configure("replicatedlog.nodes", "");
            node.configure("APP_MODE", "SECONDARY");
        }
        return spare;
    }

    void startAll() {
        nodes.forEach(Node::startIfDown);
    }

    /** Starts the nodes, and returns their primary at a random moment after a first append. */
    Node start() {
        startAll();
        Node primary = awaitPrimary(10_000);
        awaitAppend(primary, 1, 10);
        runFor(1_000 + random.nextInt(1_000));
        return primary;
    }

    List<Node> others(Node node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    void setFsyncMs(long ms) {
        nodes.forEach(node -> node.machine.slowDisk.setFsyncMs(ms));
    }

    /** Drops all packets from and to a node, or ends that. */
    void isolate(Node node, boolean isOn) {
        for (Node other : others(node)) {
            cluster.wire(node, other).block(isOn);
            cluster.wire(other, node).block(isOn);
        }
    }

    /** Drops the full packets that one node sends to another. */
    void loseLargePackets(Node from, Node to) {
        cluster.wire(from, to).loseLargeRequests();
        cluster.wire(to, from).loseLargeAnswers();
    }

    /** Adds to the round trip between two nodes. */
    void separate(Node one, Node other, long roundTripMs) {
        cluster.wire(one, other).delay(roundTripMs);
        cluster.wire(other, one).delay(roundTripMs);
    }

    /** Lets a node run for only 20 ms in every 200, as long as a condition holds. */
    void starve(Node node, BooleanSupplier lasts) {
        if (lasts.getAsBoolean()) {
            node.machine.pause();
            run.time.after(180, node.machine::resume);
            run.time.after(200, () -> starve(node, lasts));
        }
    }

    /** Lets a node start an election, as an operator can. */
    void promote(Node node) {
        node.machine.execute(() -> node.process().leadership().startElection(Optional.empty()));
    }

    /** Shuts a node down gracefully. */
    void stop(Node node) {
        node.machine.execute(() -> {
            node.process().leadership().stop();
            node.process().leadership().transferLeadershipOnStop().thenRun(() -> node.machine.after(0, node::kill));
        });
    }

    /** Makes a node a learner, and waits until the primary has stored that. */
    void add(Node primary, Node added) {
        primary.machine.execute(
                () -> primary.process().leadership().membership().add(added.member));
        await(
                "a learner",
                10_000,
                () -> primary.identity()
                        .members()
                        .orElseThrow()
                        .receivers(primary.member)
                        .contains(added.member));
    }

    void runFor(long durationMs) {
        run.time.runFor(durationMs);
    }

    /** Fails unless a condition holds within the limit. */
    void await(String what, long limitMs, BooleanSupplier condition) {
        assertThat(run.time.runUntil(condition, limitMs))
                .as(() -> what + " within " + limitMs + " ms, of " + describe())
                .isTrue();
    }

    /** Fails unless a condition holds after each step of this time. */
    void assertThroughout(String what, long durationMs, BooleanSupplier condition) {
        long startMs = run.time.nowMs();
        assertThat(run.time.runUntil(() -> !condition.getAsBoolean(), durationMs))
                .as(() -> "an end of \"" + what + "\" after " + (run.time.nowMs() - startMs) + " ms, of " + describe())
                .isFalse();
    }

    Node awaitPrimary(long limitMs) {
        return awaitPrimary(nodes, limitMs);
    }

    /** The invariant of progress: a majority that can still store and talk gets a primary in bounded time. */
    Node awaitPrimary(List<Node> among, long limitMs) {
        await("a primary", limitMs, () -> among.stream().anyMatch(Node::acceptsAppends));
        return among.stream().filter(Node::acceptsAppends).findFirst().orElseThrow();
    }

    /** A condition that holds as long as no node votes in a later epoch than now. */
    BooleanSupplier noElection() {
        long epoch = highestEpoch();
        return () -> highestEpoch() == epoch;
    }

    private long highestEpoch() {
        return nodes.stream()
                .filter(Node::isUp)
                .mapToLong(node -> node.identity().epoch())
                .max()
                .orElseThrow();
    }

    /** Appends messages in one request, for a majority. */
    CompletableFuture<PendingAppends.Outcome> append(Node primary, int messages, int bytesEach) {
        return append(
                primary, Collections.nCopies(messages, "x".repeat(bytesEach).getBytes(UTF_8)));
    }

    CompletableFuture<PendingAppends.Outcome> append(Node primary, List<byte[]> messages) {
        return append(primary, messages, Long.MAX_VALUE);
    }

    /** @param timeoutMs limits only the wait for its admission */
    CompletableFuture<PendingAppends.Outcome> append(Node primary, List<byte[]> messages, long timeoutMs) {
        return append(primary, "", messages, timeoutMs);
    }

    /** Appends the first message of a new stream, under its name as the key. That needs both indexes. */
    CompletableFuture<PendingAppends.Outcome> create(Node primary, String stream, String message) {
        return append(primary, stream, List.of(message.getBytes(UTF_8)), Long.MAX_VALUE);
    }

    private CompletableFuture<PendingAppends.Outcome> append(
            Node primary, String stream, List<byte[]> messages, long timeoutMs) {
        Append append = new Append(
                stream,
                OptionalLong.empty(),
                messages,
                stream.isEmpty()
                        ? new AppendStreams(List.of(), Map.of())
                        : new AppendStreams(List.of(stream), Map.of(stream, AppendStreams.EMPTY)),
                WriteQuorum.majority(primary.members().size()),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "",
                Entry.Kind.MESSAGE);
        long bytes = messages.stream().mapToLong(message -> message.length).sum();
        Supplier<Admission.Written<PendingAppends.Outcome>> write = () -> new Admission.Written<>(
                primary.process().intake().append(append, OptionalInt.empty()).outcome(), true);
        return Failure.staged(
                        () -> primary.process().admission(heap).pass(new Request(bytes, timeoutMs), bytes, true, write))
                .toCompletableFuture();
    }

    void awaitAppend(Node primary, int messages, int bytesEach) {
        CompletableFuture<PendingAppends.Outcome> outcome = append(primary, messages, bytesEach);
        await("a response", 60_000, outcome::isDone);
        assertThat(outcome.join().satisfied()).as(this::describe).isTrue();
    }

    void fill(Node primary, int megabytes) {
        for (int request = 0; request < megabytes; request++) {
            awaitAppend(primary, 10, MEGABYTE / 10 - 50);
        }
    }

    /** Appends to a node twenty times a second, until the end of the run. */
    void load(Node primary) {
        primary.machine.every(50, () -> append(primary, 1, 10));
    }

    String describe() {
        return nodes.stream().map(Node::describe).toList().toString();
    }
}
