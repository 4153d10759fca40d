package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.AcceptedAppend;
import io.replicatedlog.primary.AppendRefusedException;
import io.replicatedlog.primary.AppendRefusedException.Reason;
import io.replicatedlog.primary.EndMovedException;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.protocol.Members;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A client that appends messages until the faults end, one append at a time. The client sends an append to any node, and
 * repeats some appends under their key until there is an answer.
 */
final class AppendingClient {

    private static final long TIMEOUT_MS = 1_500;

    private final int number;
    private final Cluster cluster;
    private final Run run;
    private int appends;

    AppendingClient(int number, Cluster cluster, Run run) {
        this.number = number;
        this.cluster = cluster;
        this.run = run;
    }

    void appendUntilHealed() {
        if (run.isHealed()) {
            return;
        }
        OptionalInt timeoutMs =
                run.random.nextInt(3) == 0 ? OptionalInt.of(1 + run.random.nextInt(300)) : OptionalInt.empty();
        int w = 1 + run.random.nextInt(1 + run.random.nextInt(cluster.nodes.size()));
        // While members change, only an append that requests a majority, not a number of nodes, is sure to get one.
        Attempt attempt = append(new WriteQuorum(w, run.kind == Kind.CHANGES && w > 1), timeoutMs);
        awaitAnswer(attempt, run.time.nowMs() + TIMEOUT_MS);
    }

    /** Waits for the answer, which the network may lose, and then sends the next append. */
    private void awaitAnswer(Attempt attempt, long deadlineMs) {
        if (!attempt.isAnswered()
                && (run.time.nowMs() >= deadlineMs || !run.isHealed() && run.random.nextInt(100) == 0)) {
            attempt.giveUp();
        }
        if (attempt.isAnswered()) {
            run.time.after(run.random.nextInt(1 + run.random.nextInt(60)), this::appendUntilHealed);
        } else {
            run.time.after(1 + run.random.nextInt(20), () -> awaitAnswer(attempt, deadlineMs));
        }
    }

    Attempt append(WriteQuorum w, OptionalInt timeoutMs) {
        long highestCommitted = cluster.nodes.stream()
                .filter(Node::isUp)
                .mapToLong(Node::committed)
                .max()
                .orElse(0);
        Attempt attempt = new Attempt(number, number + ":" + appends++, w, timeoutMs, highestCommitted, run);
        send(attempt);
        if (attempt.isRetried && !attempt.isAnswered()) {
            repeat(attempt);
        }
        return attempt;
    }

    /** Repeats an append until the client has an answer. The log must store the messages only once. */
    private void repeat(Attempt attempt) {
        run.time.after(1 + run.random.nextLong(TIMEOUT_MS / 3), () -> {
            if (!attempt.isAnswered()) {
                attempt.repeat();
                send(attempt);
                repeat(attempt);
            }
        });
    }

    /** Sends an append to any node. Most nodes forward the append to the primary that they know. */
    private void send(Attempt attempt) {
        List<Node> receivers =
                run.isHealed() ? cluster.primary().map(Node::members).orElse(cluster.nodes) : cluster.nodes;
        Node receiver = receivers.get(run.random.nextInt(receivers.size()));
        boolean isForwarded = !receiver.isPrimary() && (run.isHealed() || run.random.nextInt(20) > 0);
        Node node = isForwarded ? receiver.primary().orElse(receiver) : receiver;
        if (node.isUp()) {
            node.machine.execute(node.machine.incarnation(), () -> append(node, attempt));
        } else {
            attempt.refused();
        }
    }

    private void append(Node node, Attempt attempt) {
        if (attempt.w.nodes() > members(node).orElse(Integer.MAX_VALUE)) {
            attempt.refused(); // the REST API refuses such a write concern
            return;
        }
        Optional<Epoch> epoch = node.process().primaryLog().currentEpoch();
        try {
            AcceptedAppend accepted =
                    node.process().append(attempt.request(node.log().end()), attempt.timeoutMs);
            node.heartbeatInvariants.checkQuorum();
            accepted.outcome().whenComplete((outcome, failure) -> {
                if (failure != null) {
                    attempt.unknown();
                } else {
                    answer(node, attempt, epoch, outcome);
                }
            });
        } catch (AppendRefusedException e) {
            run.invariants.check(() -> assertThat(e.reason())
                    .as("the refusal of an append whose key has only one list of messages")
                    .isNotEqualTo(Reason.KEY_REUSED));
            if (e.reason() == Reason.KEY_FORGOTTEN) {
                attempt.giveUp();
            } else {
                attempt.refused();
            }
        } catch (EndMovedException | StreamMovedException | LogFullException e) {
            attempt.refused();
        } catch (StorageException e) {
            attempt.unknown();
        }
    }

    /** The number of members, if this node is the primary. */
    private static Optional<Integer> members(Node node) {
        return node.process().primaryLog().members().map(Members::list).map(List::size);
    }

    /** Passes the answer to the client. While members change, only an append that a majority holds is acknowledged. */
    private void answer(Node node, Attempt attempt, Optional<Epoch> epoch, PendingAppends.Outcome outcome) {
        boolean areMembersFixed = run.kind != Kind.CHANGES;
        if (!outcome.satisfied()) {
            attempt.stored(outcome.offset(), areMembersFixed ? outcome.acks() : 0);
            return;
        }
        run.invariants.check(attempt::assertConditionHeld);
        run.invariants.check(() -> attempt.assertStreamWasAsExpected(node.messages(outcome.offset() + 1), node.log().start()));
        node.replicationInvariants.checkWriteConcern(outcome, epoch.orElseThrow());
        boolean isMajority = attempt.w.isMajority()
                || (areMembersFixed || run.isHealed())
                        && outcome.w() >= Quorum.majority(members(node).orElse(Integer.MAX_VALUE));
        if (isMajority) {
            node.machine.after(1, () -> node.replicationInvariants.checkCommitted(outcome, epoch));
            run.invariants.knownCommitted(outcome.offset() + 1);
        }
        if (isMajority || areMembersFixed) {
            attempt.acknowledged(outcome.offset());
        } else {
            attempt.stored(outcome.offset(), 0);
        }
    }
}
