package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Handover;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NotAcknowledgedException;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.protocol.UnaskedPeer;
import io.replicatedlog.protocol.VoteRequest;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Another member. The test answers the last call of each kind; records come from the member's log. */
final class FakeMember implements UnaskedPeer {

    private final int number;
    private final UUID node;
    private final Log log;
    private final List<PreVoteRequest> preVoteRequests = new ArrayList<>();
    private final List<VoteRequest> voteRequests = new ArrayList<>();
    private final List<Batch> batches = new ArrayList<>();
    private final List<Epoch> transfers = new ArrayList<>();
    private final CompletableFuture<Void> electionStarted = new CompletableFuture<>();
    private final List<CompletableFuture<ReadIndex>> indexes = new ArrayList<>();
    private final List<Long> pages = new ArrayList<>();
    private CompletableFuture<LogPosition> preVote;
    private CompletableFuture<LogPosition> vote;
    private CompletableFuture<Acknowledgement> acknowledgement;
    private CompletableFuture<Records> page;
    private boolean isDelayingPages;
    private CompletableFuture<NodeReport> ping;
    private int claims;
    private boolean acceptsClaims;

    FakeMember(int number, Log log) {
        this.node = SampleMembers.node(number);
        this.number = number;
        this.log = log;
    }

    Log log() {
        return log;
    }

    // --- requests

    @Override
    public CompletionStage<LogPosition> requestPreVote(PreVoteRequest request) {
        preVoteRequests.add(request);
        preVote = new CompletableFuture<>();
        return preVote;
    }

    @Override
    public CompletionStage<NodeReport> ping(Ping sent) {
        if (sent.epoch() != Ping.NO_EPOCH) {
            claims++;
            return acceptsClaims
                    ? CompletableFuture.completedFuture(SampleMembers.report(number))
                    : CompletableFuture.failedFuture(new ConnectException("Connection refused"));
        }
        ping = new CompletableFuture<>();
        return ping;
    }

    @Override
    public CompletionStage<LogPosition> requestVote(VoteRequest request) {
        voteRequests.add(request);
        vote = new CompletableFuture<>();
        return vote;
    }

    @Override
    public CompletionStage<Void> startElection(Handover handover) {
        transfers.add(handover.over());
        return electionStarted;
    }

    @Override
    public CompletionStage<ReadIndex> readIndex() {
        CompletableFuture<ReadIndex> index = new CompletableFuture<>();
        indexes.add(index);
        return index;
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        batches.add(batch);
        acknowledgement = new CompletableFuture<>();
        return acknowledgement;
    }

    @Override
    public CompletionStage<Records> records(long from, long previousEpoch, int maxBytes) {
        pages.add(from);
        page = new CompletableFuture<>();
        if (!isDelayingPages) {
            page.complete(log.read(from, 1, maxBytes));
        }
        return page;
    }

    @Override
    public void abort() {
        // the test ends the calls
    }

    // --- answers

    /** Accepts all claims from now on. */
    void acceptsClaims() {
        acceptsClaims = true;
    }

    int claims() {
        return claims;
    }

    /** Responds to the last ping without a claim, as the member with this number. */
    void answersPingAs(int member) {
        ping.complete(SampleMembers.report(member));
    }

    boolean hasPendingPing() {
        return ping != null && !ping.isDone();
    }

    CompletableFuture<LogPosition> pendingPreVote() {
        return preVote;
    }

    /** Grants the pre-vote. */
    void grantsPreVote(LogPosition position) {
        preVote.complete(position);
    }

    /** Refuses the pre-vote. */
    void refusesPreVote(Reason reason, long epoch) {
        preVote.completeExceptionally(refused(reason, epoch));
    }

    void grantsVote(LogPosition position) {
        vote.complete(position);
    }

    /** Refuses the vote: the member has voted for another node in this epoch. */
    void refusesVote(long epoch) {
        vote.completeExceptionally(refused(Reason.FENCED, epoch));
    }

    void failsVoteRequest(Exception failure) {
        vote.completeExceptionally(failure);
    }

    void startsItsElection() {
        electionStarted.complete(null);
    }

    /** Acknowledges everything below this offset. */
    void acknowledges(long end) {
        acknowledgement.complete(new Acknowledgement(node, end, 0));
    }

    /** Acknowledges everything below this offset, and the members in the last batch. */
    void acknowledgesWithMembers(long end, long refill) {
        Batch last = batches.get(batches.size() - 1);
        acknowledgement.complete(
                new Acknowledgement(node, end, refill, last.members().map(Members::version)));
    }

    /** Refuses the pre-vote with a newer list of members. */
    void knowsMembers(Members newer) {
        reject(preVote, newer);
    }

    void rejectsPing(Members newer) {
        reject(ping, newer);
    }

    private static void reject(CompletableFuture<?> call, Members newer) {
        call.completeExceptionally(new ReplicationRefusedException(
                Reason.MEMBERS_CHANGED,
                "it knows newer ones",
                Optional.of(new Epoch(SampleMembers.LOG, SampleNode.LAST_EPOCH)),
                0,
                0,
                Optional.of(newer)));
    }

    void doesNotAcknowledge() {
        acknowledgement.completeExceptionally(new NotAcknowledgedException("it is silent", false));
    }

    /** Fails with a time-out. */
    void isUnreachable() {
        ping.completeExceptionally(new NotAcknowledgedException("connection refused", false));
    }

    /** Refuses the connection: the process has ended. */
    void refusesConnections() {
        ping.completeExceptionally(new UncheckedIOException(new ConnectException("Connection refused")));
    }

    /** Refuses because the member follows a higher epoch. */
    void fences(long epoch) {
        acknowledgement.completeExceptionally(refused(Reason.FENCED, epoch));
    }

    /** From now on, {@link #sendsPage} answers requests for records. */
    void delaysPages() {
        isDelayingPages = true;
    }

    void sendsPage() {
        page.complete(log.read(pages.get(pages.size() - 1), 1, 1_000_000));
    }

    void failsPage(Exception failure) {
        page.completeExceptionally(failure);
    }

    private ReplicationRefusedException refused(Reason reason, long epoch) {
        Optional<Epoch> currentEpoch = Optional.of(new Epoch(SampleMembers.LOG, epoch));
        return new ReplicationRefusedException(
                reason, "it refuses: " + reason, currentEpoch, epoch, 0, Optional.empty());
    }

    // --- recorded requests

    List<PreVoteRequest> preVoteRequests() {
        return preVoteRequests;
    }

    /** The requests for a read index; the test answers them. */
    List<CompletableFuture<ReadIndex>> indexes() {
        return indexes;
    }

    List<VoteRequest> voteRequests() {
        return voteRequests;
    }

    List<Batch> batches() {
        return batches;
    }

    /** The epochs of the requested transfers of leadership. */
    List<Epoch> transfers() {
        return transfers;
    }

    /** The first offsets of the requested records. */
    List<Long> pages() {
        return pages;
    }

    /** Returns whether a batch is unanswered. */
    boolean hasPendingBatch() {
        return acknowledgement != null && !acknowledgement.isDone();
    }
}
