package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.election.Membership;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** An operator, who changes the primary, the members and the log while faults occur. */
final class Operator {

    private final Cluster cluster;
    private final LossLimit lossLimit;
    private final Run run;

    Operator(Cluster cluster, LossLimit lossLimit, Run run) {
        this.cluster = cluster;
        this.lossLimit = lossLimit;
        this.run = run;
    }

    /** Transfers leadership to any node that follows the primary. */
    void transferLeadership() {
        cluster.primary()
                .filter(primary -> !run.kind.isInMemory() && !primary.machine.isPaused())
                .ifPresent(primary -> {
                    Node to = cluster.randomNode();
                    if (to != primary && primary.process().replication().isHealthyFollower(to.member)) {
                        primary.process().leadership().transferLeadership(to.member);
                    }
                });
    }

    /** Lets a node start an election without a pre-vote. Its log may be behind the logs of other nodes. */
    void startElection(Node node) {
        if (node.knowsLog()) {
            node.machine.execute(() -> node.process().leadership().startElection(Optional.empty()));
        }
    }

    /** Adds or removes several nodes one after the other. A deposed primary may receive some of the requests. */
    void changeMembers() {
        List<Node> primaries = cluster.primaries();
        if (!primaries.isEmpty()) {
            Node primary = primaries.get(run.random.nextInt(primaries.size()));
            Node other = cluster.randomNode();
            boolean isMember = primary.members().contains(other);
            if (!isMember || lossLimit.allowsRemoval(primary.members(), other)) {
                lossLimit.preventLosses(3L * run.kind.electionTimeoutMs());
                changeMember(primary, other);
            }
            if (run.random.nextInt(3) > 0) {
                run.time.after(run.random.nextLong(Run.MAX_FAULT_MS), this::changeMembers);
            }
        }
    }

    private void changeMember(Node primary, Node other) {
        primary.machine.execute(() -> {
            boolean isMember = primary.members().contains(other);
            Membership membership = primary.process().leadership().membership();
            try {
                (isMember ? membership.remove(other.member) : membership.add(other.member))
                        .thenAccept(done -> run.count(isMember ? Fault.NODE_REMOVED : Fault.NODE_ADDED));
            } catch (RequestRefusedException | StorageException e) {
                // The node is no longer the primary, or cannot change the members now.
            }
        });
    }

    /** Trims the log at random intervals, so close to its end that secondaries lack trimmed entries. */
    void trimUntilHealed() {
        if (!run.isHealed()) {
            long behind = run.random.nextInt(1 + run.random.nextInt(30)) - run.random.nextInt(3);
            cluster.primary().ifPresent(primary -> {
                long before = Math.max(0, primary.committed() - behind);
                primary.machine.executeOnDisk(primary.machine.incarnation(), () -> trim(primary, before));
            });
            run.time.after(1 + run.random.nextInt(400), this::trimUntilHealed);
        }
    }

    private void trim(Node primary, long before) {
        try {
            if (primary.isPrimary() && before <= primary.log().end()) {
                long start = primary.process()
                        .primaryLog()
                        .trim(before, primary.process().primaryLog().markRules());
                run.invariants.check(() -> assertThat(start)
                        .as("the start of the log of %s after a trim below %d", primary, before)
                        .isGreaterThanOrEqualTo(before)
                        .isEqualTo(primary.log().start()));
            }
        } catch (RequestRefusedException | LogFullException | StorageException e) {
            // The log keeps its start.
        }
    }

    /** Replaces the log by a new one, as the testing API does, sometimes several times in a row. */
    void replaceLog() {
        Node primary = cluster.nodes.get(0);
        if (run.kind == Kind.RESETS
                && primary.isPrimary()
                && cluster.nodes.stream().noneMatch(node -> node.machine.isPaused())) {
            run.startNewLog();
            Epoch epoch = reset(primary.process());
            cluster.nodes.stream().filter(node -> node != primary).forEach(node -> {
                node.process().replica().reset(epoch);
                node.replicationInvariants.startNewLog();
            });
            if (run.random.nextInt(4) > 0) {
                run.time.after(run.random.nextLong(run.pace.callTimeoutMs()), this::replaceLog);
            }
        }
    }

    private Epoch reset(ReplicatedLogNode primary) {
        AtomicReference<Epoch> epoch = new AtomicReference<>();
        primary.replica()
                .exclusively(() -> epoch.set(primary.replication()
                        .reset(
                                new UUID(0, run.random.nextLong()),
                                primary.primaryLog().members().orElseThrow())));
        return epoch.get();
    }
}
