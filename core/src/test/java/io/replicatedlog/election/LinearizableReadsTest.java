package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.MAX_READS;
import static io.replicatedlog.election.SampleNode.READ_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.runtime.LogLines;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Linearizable reads of the first of three members. It holds three entries, and is the primary or follows the second
 * member.
 */
class LinearizableReadsTest {

    @AutoClose
    private final LogLines lines = new LogLines(Leadership.class);

    private final SampleNode node =
            new SampleNode(Configured.PLAIN).holding("a", "b", "c").started();

    @Test
    void shouldWaitUntilItHasCommittedTheReadIndexOfThePrimary() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> read = read();
        assertThat(node.second.indexes()).hasSize(1);

        answer(LOG, 3);
        assertThat(read).isNotDone();
        commits(2);
        assertThat(read).isNotDone();
        commits(3);

        assertThat(read).isCompleted();
        assertThat(node.readers.size()).isZero();
    }

    @Test
    void shouldAnswerAtOnceIfItHasCommittedTheReadIndex() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        commits(2);
        CompletableFuture<Void> read = read();

        answer(LOG, 1);

        assertThat(read).isCompleted();
    }

    @Test
    void shouldShareTheNextRequestWhileOneIsUnderWay() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> first = read();
        CompletableFuture<Void> second = read();
        CompletableFuture<Void> third = read();
        assertThat(node.second.indexes()).hasSize(1);

        answer(LOG, 0);
        assertThat(first).isCompleted();
        assertThat(second).as("a read after the first request").isNotDone();
        assertThat(node.second.indexes()).hasSize(2);

        answer(LOG, 0);
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
        assertThat(node.second.indexes()).hasSize(2);
    }

    @Test
    void shouldFailIfItHoldsAnotherLogThanThePrimary() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        commits(3);
        CompletableFuture<Void> read = read();

        answer(OTHER_LOG, 1);

        assertFailed(read, "different log");
    }

    @Test
    void shouldFailIfItKnowsNoPrimary() {
        CompletableFuture<Void> read = read();

        assertFailed(read, "No primary is known");
    }

    @Test
    void shouldFailIfThePrimaryRefusesAndRequestAgainForTheNextRead() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> read = read();
        CompletableFuture<Void> next = read();

        request().completeExceptionally(new NotConfirmedException("no majority"));
        node.passes(0);

        assertFailed(read, "no majority");
        answer(LOG, 0);
        assertThat(next).isCompleted();
    }

    @Test
    void shouldFailAfterTheTimeout() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> read = read();
        answer(LOG, 3);
        node.passes(2 * READ_TIMEOUT_MS - 1);
        assertThat(read).isNotDone();

        node.passes(1);

        assertFailed(read, "in time");
        assertThat(node.readers.size()).isZero();
    }

    @Test
    void shouldFailWaitingReadsWhenTheNodeStops() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> read = read();
        answer(LOG, 3);

        node.readers.close();

        assertFailed(read, "is stopping");
    }

    @Test
    void shouldCountAndReleaseAReadThatWaitsForThePrimary() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        CompletableFuture<Void> read = read();
        assertThat(node.readers.size()).isEqualTo(1);

        node.readers.close();

        assertFailed(read, "is stopping");
    }

    @Test
    void shouldLimitTheNumberOfWaitingReads() {
        node.receivesHeartbeat(2, LAST_EPOCH);
        for (int i = 0; i < MAX_READS; i++) {
            read();
        }
        assertThatThrownBy(this::read).isInstanceOf(TooManyReadersException.class);

        node.passes(2 * READ_TIMEOUT_MS);

        assertThat(read()).isNotDone();
    }

    @Test
    void shouldAnswerAsThePrimaryOnceAMajorityHasAcknowledged() {
        node.becomesPrimary();
        node.second.acknowledges(3);
        node.passes(0);
        CompletableFuture<Void> read = read();
        assertThat(read).isNotDone();

        node.second.acknowledges(3);
        node.passes(0);

        assertThat(read).isCompleted();
    }

    @Test
    void shouldFailAsThePrimaryIfNoSecondaryAnswersInTime() {
        node.becomesPrimary();
        node.second.acknowledges(3);
        node.passes(0);
        CompletableFuture<Void> read = read();

        node.passes(READ_TIMEOUT_MS);

        assertFailed(read, "from a majority");
    }

    @Test
    void shouldFailAsThePrimaryBeforeItsEpochIsEstablished() {
        node.winsElection();
        assertThat(node.role()).isEqualTo(Leadership.Role.PRIMARY);

        assertFailed(read(), "not the primary");
        assertThatThrownBy(node.reads::index).isInstanceOf(NotConfirmedException.class);
    }

    private CompletableFuture<Void> read() {
        CompletableFuture<Void> read = node.reads.await().toCompletableFuture();
        node.passes(0);
        return read;
    }

    private CompletableFuture<ReadIndex> request() {
        return node.second.indexes().get(node.second.indexes().size() - 1);
    }

    private void answer(UUID log, long committed) {
        request().complete(new ReadIndex(new Epoch(log, LAST_EPOCH), committed));
        node.passes(0);
    }

    private void commits(long end) {
        node.committed.raise(end);
        node.readers.moved();
        node.passes(0);
    }

    private static void assertFailed(CompletableFuture<Void> read, String why) {
        assertThat(read).isCompletedExceptionally();
        assertThatThrownBy(read::join)
                .hasCauseInstanceOf(NotConfirmedException.class)
                .hasMessageContaining(why);
    }
}
