package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaitingReadersTest {

    private long local = 3;
    private long committed = 2;
    private final Deque<Runnable> checks = new ArrayDeque<>();
    private final WaitingReaders readers =
            new WaitingReaders(3, level -> level == ReadLevel.LOCAL ? local : committed, checks::add);

    @Test
    void shouldCompleteAReaderWithAReadableEntryAtOnce() {
        assertThat(readers.await(ReadLevel.LOCAL, 2)).isCompleted();
        assertThat(readers.await(ReadLevel.COMMITTED, 2)).isNotCompleted();
        assertThat(readers.size()).isEqualTo(1);
    }

    @Test
    void shouldWakeReadersWithAReadableEntry() {
        CompletableFuture<Void> next = readers.await(ReadLevel.LOCAL, 3);
        CompletableFuture<Void> later = readers.await(ReadLevel.LOCAL, 4);
        CompletableFuture<Void> held = readers.await(ReadLevel.COMMITTED, 3);

        local = 4;
        move();
        assertThat(next).isCompleted();
        assertThat(later).isNotCompleted();
        assertThat(held).isNotCompleted();

        committed = 4;
        move();
        assertThat(held).isCompleted();
        assertThat(readers.size()).isEqualTo(1);
    }

    @Test
    void shouldCheckOnceForSeveralMoves() {
        readers.moved();
        assertThat(checks).as("no reader waits").isEmpty();

        readers.await(ReadLevel.LOCAL, 3);
        readers.moved();
        readers.moved();
        assertThat(checks).hasSize(1);
        checks.remove().run();
        readers.moved();
        assertThat(checks).hasSize(1);
    }

    @Test
    void shouldRunOnlyTheChecksOfReadersThatWait() {
        AtomicInteger runs = new AtomicInteger();
        Runnable check = runs::incrementAndGet;
        readers.await("a", 0, check);
        readers.await("b", 0, check);
        readers.moved();
        readers.reached("a", 1);
        readers.moved();
        readers.reached("b", 1);
        readers.moved();

        assertThat(runs).hasValue(2);
        assertThat(checks).as("checks of the levels").isEmpty();
    }

    @Test
    void shouldReleaseThePlaceOfAReaderThatHasGone() {
        readers.await(ReadLevel.LOCAL, 3);
        readers.await(ReadLevel.LOCAL, 3);
        CompletableFuture<Void> gone = readers.await(ReadLevel.LOCAL, 3);
        assertThatThrownBy(() -> readers.await(ReadLevel.LOCAL, 3))
                .isInstanceOf(TooManyReadersException.class)
                .hasMessageContaining("3 readers");

        gone.complete(null);

        assertThat(readers.await(ReadLevel.LOCAL, 3)).isNotCompleted();
    }

    private void move() {
        readers.moved();
        checks.remove().run();
    }
}
