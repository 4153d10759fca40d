package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;

import io.replicatedlog.heartbeat.PeerRecord;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends this node's {@link Ping}s, and keeps the results in {@link Peers}. {@link PingSchedule} says when one is due.
 *
 * <ul>
 *   <li>A secondary {@linkplain #check checks} its primary, and less often the other members, with padded pings.
 *   <li>A candidate or a primary {@linkplain #claim claims} its epoch, so that the receiver starts no election. Votes and batches say the
 *       same, but they wait for disks and for bandwidth.
 * </ul>
 *
 * <p>Pings only delay or hasten elections, so no guarantee about entries depends on them. Thread-safe: guarded by its own monitor, which
 * is not held during calls.
 */
final class Pings {

    /** On a congested link, one connection may be retransmitting. The next claim takes another one. */
    private static final int MAX_CLAIMS_IN_FLIGHT = 4;

    /** A ping may first use kept connections, which the end of the receiver has closed. Only a new one is refused. */
    private static final int MAX_CALLS = 4;

    private final Peers peers;
    private final Membership membership;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final Supplier<NodeReport> report;
    private final Consumer<ReplicationRefusedException> rejected;
    private final Map<Member, Sent> sent = new HashMap<>();

    private static final class Sent {
        private long checkMs = Clock.LONG_AGO;
        private long claimMs = Clock.LONG_AGO;
        private long acceptedMs = Clock.LONG_AGO;
        private int claimsInFlight;
        private CompletableFuture<?> check = CompletableFuture.completedFuture(null);
    }

    /** @param report of this node */
    Pings(
            Peers peers,
            Membership membership,
            Leadership.Parts parts,
            Leadership.Environment environment,
            Supplier<NodeReport> report,
            Consumer<ReplicationRefusedException> rejected) {
        this.peers = peers;
        this.membership = membership;
        this.parts = parts;
        this.environment = environment;
        this.report = report;
        this.rejected = rejected;
    }

    /**
     * Checks that a member can be called, unless a check is in flight, or was sent within the period.
     *
     * @param ended receives the response to the new check, or its failure
     * @return completes after that, or after the earlier check
     */
    synchronized CompletableFuture<?> check(Member member, long periodMs, BiConsumer<NodeReport, Throwable> ended) {
        Sent last = sentTo(member);
        long nowMs = environment.clock().nowMs();
        if (last.check.isDone() && nowMs - last.checkMs >= periodMs) {
            last.checkMs = nowMs;
            last.check = send(member, Ping.NO_EPOCH, true, ended);
        }
        return last.check;
    }

    /**
     * Tells a member which epoch this node is working on, unless that was done within the period.
     *
     * @param accepted runs after the response
     */
    synchronized void claim(Member member, long epoch, long periodMs, Runnable accepted) {
        Sent last = sentTo(member);
        long nowMs = environment.clock().nowMs();
        if (last.claimsInFlight < MAX_CLAIMS_IN_FLIGHT && nowMs - last.claimMs >= periodMs) {
            last.claimsInFlight++;
            last.claimMs = nowMs;
            send(member, epoch, false, (any, failure) -> {
                claimEnded(last, failure == null);
                if (failure == null) {
                    accepted.run();
                }
            });
        }
    }

    private synchronized void claimEnded(Sent last, boolean isAccepted) {
        last.claimsInFlight--;
        last.acceptedMs = isAccepted ? environment.clock().nowMs() : last.acceptedMs;
    }

    synchronized boolean hasAcceptedClaim(Member member, long withinMs) {
        return environment.clock().nowMs() - sentTo(member).acceptedMs < withinMs;
    }

    private Sent sentTo(Member member) {
        return sent.computeIfAbsent(member, any -> new Sent());
    }

    private CompletableFuture<?> send(
            Member member, long epoch, boolean isPadded, BiConsumer<NodeReport, Throwable> ended) {
        CompletableFuture<NodeReport> response = new CompletableFuture<>();
        CompletableFuture<?> handled = response.whenComplete(checked(ended)).exceptionally(failure -> null);
        environment.executor().execute(() -> call(member, epoch, isPadded, MAX_CALLS, response));
        return handled;
    }

    /** The ping of this node to a member, or to a node that is to become one. */
    Ping to(Member member, long epoch, boolean isPadded) {
        return new Ping(
                report.get(),
                parts.identity().load().currentEpoch().map(Epoch::logId),
                membership.members(),
                epoch,
                isPadded ? peers.of(member).tripMs() : Timing.UNKNOWN,
                isPadded);
    }

    private void call(Member member, long epoch, boolean isPadded, int calls, CompletableFuture<NodeReport> response) {
        long startMs = environment.clock().nowMs();
        Failure.staged(() -> parts.peers().apply(member).ping(to(member, epoch, isPadded)))
                .thenApply(answer -> requireFrom(member, answer))
                .whenComplete(checked((answer, failure) -> {
                    if (failure != null && calls > 1 && Failure.isClosedConnection(failure)) {
                        call(member, epoch, isPadded, calls - 1, response);
                        return;
                    }
                    Throwable cause = Failure.unwrap(failure);
                    boolean hasResponded = cause == null || cause instanceof ReplicationRefusedException;
                    PeerRecord peer = peers.of(member);
                    if (hasResponded) {
                        peers.responded(member, Optional.ofNullable(answer));
                    }
                    if (isPadded && hasResponded) {
                        peer.returned(environment.clock().nowMs() - startMs);
                    } else if (isPadded) {
                        peer.failed(Failure.isTimeout(cause));
                    }
                    if (cause == null) {
                        response.complete(answer);
                    } else {
                        response.completeExceptionally(cause);
                    }
                    if (cause instanceof ReplicationRefusedException refusal) {
                        rejected.accept(refusal);
                    }
                }));
    }

    /** A response counts only for the member that it names: the address of a stopped member may have gone to another one. */
    private NodeReport requireFrom(Member member, NodeReport answer) {
        Member named = new Member(answer.url());
        if (!named.equals(member)
                && (peers.receivers().contains(named)
                        || answer.node().equals(parts.identity().load().node()))) {
            parts.peers().apply(member).abort(); // the next connection looks the name up again
            throw new NotAcknowledgedException("its address leads to " + answer.url(), false);
        }
        return answer;
    }
}
