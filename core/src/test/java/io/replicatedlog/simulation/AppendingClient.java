package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.UnconfirmedRefusalException;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A client that appends messages until the faults end, one request at a time. The client sends a request to any node, and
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
        List<Attempt> request = new ArrayList<>();
        for (int left = run.kind == Kind.SHARED ? 1 + run.random.nextInt(4) : 1; left > 0; left--) {
            OptionalInt timeoutMs =
                    run.random.nextInt(3) == 0 ? OptionalInt.of(1 + run.random.nextInt(300)) : OptionalInt.empty();
            int w = 1 + run.random.nextInt(1 + run.random.nextInt(cluster.nodes.size()));
            // While members change, only an append that requests a majority, not a number of nodes, is sure to get one.
            request.add(attempt(new WriteQuorum(w, run.kind == Kind.CHANGES && w > 1), timeoutMs));
        }
        sendAndRepeat(request);
        awaitAnswers(request, run.time.nowMs() + TIMEOUT_MS);
    }

    /** Waits for the answer, which the network may lose, and then sends the next append. */
    private void awaitAnswers(List<Attempt> request, long deadlineMs) {
        if (!open(request).isEmpty()
                && (run.time.nowMs() >= deadlineMs || !run.isHealed() && run.random.nextInt(100) == 0)) {
            request.forEach(Attempt::giveUp);
        }
        if (open(request).isEmpty()) {
            run.time.after(run.random.nextInt(1 + run.random.nextInt(60)), this::appendUntilHealed);
        } else {
            run.time.after(1 + run.random.nextInt(20), () -> awaitAnswers(request, deadlineMs));
        }
    }

    private static List<Attempt> open(List<Attempt> request) {
        return request.stream().filter(attempt -> !attempt.isAnswered()).toList();
    }

    Attempt append(WriteQuorum w, OptionalInt timeoutMs) {
        Attempt attempt = attempt(w, timeoutMs);
        sendAndRepeat(List.of(attempt));
        return attempt;
    }

    private Attempt attempt(WriteQuorum w, OptionalInt timeoutMs) {
        long highestCommitted = cluster.nodes.stream()
                .filter(Node::isUp)
                .mapToLong(Node::committed)
                .max()
                .orElse(0);
        return new Attempt(number, number + ":" + appends++, w, timeoutMs, highestCommitted, run);
    }

    private void sendAndRepeat(List<Attempt> request) {
        if (run.kind == Kind.SHARED) {
            request.forEach(Attempt::repeat); // a refusal is no answer: this client sends the append again
        }
        send(request);
        if (request.get(0).isRetried && !open(request).isEmpty()) {
            repeat(request);
        }
    }

    /** Repeats appends until the client has their answers. The log must store the messages only once. */
    private void repeat(List<Attempt> request) {
        run.time.after(1 + run.random.nextLong(TIMEOUT_MS / 3), () -> {
            List<Attempt> open = open(request);
            if (!open.isEmpty()) {
                open.forEach(Attempt::repeat);
                send(open);
                repeat(open);
            }
        });
    }

    /** Sends a request to any node. Most nodes forward the request to the primary that they know. */
    private void send(List<Attempt> request) {
        List<Node> receivers =
                run.isHealed() ? cluster.primary().map(Node::members).orElse(cluster.nodes) : cluster.nodes;
        Node receiver = receivers.get(run.random.nextInt(receivers.size()));
        boolean isForwarded = !receiver.isPrimary() && (run.isHealed() || run.random.nextInt(20) > 0);
        Node node = isForwarded ? receiver.primary().orElse(receiver) : receiver;
        if (node.isUp()) {
            request.forEach(Attempt::sent);
            node.machine.execute(node.machine.incarnation(), () -> append(node, request));
        } else {
            request.forEach(Attempt::refused);
        }
    }

    private void append(Node node, List<Attempt> request) {
        try {
            AppendIntake.Appender taken = node.process().intake().begin();
            if (request.size() > 1) {
                checkRefusalSparesTheOthers(taken);
            }
            request.forEach(attempt -> append(node, attempt, taken));
            taken.replicateAndForce();
        } catch (RequestRefusedException e) {
            request.forEach(Attempt::arrived);
            request.forEach(Attempt::refused);
            return;
        }
        if (request.size() > 1) {
            run.invariants.check(() -> checkOrder(request, node));
        }
    }

    /** Starts a request with two appends whose condition cannot hold. */
    private void checkRefusalSparesTheOthers(AppendIntake.Appender taken) {
        Append hopeless = new Append("", List.of(new byte[1]), new WriteQuorum(1), OptionalLong.of(Long.MAX_VALUE));
        Throwable first = catchThrowable(() -> taken.append(hopeless, OptionalInt.empty()));
        Throwable second = catchThrowable(() -> taken.append(hopeless, OptionalInt.empty()));
        run.invariants.check(
                () -> assertThat(second).as("the outcome after " + first).hasSameClassAs(first));
    }

    /** Checks that no append of a request has overtaken another one. */
    private static void checkOrder(List<Attempt> request, Node node) {
        List<String> log = node.messages(node.log().end());
        assertThat(request.stream()
                        .map(attempt -> log.indexOf(attempt.firstMessage()))
                        .filter(offset -> offset >= 0)
                        .toList())
                .as("the offsets of the appends of one request on %s", node)
                .isSorted();
    }

    private void append(Node node, Attempt attempt, AppendIntake.Appender taken) {
        int arrival = attempt.arrived();
        if (attempt.w.nodes() > members(node).orElse(Integer.MAX_VALUE)) {
            attempt.refused(); // the REST API refuses such a write concern
            return;
        }
        Optional<Epoch> epoch = node.process().primaryLog().currentEpoch();
        Append request = attempt.request(node.log().end());
        Predicate<Throwable> isConflict = RefusalInvariants.startRequest(request, node, run);
        Consumer<Throwable> failed = failure -> {
            if (isConflict.test(failure)) {
                attempt.conflicted(arrival);
            } else {
                failed(node, attempt, failure);
            }
        };
        try {
            Append.Accepted accepted = taken.append(request, attempt.timeoutMs);
            node.heartbeatInvariants.checkQuorum();
            accepted.outcome().whenComplete((outcome, failure) -> {
                if (failure != null) {
                    attempt.unknown();
                } else {
                    answer(node, attempt, epoch, outcome);
                }
            });
        } catch (UnconfirmedRefusalException e) {
            e.answer().whenComplete((never, failure) -> failed.accept(Failure.unwrap(failure)));
        } catch (RequestRefusedException | LogFullException | StorageException e) {
            failed.accept(e);
        }
    }

    private void failed(Node node, Attempt attempt, Throwable failure) {
        Reason reason = failure instanceof RequestRefusedException refused ? refused.reason() : null;
        run.invariants.check(() -> assertThat(reason)
                .as("the refusal of an append whose key has only one list of messages")
                .isNotEqualTo(Reason.KEY_REUSED));
        if (reason == Reason.KEY_FORGOTTEN) {
            run.invariants.check(() -> assertThat(node.isUp() ? node.log().start() : 1)
                    .as("the start of the log of %s, which has forgotten a key before its time", node)
                    .isPositive());
            attempt.giveUp();
        } else if (failure instanceof StorageException) {
            attempt.unknown();
        } else {
            attempt.refused();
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
        run.invariants.check(() -> attempt.assertStreamWasAsExpected(
                node.messages(outcome.offset() + 1), node.log().start()));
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
