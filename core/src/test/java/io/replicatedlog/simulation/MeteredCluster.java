package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.consumers.SampleSurvey;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.retention.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Three nodes at the pace of real ones, on a network without random faults, and what they spend. A client appends to a
 * stream twice a minute, and retention trims the log.
 */
final class MeteredCluster implements AutoCloseable {

    private static final Logger PRODUCT = Logger.getLogger("io.replicatedlog");
    private static final long APPEND_PERIOD_MS = 30_000;
    private static final long RETENTION_MS = 30 * 60_000;

    /** The nodes, by their roles before any failure. */
    final Node primary;

    final Node secondary;
    final Node other;

    private final Run run = new Run(Kind.FILE, Pace.REAL, new Random(1));
    private final Cluster cluster =
            new Cluster(run, 3, new Retention.Limits(OptionalLong.empty(), OptionalLong.of(RETENTION_MS)));
    private final List<String> lines = new ArrayList<>();
    private final Thread thread = Thread.currentThread();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (thread.equals(Thread.currentThread())) {
                lines.add(line.getMessage());
            }
        }

        @Override
        public void flush() {
            // No buffer to flush.
        }

        @Override
        public void close() {
            // No resource to close.
        }
    };

    private boolean isHealed;

    /** The sums over all nodes; the log lines are all since the failure began. Tasks, failed calls and read bytes stand for processor time. */
    record Cost(long writtenBytes, long readBytes, long failedIndexCalls, long tasks, List<String> logLines) {}

    MeteredCluster() {
        run.heal();
        run.invariants.skip();
        cluster.nodes.forEach(node -> node.disk.segmentBytes = OptionalInt.of(800));
        cluster.nodes.forEach(Node::startIfDown);
        run.time.runFor(10_000);
        primary = cluster.primary().orElseThrow();
        List<Node> others =
                cluster.nodes.stream().filter(node -> !node.equals(primary)).toList();
        secondary = others.get(0);
        other = others.get(1);
        for (int entry = 0; entry < 30; entry++) {
            append();
            run.time.runFor(500);
        }
        assertEveryNodeHasANewEntry();
        whileFailing(APPEND_PERIOD_MS, this::append);
        primary.machine.every(
                ConsumerSurvey.PERIOD_MS,
                new SampleSurvey(
                        new ConsumerLog(
                                primary.process().shown(), primary.process().streams()),
                        primary.machine));
        PRODUCT.addHandler(handler);
    }

    /** Runs an action now, and periodically until {@link #heal}. */
    void whileFailing(long periodMs, Runnable action) {
        if (!isHealed) {
            action.run();
            run.time.after(periodMs, () -> whileFailing(periodMs, action));
        }
    }

    void block(Node caller, Node called) {
        cluster.wire(caller, called).block(true);
    }

    /** Flips a bit at the end of the first segment, unless the node has damage already, and lets the node find it. */
    void damage(Node node) {
        if (node.disk.storage().failure().isEmpty()) {
            String first = node.disk.files().list().stream()
                    .filter(name -> name.endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            node.disk.files().flip(first, 8 * node.disk.files().content(first).length - 1);
            ((SegmentedLog) node.log()).verify(read -> {});
        }
    }

    Cost runFor(long durationMs) {
        Cost before = total();
        run.time.runFor(durationMs);
        Cost after = total();
        return new Cost(
                after.writtenBytes - before.writtenBytes,
                after.readBytes - before.readBytes,
                after.failedIndexCalls - before.failedIndexCalls,
                after.tasks - before.tasks,
                after.logLines);
    }

    private Cost total() {
        return new Cost(
                sum(node -> node.disk.files().writtenBytes()),
                sum(node -> node.disk.files().readBytes()),
                sum(node -> node.streamIndex().failedCalls()),
                run.time.steps(),
                List.copyOf(lines));
    }

    private long sum(ToLongFunction<Node> value) {
        return cluster.nodes.stream().mapToLong(value).sum();
    }

    /** Ends all failures. Restarts only nodes that are down. */
    void heal() {
        isHealed = true;
        for (Node node : cluster.nodes) {
            node.disk.heal();
            node.streamIndex().setFull(false);
            node.streamIndex().setUnreadable(false);
            node.streamIndex().setAlwaysDamaged(false);
            cluster.nodes.forEach(called -> cluster.wire(node, called).block(false));
            node.startIfDown();
        }
    }

    /** Appends, and checks that every node has the entry committed and in its index. */
    void assertEveryNodeHasANewEntry() {
        long offset = cluster.primary().orElseThrow().log().end();
        append();
        run.time.runFor(5_000);
        for (Node node : cluster.nodes) {
            assertThat(node.process().streams().knownEnd()).as(node.describe()).isGreaterThan(offset);
            assertThat(node.process().streams().isIndexFailing())
                    .as(node.describe())
                    .isFalse();
        }
    }

    private void append() {
        Append append = new Append(
                "",
                OptionalLong.empty(),
                List.of("x".repeat(50).getBytes(UTF_8)),
                new AppendStreams(List.of("orders"), Map.of()),
                new WriteQuorum(1),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "",
                Entry.Kind.MESSAGE);
        try {
            cluster.primary().ifPresent(node -> node.process().intake().append(append, OptionalInt.empty()));
        } catch (ReplicatedLogException e) {
            // The failure under test refuses appends.
        }
    }

    @Override
    public void close() {
        PRODUCT.removeHandler(handler);
    }
}
