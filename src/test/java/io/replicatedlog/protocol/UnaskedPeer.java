package io.replicatedlog.protocol;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.log.Records;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** A node that fails the test on every unexpected call. */
public interface UnaskedPeer extends Peer {

    private static AssertionError unexpected(String call) {
        return new AssertionError("unexpected call of " + call);
    }

    @Override
    default CompletionStage<Acknowledgement> replicate(Batch batch) {
        throw unexpected("replicate");
    }

    @Override
    default CompletionStage<LogPosition> requestVote(VoteRequest request) {
        throw unexpected("requestVote");
    }

    @Override
    default CompletionStage<LogPosition> requestPreVote(PreVoteRequest request) {
        throw unexpected("requestPreVote");
    }

    @Override
    default CompletionStage<Void> startElection(Epoch over) {
        throw unexpected("startElection");
    }

    @Override
    default CompletionStage<ReadIndex> readIndex() {
        throw unexpected("readIndex");
    }

    @Override
    default CompletionStage<Records> records(long from, long previousEpoch, int maxBytes) {
        throw unexpected("records");
    }

    @Override
    default CompletionStage<Records> committed(UUID log, long from, long previousEpoch, int maxBytes) {
        throw unexpected("committed");
    }

    @Override
    default void abort() {
        throw unexpected("abort");
    }
}
