package io.replicatedlog.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.backup.BackupFile;
import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.sites.SiteCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Two sites of one or three nodes each, clients that use whichever node takes itself for a primary, and an operator's commands. */
final class TwoSites {

    static final Pace PACE = new Pace(400, 200, 200, 10, 200, 200, 200, 1_000, 1_000);

    private static final long PATIENCE_MS = 60_000;
    private static final List<String> STREAMS = List.of("a1", "a2", "b1", "held");

    final Run run;
    final Cluster cluster;
    final List<Node> first;
    final List<Node> second;
    final SiteInvariants invariants;

    private final Random random;
    private int sent;

    /**
     * Starts both sites, and waits until the second one has caught up.
     *
     * @param losesCalls whether all links lose, repeat and delay calls until the run is healed
     */
    TwoSites(Random random, int firstSize, int secondSize, boolean losesCalls) {
        this.random = random;
        run = new Run(Kind.FILE, PACE, random);
        if (!losesCalls) {
            run.heal();
        }
        run.invariants.skip(); // they know only one log
        cluster = new Cluster(
                run, firstSize + secondSize, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
        cluster.reportsOfRules = (_, _) -> Optional.of(new MemberRules.Report(true, false, false));
        first = cluster.nodes.subList(0, firstSize);
        second = cluster.nodes.subList(firstSize, cluster.nodes.size());
        invariants = new SiteInvariants(cluster.nodes, run.time);
        run.time.afterEachStep(invariants::observe);
        for (Node node : cluster.nodes) {
            node.configure("replicatedlog.nodes", urls(siteOf(node)));
            node.configure("replicatedlog.other-site", urls(otherThan(siteOf(node))));
            node.configure("replicatedlog.create-log", first.contains(node));
            node.configure("replicatedlog.erase-period-ms", 100 + random.nextInt(1_500));
            node.startIfDown();
        }
        awaitEqual();
        cluster.nodes.forEach(node -> node.configure("replicatedlog.create-log", false));
    }

    private static String urls(List<Node> site) {
        return site.stream().map(node -> node.member.toString()).collect(Collectors.joining(","));
    }

    List<Node> siteOf(Node node) {
        return first.contains(node) ? first : second;
    }

    List<Node> otherThan(List<Node> site) {
        return site.equals(first) ? second : first;
    }

    <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Loses all calls between the sites, or ends that. */
    void cut(boolean isCut) {
        first.forEach(one -> second.forEach(other -> {
            cluster.wire(one, other).block(isCut);
            cluster.wire(other, one).block(isCut);
        }));
    }

    /** Loses all calls from and to a node, or ends that. */
    void isolate(Node node, boolean isCut) {
        for (Node other : cluster.nodes) {
            cluster.wire(node, other).block(isCut);
            cluster.wire(other, node).block(isCut);
        }
    }

    // --- clients

    /** Each step of a request runs on a thread of its own, so others come between them. */
    static void later(Node node, Runnable step) {
        node.machine.executeOnDisk(() -> {
            try {
                step.run();
            } catch (ReplicatedLogException rejected) {
                // The next request follows soon.
            }
        });
    }

    /** Appends new messages, or repeats an earlier append with its key. */
    CompletionStage<?> appendOrRetry(Node primary) {
        return append(primary, sent > 0 && random.nextInt(4) == 0 ? sent - random.nextInt(Math.min(sent, 20)) : ++sent);
    }

    /** Appends new messages, one request after the other, and waits for each. */
    void append(List<Node> site, int requests) {
        for (int request = 0; request < requests; request++) {
            sent++;
            await(append(awaitPrimary(site), sent));
        }
    }

    private CompletionStage<?> append(Node primary, int number) {
        int count = number % 7 == 0 ? 12 : 1; // more than one fetch of the smallest size
        String message = "message " + number + " " + "x".repeat(number % 7 == 0 ? 250 : 20);
        Runnable served = invariants.begin(primary);
        long end = primary.log().end();
        Append.Accepted accepted = primary.process()
                .intake()
                .append(
                        new Append(
                                count == 1 ? "key" + number : "",
                                OptionalLong.empty(),
                                Collections.nCopies(count, message.getBytes(UTF_8)),
                                new AppendStreams(
                                        Collections.nCopies(count, STREAMS.get(number % STREAMS.size())), Map.of()),
                                WriteQuorum.majority(siteOf(primary).size()),
                                Set.of(),
                                Optional.empty(),
                                SpanContext.getInvalid(),
                                "",
                                Entry.Kind.MESSAGE),
                        OptionalInt.empty());
        return accepted.outcome().thenAccept(outcome -> {
            if (outcome.satisfied()) {
                if (outcome.offset() >= end) { // the answer to a repeated key stays true
                    served.run();
                }
                invariants.acknowledged(
                        new SiteInvariants.Acknowledged(accepted.epoch().logId(), outcome.offset(), message));
            }
        });
    }

    void readLinearizably(Node primary) {
        primary.process().linearizableReads().index().thenRun(invariants.begin(primary));
    }

    void erase(Node primary, String streams) {
        ErasureRequests.Checked erasure = primary.process().erasures().ofStreams(streams, Optional.empty(), false);
        later(primary, () -> erasure.append(new ErasureRequests.Cause("", "eve")));
    }

    void trim(Node primary, long before) {
        ReplicatedLogNode node = primary.process();
        TrimRequests.Checked trim = node.trims().check(before);
        invariants.trims(trim.rules().mark().epoch().logId(), before);
        later(primary, () -> node.trims().carryOut(trim, "eve"));
    }

    void addRule(Node primary) {
        primary.process().ruleRequests().change(LoneNode.wanted("add revoke leaver" + random.nextInt(5)), "ada");
    }

    // --- the operator

    /** Runs a command at a node. Its result never comes if the process ends. */
    CompletableFuture<SiteCommands.Outcome> command(
            Node node, Function<SiteCommands, CompletionStage<SiteCommands.Outcome>> command) {
        CompletableFuture<SiteCommands.Outcome> result = new CompletableFuture<>();
        node.machine.execute(() -> command.apply(node.process().site().commands())
                .whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        result.complete(outcome);
                    } else if (Failure.unwrap(failure) instanceof ReplicatedLogException expected) {
                        result.completeExceptionally(expected);
                    } else {
                        run.time.after(0, () -> {
                            throw new AssertionError("A command has failed at " + node, failure);
                        });
                    }
                }));
        return result;
    }

    /** @throws java.util.concurrent.CompletionException if the command fails */
    <T> T await(CompletionStage<T> result) {
        await("a result", result.toCompletableFuture()::isDone);
        return result.toCompletableFuture().join();
    }

    void await(String what, BooleanSupplier condition) {
        if (!run.time.runUntil(condition, PATIENCE_MS)) {
            throw new AssertionError("Still waiting for " + what + ": " + describe());
        }
    }

    List<String> describe() {
        return cluster.nodes.stream().map(Node::describe).toList();
    }

    Node awaitPrimary(List<Node> site) {
        await("a primary", () -> site.stream().anyMatch(Node::acceptsAppends));
        return site.stream().filter(Node::acceptsAppends).findFirst().orElseThrow();
    }

    /** Returns whether there is one primary, and every node has caught up with it. */
    boolean isEqual() {
        return cluster.primaries().size() == 1
                && cluster.primary()
                        .filter(primary -> primary.acceptsAppends()
                                && cluster.nodes.stream().allMatch(node -> follows(node, primary)))
                        .isPresent();
    }

    private static boolean follows(Node node, Node primary) {
        return node.disk.isComplete()
                && node.identity().logId().equals(primary.identity().logId())
                && node.identity().turn() == primary.identity().turn()
                && node.committed() == primary.log().end()
                && node.log().durable() >= node.committed()
                && (node.process().site().isUpToDate()
                        || node.process().leadership().hasPrimary());
    }

    void awaitEqual() {
        await("equal logs", this::isEqual);
    }

    /** Waits until all nodes agree, and checks them against everything that was acknowledged. */
    Node checkAll() {
        awaitEqual();
        Node primary = cluster.primary().orElseThrow();
        append(siteOf(primary), 1);
        awaitEqual();
        run.time.runFor(1_000);
        invariants.checkNothingIsLost(primary, saved());
        cluster.nodes.forEach(node -> invariants.checkEqual(node, primary));
        return primary;
    }

    /** The entries in the backups that the nodes have made of what lay beyond a fork, without their messages. */
    Set<Entry> saved() {
        Set<Entry> entries = new HashSet<>();
        for (Node node : cluster.nodes) {
            node.disk.files().list().stream()
                    .filter(name -> name.startsWith("forked-"))
                    .forEach(name -> read(node.disk.files().content(name), entries));
        }
        return entries;
    }

    private static void read(byte[] backup, Set<Entry> entries) {
        try {
            Path file = Files.write(Files.createTempFile("forked-", ".backup"), backup);
            try {
                BackupFile.finished(file, records -> records.forEach(entry -> entries.add(entry.erased())));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
