package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.sites.SiteCommands;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One random run of {@link SitesSimulationTest}. A third of the runs have no other command than the switch. */
final class SitesStory {

    private static final long RUN_MS = 9_000;
    private static final long MAX_FAULT_MS = 3_000;

    /** A deposed primary may report until it has missed its health checks. */
    private static final long DEPOSED_MS = 2 * MAX_FAULT_MS;

    private final Random random;
    private final boolean takesOver;
    private final TwoSites sites;
    private final VirtualTime time;
    private final Set<String> seen;
    private final List<Node> nodes;
    private boolean isQuiet;
    private boolean mayLoseDisk;

    SitesStory(Random random) {
        this.random = random;
        this.takesOver = random.nextInt(3) > 0;
        this.sites = new TwoSites(
                random, random.nextInt(5) == 0 ? 1 : 3, random.nextInt(4) == 0 ? 1 : 3, random.nextInt(3) == 0);
        this.time = sites.run.time;
        this.seen = sites.invariants.seen;
        this.nodes = sites.cluster.nodes;
        this.mayLoseDisk = !takesOver; // it could have the only copy of entries beyond a fork
    }

    Set<String> run() {
        sites.run.repeat(this::request);
        sites.run.repeat(this::checkStandby);
        for (long endMs = time.nowMs() + RUN_MS; time.nowMs() < endMs; time.runFor(random.nextLong(1_200))) {
            if (random.nextInt(3) > 0) {
                command();
                time.runFor(random.nextLong(600));
            }
            if (random.nextBoolean()) {
                fault();
            }
        }
        settle();
        return seen;
    }

    private void request() {
        for (Node primary : isQuiet ? List.<Node>of() : sites.cluster.primaries()) {
            int kind = random.nextInt(40);
            TwoSites.later(primary, () -> {
                switch (kind) {
                    case 0 -> {
                        sites.erase(primary, sites.any(List.of("a*", "a1", "b1")));
                        seen.add("erasure");
                    }
                    case 1 -> {
                        long start = primary.log().start();
                        sites.trim(primary, start + random.nextLong(1 + Math.max(0, primary.committed() - start)));
                        seen.add("trim");
                    }
                    case 2 -> sites.addRule(primary);
                    case 3, 4, 5, 6, 7, 8, 9, 10 -> sites.readLinearizably(primary);
                    default -> sites.appendOrRetry(primary);
                }
            });
        }
    }

    private void checkStandby() {
        Node node = sites.any(nodes);
        if (node.knowsLog() && !node.machine.isPaused()) {
            sites.invariants.checkLag(node, DEPOSED_MS);
            sites.invariants.checkServes(node);
        }
    }

    private void command() {
        Node node = sites.any(sites.cluster
                .primary()
                .filter(_ -> random.nextInt(4) > 0)
                .map(primary -> sites.otherThan(sites.siteOf(primary)))
                .orElse(nodes));
        if (!node.isUp()) {
            return;
        }
        switch (takesOver ? random.nextInt(8) : 0) {
            case 0, 1 -> note("switch", sites.command(node, commands -> commands.switchHere("ada")));
            case 2, 3, 4 -> {
                boolean isForced = random.nextBoolean();
                note("takeover", sites.command(node, commands -> commands.takeOver(isForced, false)))
                        .thenAccept(outcome -> Optional.of(outcome)
                                .filter(done -> done.isChanged() && done.fork().isPresent())
                                .ifPresent(sites.invariants::tookOver));
            }
            case 5 -> note("fence", sites.command(node, SiteCommands::fence));
            default -> note("rejoin", sites.command(node, SiteCommands::rejoin));
        }
    }

    private CompletableFuture<SiteCommands.Outcome> note(String name, CompletableFuture<SiteCommands.Outcome> result) {
        return result.whenComplete((outcome, failure) -> {
            if (failure instanceof InDoubtException) {
                seen.add("interrupted");
            } else if (failure == null && outcome.isChanged()) {
                seen.add(name);
            }
        });
    }

    private void fault() {
        long forMs = random.nextLong(MAX_FAULT_MS);
        Node node = random.nextBoolean() ? sites.cluster.primary().orElse(sites.any(nodes)) : sites.any(nodes);
        long mostMs = random.nextBoolean() ? Duration.ofDays(400).toMillis() : 5_000;
        sites.any(nodes).machine.jumpClock(random.nextLong(-mostMs, mostMs));
        if (!node.isUp() || node.machine.isPaused()) {
            return;
        }
        switch (random.nextInt(8)) {
            case 0 -> node.kill();
            case 1 -> node.stopMachine();
            case 2 -> node.machine.pause();
            case 3 -> sites.isolate(node, true);
            case 4 -> sites.siteOf(node).stream().filter(Node::isUp).forEach(Node::stopMachine);
            case 5 -> loseDisk(node);
            default -> {
                sites.cut(true);
                time.after(forMs, () -> sites.cut(false));
            }
        }
        time.after(forMs, () -> sites.siteOf(node).forEach(this::repair));
    }

    /** One disk in a run, and only while its site has a majority without it. */
    private void loseDisk(Node node) {
        List<Node> site = sites.siteOf(node);
        if (mayLoseDisk
                && site.size() > 1
                && nodes.stream()
                        .allMatch(one -> one.disk.isComplete()
                                && one.process().readiness().obstacle().isEmpty())
                && nodes.stream()
                        .allMatch(
                                one -> one.identity().turn() == node.identity().turn())
                && sites.cluster.primary().filter(Node::acceptsAppends).isPresent()) {
            mayLoseDisk = false;
            node.loseStorage();
            seen.add("lost disk");
        }
    }

    private void repair(Node node) {
        sites.isolate(node, false);
        if (node.machine.isPaused()) {
            node.machine.resume();
        }
        node.startIfDown();
    }

    /** Ends the faults. After switches alone, the sites need no operator. */
    private void settle() {
        isQuiet = true;
        sites.run.heal();
        nodes.forEach(this::repair);
        time.runFor(MAX_FAULT_MS);
        for (int round = 0; takesOver && round < 4 && !time.runUntil(sites::isEqual, 3_000); round++) {
            mend();
        }
        Node primary = sites.checkAll();
        assertThat(takesOver || primary.identity().lineage().isEmpty() && !seen.contains("lost entries"))
                .as("switches lose nothing")
                .isTrue();
    }

    /** What the manual tells an operator to do. */
    private void mend() {
        List<Node> primaries = sites.cluster.primaries();
        if (primaries.isEmpty()) {
            attempt(sites.any(nodes), commands -> commands.takeOver(true, false));
            return;
        }
        List<Node> other = sites.otherThan(sites.siteOf(primaries.getFirst()));
        if (other.stream().anyMatch(Node::isPrimary)) {
            attempt(sites.any(other), SiteCommands::fence);
        }
        attempt(sites.any(other), SiteCommands::rejoin);
    }

    private void attempt(Node node, Function<SiteCommands, CompletionStage<SiteCommands.Outcome>> command) {
        sites.await(sites.command(node, command).exceptionally(_ -> null));
    }
}
