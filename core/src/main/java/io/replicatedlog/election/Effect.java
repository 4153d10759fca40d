package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;

/** Everything that the rules can decide. {@link EventLoop} carries it out, and each outcome comes back as an {@link Event}. */
sealed interface Effect {

    /** A call to another node, which {@link PeerCalls} makes. */
    sealed interface Call extends Effect {}

    /** @param isAsked whether another node has asked for a pre-vote */
    record SendPing(Member to, Ping ping, long sentMs, boolean isAsked) implements Call {}

    record RequestPreVote(long round, Member voter, PreVoteRequest request) implements Call {}

    record RequestVote(Member voter, VoteRequest request) implements Call {}

    record HandOver(LeadershipTransfer transfer, Member to, Handover handover) implements Call {}

    /** Work on the log or the identity, which may wait for the disk. {@link DiskWork} does it. */
    sealed interface OnDisk extends Effect {}

    record ReadPosition() implements OnDisk {}

    record StoreOwnVote(long epoch, CompletableFuture<Void> voted) implements OnDisk {}

    record TakeOverLog(long epoch, VoteTally.Win decision) implements OnDisk {}

    record StartEpoch(long epoch, ElectionResult result) implements OnDisk {}

    /** @param toWaiters the reason for clients whose appends wait */
    record Resign(long epoch, String toWaiters, String why) implements OnDisk {}

    // --- at once

    /** @param toAll whether each secondary is called, and not only those that are due */
    record SendHeartbeats(boolean toAll) implements Effect {}

    record RejectAppends(Cause cause, String why) implements Effect {}

    /** Changes the text of a cause, if that is still active. */
    record Restate(Cause cause, String why) implements Effect {}

    record EndRejection(Cause cause) implements Effect {}

    record Schedule(long delayMs, Event event) implements Effect {}

    record Reply<T>(CompletableFuture<T> to, T value) implements Effect {}

    record Refuse(CompletableFuture<?> request, RuntimeException why) implements Effect {}

    record LogLine(Level level, String text) implements Effect {}

    record AnnouncePrimary() implements Effect {}

    record CountElection(Leadership.Outcome outcome) implements Effect {}
}
