package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.retention.TooYoungException;
import io.replicatedlog.retention.TrimRequests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Nodes with {@link AgeRules}, a client that appends and retries, an operator who trims, backups, and faults that the test starts. */
final class AgingCluster {

    static final Pace PACE = new Pace(400, 200, 200, 10, 200, 100, 200, 1_000, 1_000);

    private final Random random;
    private final Run run;
    private final Cluster cluster;
    private final AgeRules rules;
    private final AgeInvariants invariants;
    private final AgingArchive archive;
    private final NodeFaults faults;

    /** The number of keys that were used. */
    private int keys;

    /** A log in which nothing happens must age too. */
    private boolean isIdle;

    AgingCluster(Random random) {
        this.random = random;
        run = new Run(Kind.FILE, PACE, random);
        run.invariants.skip(); // they need the usual clients
        cluster = new Cluster(run, 3, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
        faults = new NodeFaults(run, cluster, _ -> {});
        rules = AgeRules.draw(random);
        invariants = new AgeInvariants(rules, cluster, run.time);
        archive = new AgingArchive(rules, invariants, run.time);
        cluster.nodes.forEach(rules::configure);
        cluster.nodes.forEach(Node::startIfDown);
        run.time.afterEachStep(invariants::checkNothingIsEarly);
        run.repeat(() -> atPrimary(this::appendOrRetry));
        backUpRegularly();
        if (!rules.hasRetention()) {
            trimRegularly();
        }
    }

    long nowMs() {
        return run.time.nowMs();
    }

    void runFor(long ms) {
        run.time.runFor(ms);
    }

    // --- clients

    private void atPrimary(Consumer<Node> request) {
        cluster.primaries().stream().filter(node -> !node.machine.isPaused()).forEach(node -> {
            try {
                request.accept(node);
            } catch (ReplicatedLogException rejected) {
                // The next request follows soon.
            }
        });
    }

    private void appendOrRetry(Node primary) {
        if (!isIdle) {
            int number = keys > 0 && random.nextBoolean() ? keys - 1 - random.nextInt(Math.min(keys, 100)) : keys++;
            append(primary, "key" + number, number % 3 == 0 ? AgeRules.EXPIRING : "orders", "message " + number);
        }
    }

    static void append(Node primary, String key, String stream, String message) {
        primary.process()
                .intake()
                .append(
                        new Append(
                                key,
                                OptionalLong.empty(),
                                List.of(message.getBytes(UTF_8)),
                                new AppendStreams(List.of(stream), Map.of()),
                                new WriteQuorum(2),
                                Set.of(),
                                Optional.empty(),
                                SpanContext.getInvalid(),
                                "",
                                Entry.Kind.MESSAGE),
                        OptionalInt.empty());
    }

    private void trimRegularly() {
        atPrimary(primary -> {
            TrimRequests trims = primary.process().trims();
            try {
                trims.carryOut(trims.check(primary.committed()), "");
            } catch (TooYoungException e) {
                trims.carryOut(trims.check(e.allowed()), "");
            }
        });
        run.time.after(400, this::trimRegularly);
    }

    private void backUpRegularly() {
        Node source = cluster.randomNode();
        if (source.knowsLog() && !source.machine.isPaused()) {
            archive.backUp(source);
        }
        run.time.after(150, this::backUpRegularly);
    }

    // --- faults

    /** As {@link NodeFaults#start}. */
    long startFault() {
        isIdle = random.nextInt(5) == 0;
        return faults.start();
    }

    void heal() {
        faults.heal(() -> invariants.committed().size());
    }

    // --- checks

    /** Checks that whatever was committed before a time, and is overdue, has gone. It uses a key for that. */
    void checkGoneIfCommittedBefore(long beforeMs) {
        invariants.checkTrimsAndExpiry(beforeMs);
        archive.checkRemoved(beforeMs);
        List<Entry> overdue = invariants.overdueKeys(beforeMs);
        Node primary = cluster.primary().orElseThrow();
        if (!overdue.isEmpty() && !isInFlight(primary)) {
            Entry last = overdue.getLast();
            long end = primary.log().end();
            append(primary, last.key(), last.stream(), last.message());
            assertThat(primary.log().end())
                    .as("the end of the log after another use of the key at offset %d", last.offset())
                    .isEqualTo(end + 1);
        }
    }

    /** An uncommitted entry may have used the key again. */
    private static boolean isInFlight(Node primary) {
        return primary.committed() < primary.log().end();
    }
}
