package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.ReplicationRefusedException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.logging.Logger;

/** Calls other nodes for the rules, and turns each outcome into an event. Thread-safe, and has no state. */
record PeerCalls(Leadership.Parts parts, Leadership.Environment environment, Membership membership, EventLoop loop) {

    private static final Logger LOG = Logger.getLogger(PeerCalls.class.getName());

    /** A ping may first use kept connections, which the end of the receiver has closed. Only a new one is refused. */
    private static final int MAX_PING_CALLS = 4;

    void start(Effect.Call call) {
        environment.executor().execute(() -> {
            switch (call) {
                case Effect.SendPing ping -> ping(ping, MAX_PING_CALLS);
                case Effect.RequestPreVote(long round, Member voter, var request) ->
                    call(
                            voter,
                            peer -> peer.requestPreVote(request).thenApply(this::learnFrom),
                            position -> new Event.PreVoteGranted(round, voter, position),
                            cause -> new Event.PreVoteFailed(round, voter, rejected(cause)));
                case Effect.RequestVote(Member voter, var request) ->
                    call(
                            voter,
                            peer -> peer.requestVote(request),
                            position -> new Event.VoteGranted(request.vote().epoch(), voter, position),
                            cause -> new Event.VoteFailed(request.vote().epoch(), voter, rejected(cause)));
                case Effect.HandOver(var transfer, Member to, var handover) ->
                    call(
                            to,
                            peer -> peer.startElection(handover),
                            _ -> new Event.HandoverEnded(transfer, true),
                            _ -> new Event.HandoverEnded(transfer, false));
            }
        });
    }

    private <T> void call(
            Member to,
            Function<Peer, CompletionStage<T>> request,
            Function<T, Event> done,
            Function<Throwable, Event> failed) {
        Failure.staged(() -> request.apply(parts.peers().apply(to))).whenComplete(checked((response, failure) -> {
            if (failure != null) {
                LOG.log(FINE, failure, () -> "A call to " + to + " has failed");
            }
            loop.submit(failure == null ? done.apply(response) : failed.apply(Failure.unwrap(failure)));
        }));
    }

    /** A voter may know that this node had acknowledged more than it has. That is stored before the pre-vote counts. */
    private LogPosition learnFrom(LogPosition voter) {
        if (!voter.node().equals(parts.identity().load().node())) {
            voter.known().ifPresent(parts.replica()::learn);
        }
        return voter;
    }

    private Throwable rejected(Throwable cause) {
        if (cause instanceof ReplicationRefusedException rejection) {
            loop.post(new Event.Rejected(rejection.reason(), membership.learns(rejection)));
        }
        return cause;
    }

    private void ping(Effect.SendPing ping, int calls) {
        long startMs = environment.clock().nowMs();
        Failure.staged(() -> parts.peers().apply(ping.to()).ping(ping.ping()))
                .thenApply(report -> requireFrom(ping.to(), report))
                .whenComplete(checked((report, failure) -> {
                    if (failure != null && calls > 1 && Failure.isClosedConnection(failure)) {
                        ping(ping, calls - 1);
                    } else {
                        loop.submit(new Event.PingEnded(
                                ping,
                                environment.clock().nowMs() - startMs,
                                Optional.ofNullable(report),
                                Optional.ofNullable(failure)
                                        .map(Failure::unwrap)
                                        .map(this::rejected)));
                    }
                }));
    }

    /** A response counts only for the member that it names: the address of a stopped member may have gone to another one. */
    private NodeReport requireFrom(Member member, NodeReport report) {
        Member named = new Member(report.url());
        if (!named.equals(member)
                && (membership.receivers().contains(named)
                        || report.node().equals(parts.identity().load().node()))) {
            parts.peers().apply(member).abort(); // the next connection looks the name up again
            throw new NotAcknowledgedException("its address leads to " + report.url(), false);
        }
        membership.named(member, report);
        return report;
    }
}
