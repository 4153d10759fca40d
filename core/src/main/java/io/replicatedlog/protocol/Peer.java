package io.replicatedlog.protocol;

import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.Records;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The calls to one other node. Each call may be repeated, and a failed call may have taken effect. An implementation
 * may block the caller and return a completed stage, or throw instead of returning a failed stage;
 * {@link Failure#staged} turns both into a stage. Thread-safe.
 *
 * <p>A call fails with {@link ReplicationRefusedException} if the node refuses the caller, with
 * {@link NotAcknowledgedException} for any other unexpected answer, and with another exception if there was no answer
 * in time.
 */
public interface Peer {

    /**
     * Sends a batch.
     *
     * @return fails with {@link MismatchException} if the node lacks the preceding entry
     */
    CompletionStage<Acknowledgement> replicate(Batch batch);

    /** Requests a vote, and the position of the node's log. */
    CompletionStage<LogPosition> requestVote(VoteRequest request);

    /**
     * Requests a pre-vote, and the position of the node's log.
     *
     * @return fails with {@link ReplicationRefusedException} if the node would not vote for the caller
     */
    CompletionStage<LogPosition> requestPreVote(PreVoteRequest request);

    /**
     * Exchanges reports with the node.
     *
     * @return fails with {@link ReplicationRefusedException} if the node holds another log, or knows other members
     */
    CompletionStage<NodeReport> ping(Ping ping);

    /**
     * Transfers leadership: the node starts an election at once.
     *
     * @return fails with {@link ReplicationRefusedException} if the node does not start one
     */
    CompletionStage<Void> startElection(Handover handover);

    /**
     * Requests the read index from the primary.
     *
     * @return completes after a majority has followed the primary in calls that started after this one
     */
    CompletionStage<ReadIndex> readIndex();

    /**
     * Fetches records, at least one if the node has one.
     *
     * @param from the first offset
     * @param previousEpoch the epoch of the caller's preceding entry; 0 for none
     * @param maxBytes the largest size of the records; a single larger record is sent alone
     * @return fails with {@link MismatchException} if the node lacks the preceding entry
     */
    CompletionStage<Records> records(long from, long previousEpoch, int maxBytes);

    /**
     * Fetches records that the node knows to be committed, at least one if it has one.
     *
     * @param from the first offset
     * @param previousEpoch the epoch of the caller's preceding entry; 0 for none
     * @param maxBytes the largest size of the records; a single larger record is sent alone
     * @return fails with {@link ReplicationRefusedException} if the node holds a different log, and with
     *     {@link MismatchException} if its log starts later, or lacks the preceding entry
     */
    CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes);

    /** Fetches the ages that the node has measured for these entries; none if it lacks them. */
    CompletionStage<Ages> ages(LogPrefix entries);

    /**
     * Exchanges reports about the sites with the node.
     *
     * @return fails with {@link ReplicationRefusedException} if the node refuses the order
     */
    CompletionStage<SiteReport> site(SiteCall call);

    /** Aborts the calls that are under way; they fail. */
    void abort();
}
