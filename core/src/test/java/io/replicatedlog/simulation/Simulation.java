package io.replicatedlog.simulation;

import io.replicatedlog.checker.History;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Runs a cluster with clients and faults in virtual time. A seed determines the whole run. The faults end after some
 * seconds; then the cluster must recover.
 */
final class Simulation {

    /** The result of a run, without violations. */
    record Report(long steps, long acknowledged, long reads, long entriesRead, Map<Fault, Long> faults) {}

    private Simulation() {}

    /** @throws AssertionError if the log breaks a guarantee, or the cluster does not recover */
    static Report run(Kind kind, Random random) {
        Run run = new Run(kind, random);
        return Quiet.run(() -> {
            try (VirtualTime time = run.time) {
                if (kind == Kind.SLOW) {
                    time.allowSleep();
                }
                return run(run);
            }
        });
    }

    private static Report run(Run run) {
        Cluster cluster = new Cluster(run);
        cluster.nodes.forEach(Node::startIfDown);
        run.time.afterEachStep(() -> cluster.nodes.forEach(Node::afterStep));
        if (run.kind == Kind.RECOVERED) {
            new LostMajority(cluster, run).recover();
        }
        for (int client = 1 + run.random.nextInt(8); client > 0; client--) {
            run.time.after(run.random.nextInt(100), new AppendingClient(client, cluster, run)::appendUntilHealed);
        }
        ReadingClient reader = new ReadingClient(cluster, run);
        for (int reads = run.random.nextInt(3); reads > 0; reads--) {
            run.time.after(run.random.nextInt(100), reader::readUntilHealed);
        }
        List<SourceClient> clients = run.kind.erases()
                ? List.of() // they expect every message; ErasureInvariants reads instead
                : List.of(new SourceClient(true, cluster, run), new SourceClient(false, cluster, run));
        clients.forEach(SourceClient::stayConnected);
        FaultSchedule faults = new FaultSchedule(cluster, run);
        faults.start();
        run.repeat(() -> cluster.randomNode().observe());
        Optional<SlowFaults> slowness =
                run.kind == Kind.SLOW ? Optional.of(new SlowFaults(cluster, run)) : Optional.empty();
        slowness.ifPresent(SlowFaults::start);
        run.time.runFor(run.kind.faultsMs());
        Optional<Node> absent = faults.heal();
        slowness.ifPresent(SlowFaults::checkProgressAndEnd);
        new Recovery(cluster, run).check(absent);
        List<Node> members = cluster.primary().orElseThrow().members();
        clients.forEach(client -> client.checkHasEverything(members));
        run.time.runFor(0); // reports what these checks found
        return new Report(
                run.time.steps(),
                run.history().count(History.Outcome.ACKNOWLEDGED),
                reader.answers(),
                clients.stream().mapToLong(SourceClient::received).sum()
                        + cluster.nodes.stream()
                                .mapToLong(node -> node.erasureInvariants.erasedEntries())
                                .sum(),
                run.faults);
    }
}
