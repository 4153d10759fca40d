package io.replicatedlog.simulation;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.retention.TrimRequests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Operators change the rules, erase and trim, at every node that takes itself for the primary. A replaced machine may lack its settings. */
final class RuledCluster {

    private static final List<String> STREAMS = List.of("a1", "a2", "ab1", "b1", "m1", "p1");

    /** No rule of expiry lies inside a protection, where it would still apply. */
    private static final List<String> RULES = List.of(
            "hold a*",
            "hold ab1",
            "hold m1",
            "hold b*",
            "protect a1",
            "protect b*",
            "keep AGE",
            "expire a* AGE",
            "expire ab* AGE",
            "expire m* AGE",
            "retention AGE",
            "revoke leaver");

    final RuleInvariants invariants;
    final NodeFaults faults;
    final Run run;

    private final Random random;
    private final Cluster cluster;
    private final Map<String, String> settings = new HashMap<>();
    private final Set<Node> withoutSettings = new HashSet<>();

    private boolean isQuiet;
    private int sent;

    RuledCluster(Random random) {
        this.random = random;
        run = new Run(Kind.FILE, AgingCluster.PACE, random);
        run.invariants.skip(); // they need the usual clients
        cluster = new Cluster(run, 3, new Retention.Limits(OptionalLong.empty(), OptionalLong.empty()));
        cluster.reportsOfRules = (own, other) -> Optional.of(
                new MemberRules.Report(true, withoutSettings.contains(own) != withoutSettings.contains(other), false));
        invariants = new RuleInvariants(cluster, run.time);
        faults = new NodeFaults(run, cluster, node -> setSettings(node, random.nextBoolean()));
        drawSettings();
        for (Node node : cluster.nodes) {
            node.configure("replicatedlog.rules-wait", RuleInvariants.WAIT_MS / 1_000 + "s");
            node.configure("replicatedlog.segment-bytes", 4_096);
            setSettings(node, true);
            node.startIfDown();
        }
        run.time.afterEachStep(invariants::check);
        run.repeat(invariants::checkNoRuleIsLost);
        run.repeat(() -> atPrimaries(this::append));
        run.repeat(() -> atPrimaries(this::operate));
    }

    private void drawSettings() {
        switch (random.nextInt(4)) {
            case 0 -> settings.putAll(Map.of("replicatedlog.protect", "p*", "replicatedlog.keep", "2s"));
            case 1 -> settings.put("replicatedlog.retention", "3s");
            case 2 -> settings.put("replicatedlog.expire", "a*=2s,ab*=6s");
            default -> settings.clear();
        }
    }

    private void setSettings(Node node, boolean hasThem) {
        settings.forEach((name, value) -> node.configure(name, hasThem ? value : ""));
        if (hasThem || settings.isEmpty()) {
            withoutSettings.remove(node);
        } else {
            withoutSettings.add(node);
        }
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void atPrimaries(Consumer<Node> request) {
        if (!isQuiet) {
            cluster.primaries().forEach(node -> later(node, () -> request.accept(node)));
        }
    }

    /** Each step of a request runs on a thread of its own, so others come between them. */
    private static void later(Node node, Runnable step) {
        node.machine.executeOnDisk(() -> {
            try {
                step.run();
            } catch (ReplicatedLogException rejected) {
                // The next request follows soon.
            }
        });
    }

    private void append(Node primary) {
        sent++;
        AgingCluster.append(primary, "", any(STREAMS), "message " + sent);
    }

    private void operate(Node primary) {
        ReplicatedLogNode node = primary.process();
        switch (random.nextInt(12)) {
            case 0 -> change(node, "add " + any(RULES).replace("AGE", 1 + random.nextInt(6) + "s"));
            case 1, 2, 3 -> change(node, "remove " + any(RULES).replace(" AGE", ""));
            case 4 -> {
                if (random.nextInt(8) == 0 && !invariants.waiting().isEmpty()) {
                    node.ruleRequests().cancel(any(invariants.waiting()), "", "bob");
                }
            }
            case 5, 6 -> erase(primary, any(List.of("a*", "ab1", "a1", "b1", "m*", "p1")));
            case 7, 8 -> trim(primary);
            default -> {}
        }
    }

    private static void change(ReplicatedLogNode node, String change) {
        node.ruleRequests().change(LoneNode.wanted(change), "ada");
    }

    private static void erase(Node primary, String streams) {
        ErasureRequests.Checked erasure = primary.process().erasures().ofStreams(streams, Optional.empty(), false);
        later(primary, () -> erasure.append(new ErasureRequests.Cause("", "eve")));
    }

    private void trim(Node primary) {
        ReplicatedLogNode node = primary.process();
        long start = primary.log().start();
        long before = start + random.nextLong(1 + Math.max(0, primary.committed() - start));
        node.intake()
                .confirmations()
                .ofEpoch()
                .thenRun(() -> later(primary, () -> {
                    TrimRequests.Checked trim = node.trims().check(before);
                    later(primary, () -> node.trims().carryOut(trim, "eve"));
                }));
    }

    /** Replaces all machines by new ones without settings, and gives the first one a complete backup, if a node can make one. */
    void restore() {
        int end = invariants.committed().size();
        cluster.primary()
                .filter(source -> source.committed() == end
                        && source.log().start() < end
                        && cluster.nodes.stream()
                                .allMatch(node -> node.isUp() && node.log().end() <= end))
                .ifPresent(source -> {
                    Log log = source.log();
                    long startEpoch = log.epochBefore(log.start());
                    Records backup = log.read(log.start(), Integer.MAX_VALUE, Integer.MAX_VALUE);
                    long epoch = cluster.nodes.stream()
                            .mapToLong(node -> node.identity().epoch())
                            .max()
                            .orElseThrow();
                    for (Node node : cluster.nodes) {
                        node.loseStorage();
                        setSettings(node, false);
                    }
                    fill(cluster.nodes.getFirst(), backup, startEpoch, epoch);
                    cluster.nodes.forEach(Node::startIfDown);
                    invariants.seen.merge("restore", 1, Integer::sum);
                });
    }

    private void fill(Node node, Records backup, long startEpoch, long epoch) {
        try {
            try (SegmentedLog log = new SegmentedLog(node.disk.files(), new SegmentedLog.Limits(4_096, 0))) {
                log.resetTo(backup.first(), startEpoch, backup.first());
                log.append(backup);
                log.force();
            }
            IdentityFile.create(
                    node.disk.files(),
                    Identity.restored(new UUID(7, random.nextLong()), backup.end(), epoch)
                            .withRecords(backup.version()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the faults and the requests, and gives every node its settings, so that nothing keeps a change waiting. */
    void settle() {
        isQuiet = true;
        faults.heal(() -> invariants.committed().size());
        for (Node node : List.copyOf(cluster.nodes)) {
            if (withoutSettings.contains(node)) {
                node.kill();
                setSettings(node, true);
                faults.heal(() -> invariants.committed().size());
            }
        }
    }
}
