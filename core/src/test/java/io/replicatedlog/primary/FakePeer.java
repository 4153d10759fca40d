package io.replicatedlog.primary;

import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.UnaskedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A secondary whose answers the test gives one by one. */
final class FakePeer implements UnaskedPeer {

    private final UUID node;
    private final List<Batch> calls = new ArrayList<>();
    private final List<CompletableFuture<Acknowledgement>> answers = new ArrayList<>();
    private CompletableFuture<Acknowledgement> underWay;
    private Throwable thrown;
    private int aborts;

    FakePeer(UUID node) {
        this.node = node;
    }

    @Override
    public CompletionStage<Acknowledgement> replicate(Batch batch) {
        calls.add(batch);
        if (thrown instanceof Error error) {
            thrown = null;
            throw error;
        }
        underWay = new CompletableFuture<>();
        answers.add(underWay);
        return underWay;
    }

    @Override
    public void abort() {
        aborts++;
    }

    /** Makes the next call throw this error. */
    void throwNext(Error error) {
        thrown = error;
    }

    /** Answers the running call. */
    void answer(long end) {
        end().complete(new Acknowledgement(node, end, 0));
    }

    /** Answers the running call as a node that may lack acknowledged entries. */
    void answerIncomplete(long end, long refill) {
        end().complete(new Acknowledgement(node, end, refill));
    }

    /** The answer to any call that was sent, counted from 0. */
    CompletableFuture<Acknowledgement> answerOf(int call) {
        return answers.get(call);
    }

    /** Fails the running call. */
    void fail(Throwable failure) {
        end().completeExceptionally(failure);
    }

    private CompletableFuture<Acknowledgement> end() {
        CompletableFuture<Acknowledgement> call = underWay;
        underWay = null;
        return call;
    }

    boolean isUnderWay() {
        return underWay != null;
    }

    /** The last batch that was sent. */
    Batch last() {
        return calls.get(calls.size() - 1);
    }

    int calls() {
        return calls.size();
    }

    int aborts() {
        return aborts;
    }
}
