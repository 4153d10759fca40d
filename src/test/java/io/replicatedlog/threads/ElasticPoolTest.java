package io.replicatedlog.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.runtime.LogLines;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ElasticPoolTest {

    private static final int MOST = 16;

    private final CountDownLatch unblocked = new CountDownLatch(1);
    private final Semaphore started = new Semaphore(0);

    private volatile boolean isExhausted;

    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(2, 2, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                if (isExhausted) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                return new Thread(task);
            });

    private final ElasticPool pool = new ElasticPool("tests", () -> threads, 2, MOST);

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void shouldKeepFewThreadsWhileWaitingTasksStart() throws InterruptedException {
        Semaphore ends = new Semaphore(0);
        for (int i = 0; i < 50; i++) {
            threads.execute(() -> {
                started.release();
                ends.acquireUninterruptibly();
            });
        }
        awaitStarted(2);

        for (int i = 2; i < 50; i++) {
            ends.release();
            awaitStarted(1);
            pool.look();
        }

        assertThat(threads.getLargestPoolSize()).isEqualTo(2);
        ends.release(2);
    }

    @Test
    void shouldDoubleWhileAllThreadsAreBlocked() throws InterruptedException {
        block(7);
        awaitStarted(2);
        pool.look();
        assertThat(threads.getPoolSize()).isEqualTo(2);

        pool.look();
        awaitStarted(2);
        look(2);
        awaitStarted(3);
    }

    @Test
    void shouldLookRarelyUntilATaskWaits() throws InterruptedException {
        block(2);
        awaitStarted(2);
        assertThat(pool.look()).isEqualTo(ElasticPool.IDLE_LOOK_MS);

        block(1);

        assertThat(pool.look()).isEqualTo(ElasticPool.LOOK_MS);
    }

    @Test
    void shouldAddThreadsOnceTheSystemHasThem() throws InterruptedException {
        block(4);
        awaitStarted(2);
        isExhausted = true;
        look(5);
        assertThat(started.availablePermits()).isZero();

        isExhausted = false;
        pool.look();

        awaitStarted(2);
    }

    @Test
    void shouldStopAtItsLimitWithOneWarningAndShrinkAfterwards() throws InterruptedException {
        try (LogLines lines = new LogLines(ElasticPool.class)) {
            block(2 * MOST);
            awaitStarted(2);
            for (int size = 2; size < MOST; size *= 2) {
                look(2);
                awaitStarted(size);
            }
            look(2 * ElasticPool.CALM_LOOKS);

            assertThat(threads.getLargestPoolSize()).isEqualTo(MOST);
            assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("All 16 threads for tests");
        }
        unblocked.countDown();
        await().atMost(Duration.ofSeconds(10)).until(() -> threads.getCompletedTaskCount() == 2 * MOST);

        look(ElasticPool.CALM_LOOKS);

        await().atMost(Duration.ofSeconds(10)).until(() -> threads.getPoolSize() == 2);
    }

    @Test
    void shouldShrinkUnderLoadAtTheFirstLookWithIdleThreads() throws InterruptedException {
        block(7);
        awaitStarted(2);
        look(2);
        awaitStarted(2);
        look(2);
        awaitStarted(3);
        look(2 * ElasticPool.CALM_LOOKS);
        assertThat(threads.getCorePoolSize()).as("while most threads are busy").isEqualTo(8);

        unblocked.countDown();
        await().atMost(Duration.ofSeconds(10)).until(() -> threads.getActiveCount() == 0);
        pool.look();

        assertThat(threads.getCorePoolSize()).isEqualTo(2);
    }

    private void look(int times) {
        for (int i = 0; i < times; i++) {
            pool.look();
        }
    }

    private void block(int tasks) {
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                started.release();
                try {
                    unblocked.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private void awaitStarted(int tasks) throws InterruptedException {
        assertThat(started.tryAcquire(tasks, 10, TimeUnit.SECONDS)).isTrue();
    }
}
