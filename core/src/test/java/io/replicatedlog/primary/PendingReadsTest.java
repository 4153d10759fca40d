package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.nodeId;
import static io.replicatedlog.primary.SampleNodes.secondaries;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.reading.TooManyReadersException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Linearizable reads on the primary of five nodes: the primary and two secondaries are a majority. */
class PendingReadsTest {

    private static final int MAX_READS = 4;
    private static final Epoch EPOCH = new Epoch(new UUID(1, 1), 1);

    private final AckRounds rounds = new AckRounds();
    private final ManualExecutor completions = new ManualExecutor();
    private final PendingReads reads = new PendingReads(MAX_READS, completions);

    @BeforeEach
    void start() {
        rounds.start(secondaries(4), false);
    }

    @Test
    void shouldAnswerOnceAMajorityHasAnsweredCallsSentAfterTheRead() {
        CompletableFuture<ReadIndex> read = read(7);
        long round = rounds.current();

        answer(1, round);
        assertThat(read).as("two of five").isNotDone();
        answer(2, round);

        assertThat(read).isCompletedWithValue(new ReadIndex(EPOCH, 7));
        assertThat(reads.isEmpty()).isTrue();
    }

    /** Another primary may have committed an entry between those calls and the read. */
    @Test
    void shouldNotCountAnswersToCallsSentBeforeTheRead() {
        long before = rounds.current();
        answer(1, before);
        CompletableFuture<ReadIndex> read = read(7);

        answer(2, before);
        answer(3, before);
        answer(4, before);
        assertThat(read).isNotDone();

        answer(3, rounds.current());
        answer(4, rounds.current());
        assertThat(read).isCompleted();
    }

    @Test
    void shouldCollectReadsDuringARoundForTheNextRound() {
        CompletableFuture<ReadIndex> first = read(1);
        long round = rounds.current();
        CompletableFuture<ReadIndex> second = read(2);
        answer(1, round);
        CompletableFuture<ReadIndex> third = read(3);
        assertThat(rounds.current()).as("one round at a time").isEqualTo(round);

        answer(2, round);
        assertThat(first).isCompletedWithValue(new ReadIndex(EPOCH, 1));
        assertThat(second).isNotDone();
        assertThat(rounds.current()).isEqualTo(round + 1);

        answer(1, round + 1);
        answer(2, round + 1);
        assertThat(second).isCompletedWithValue(new ReadIndex(EPOCH, 2));
        assertThat(third).isCompletedWithValue(new ReadIndex(EPOCH, 3));
        assertThat(rounds.current()).as("no read waits").isEqualTo(round + 1);
    }

    @Test
    void shouldUseARoundThatARefillHasStarted() {
        CompletableFuture<ReadIndex> first = read(1);
        CompletableFuture<ReadIndex> second = read(2);

        long other = rounds.next();
        answer(1, other);
        answer(2, other);

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void shouldAnswerReadsOfASinglePrimaryAtOnce() {
        rounds.start(secondaries(0), false);

        assertThat(read(7)).isCompletedWithValue(new ReadIndex(EPOCH, 7));
    }

    @Test
    void shouldCompleteReadsOnlyOnTheExecutor() {
        CompletableFuture<ReadIndex> read = await(7, Long.MAX_VALUE);
        reads.advance(rounds);
        rounds.answered(secondary(1), rounds.current(), new Acknowledgement(nodeId(1), 0, 0));
        rounds.answered(secondary(2), rounds.current(), new Acknowledgement(nodeId(2), 0, 0));

        reads.advance(rounds);
        assertThat(read).isNotDone();
        assertThat(completions.size()).isEqualTo(1);

        completions.run();
        assertThat(read).isCompleted();
    }

    @Test
    void shouldRefuseMoreReadsThanMayWait() {
        for (int i = 0; i < MAX_READS; i++) {
            read(i);
        }

        assertThatThrownBy(() -> read(9))
                .isInstanceOf(TooManyReadersException.class)
                .hasMessageContaining("replicatedlog.max-readers");
    }

    @Test
    void shouldFailAReadAtItsDeadlineAndStartTheNextRound() {
        CompletableFuture<ReadIndex> first = await(1, 100);
        advance();
        long round = rounds.current();
        CompletableFuture<ReadIndex> second = await(2, 200);
        advance();

        reads.expire(99);
        advance();
        assertThat(first).isNotDone();
        reads.expire(100);
        advance();

        assertThatThrownBy(first::join).hasCauseInstanceOf(NotConfirmedException.class);
        assertThat(second).isNotDone();
        answer(1, round);
        answer(2, round);
        assertThat(second).as("the read arrived during that round").isNotDone();
        assertThat(rounds.current()).isEqualTo(round + 1);
        answer(1, round + 1);
        answer(2, round + 1);
        assertThat(second).isCompleted();
    }

    @Test
    void shouldFailEveryReadOnce() {
        CompletableFuture<ReadIndex> first = read(1);
        CompletableFuture<ReadIndex> second = read(2);

        Runnable failed = reads.fail(new NotConfirmedException("over"));
        assertThat(first).as("the caller holds the lock").isNotDone();
        assertThat(reads.isEmpty()).isTrue();
        answer(1, rounds.current());
        answer(2, rounds.current());
        failed.run();

        assertThatThrownBy(first::join).hasMessageContaining("over");
        assertThatThrownBy(second::join).hasMessageContaining("over");
    }

    private CompletableFuture<ReadIndex> read(long committed) {
        CompletableFuture<ReadIndex> read = await(committed, Long.MAX_VALUE);
        advance();
        return read;
    }

    private CompletableFuture<ReadIndex> await(long committed, long deadlineMs) {
        return reads.await(new ReadIndex(EPOCH, committed), rounds, deadlineMs).toCompletableFuture();
    }

    private void answer(int number, long round) {
        rounds.answered(secondary(number), round, new Acknowledgement(nodeId(number), 0, 0));
        advance();
    }

    private void advance() {
        reads.advance(rounds);
        completions.run();
    }
}
