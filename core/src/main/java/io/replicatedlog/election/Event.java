package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReplicationRefusedException;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Everything that can change the leadership of a node. An event may arrive late, so the outcome of an {@link Effect} names its round or
 * epoch. A request carries the future for its reply, which the rules hand back in an effect.
 */
sealed interface Event {

    // --- timers and the process

    /** @param lacksLog whether this node has no log, and must not create one */
    record Started(boolean lacksLog) implements Event {}

    /** @param lateMs by which a periodic tick has missed its time */
    record Tick(boolean isPeriodic, long lateMs) implements Event {
        static final Tick EXTRA = new Tick(false, 0);
    }

    record ClaimDue(long epoch, boolean isFirst) implements Event {}

    record TransferDue(LeadershipTransfer transfer) implements Event {}

    record Stopping() implements Event {}

    // --- what has happened to the log

    /** An event that ends this node's candidacy. While one waits in the queue, the node writes nothing as a candidate. */
    sealed interface Interruption extends Event {}

    record StorageChanged(boolean hasFailed) implements Interruption {}

    /** The replica has accepted a batch of a primary that the rules do not follow yet. */
    record Heartbeat(Epoch epoch, URI primary, long atMs) implements Interruption {}

    record VotedForAnother(long epoch, Optional<UUID> candidate) implements Interruption {}

    /** The log was replaced by an empty one, or is about to change its site. */
    record Emptied() implements Interruption {}

    /** The log has changed its site, or this node has received the rest of it from the old one. */
    record Turned() implements Event {}

    /** @param higherEpoch for which a secondary has rejected this primary; 0 if its epoch has ended for another reason */
    record SteppedDown(long higherEpoch) implements Event {}

    // --- the course of this node's own election

    /** @param own empty if the log cannot be read */
    record PositionRead(Optional<LogPosition> own) implements Event {}

    record PreVoteGranted(long round, Member by, LogPosition position) implements Event {}

    record PreVoteFailed(long round, Member at, Throwable cause) implements Event {}

    /** The wait for the replica is over, and the write of this node's vote begins. */
    record OwnVoteBegun(long epoch) implements Event {}

    record OwnVoteStored(long epoch, LogPosition position) implements Event {}

    record VoteGranted(long epoch, Member by, LogPosition position) implements Event {}

    record VoteFailed(long epoch, Member at, Throwable cause) implements Event {}

    record TakeOverContinues(long epoch, String progress) implements Event {}

    record LogTakenOver(long epoch) implements Event {}

    record EpochStarted(long epoch) implements Event {}

    /** One of the writes of an election has failed. */
    record ElectionFailed(long epoch, String why) implements Event {}

    record Established(Epoch epoch) implements Event {}

    // --- other responses

    /** @param report empty after a failure */
    record PingEnded(Effect.SendPing sent, long tripMs, Optional<NodeReport> report, Optional<Throwable> failure)
            implements Event {}

    /** A member has rejected a ping, a pre-vote or a vote. */
    record Rejected(ReplicationRefusedException.Reason reason, boolean showsNewerMembers) implements Event {}

    record HandoverEnded(LeadershipTransfer transfer, boolean isAccepted) implements Event {}

    // --- requests of other nodes, clients and operators

    record PingReceived(Ping ping, CompletableFuture<NodeReport> reply) implements Event {}

    /** The primary needs a ping for a node that is to become a member. */
    record IntroductionRequested(Member to, CompletableFuture<Ping> reply) implements Event {}

    /** @param isAsked whether the reason is another node's request for a pre-vote */
    record PrimarySuspected(boolean isAsked, CompletableFuture<Void> checked) implements Event {}

    /** @param own the position of this node's log */
    record PreVoteRequested(PreVoteRequest request, LogPosition own, CompletableFuture<LogPosition> reply)
            implements Event {}

    /** @param lastEpoch of the last entry in this node's log */
    record ElectionRequested(Optional<Handover> handover, long lastEpoch, CompletableFuture<Void> voted)
            implements Event {}

    record SuccessorRequested(CompletableFuture<Optional<Member>> reply) implements Event {}

    record TransferRequested(LeadershipTransfer.Plan plan) implements Event {}
}
