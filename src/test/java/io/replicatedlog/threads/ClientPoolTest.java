package io.replicatedlog.threads;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientPoolTest {

    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final List<Thread> blocked = new CopyOnWriteArrayList<>();

    private final ThreadPoolExecutor platform = new ThreadPoolExecutor(2, 2, 0, SECONDS, new LinkedBlockingQueue<>());
    private final ClientPool pool =
            new ClientPool("tests", platform, Thread.ofVirtual().factory(), 2_000);

    @AfterEach
    void stop() {
        unblocked.complete(null);
        pool.stopNow();
    }

    @Test
    void shouldAddOnlyVirtualThreadsAndEndThemAfterwards() {
        block(500, unblocked::join);

        List<Thread> virtual = blocked.stream().filter(Thread::isVirtual).toList();
        assertThat(virtual).hasSize(498);

        unblocked.complete(null);
        lookUntil(() -> virtual.stream().noneMatch(Thread::isAlive));

        assertThat(CompletableFuture.supplyAsync(Thread::currentThread, platform))
                .succeedsWithin(Duration.ofSeconds(10))
                .returns(false, Thread::isVirtual);
    }

    /** A thread that never parks keeps its carrier, as does one that reads from a hung disk. */
    @Test
    void shouldRunATaskWhileMoreCarriersThanProcessorsAreOccupied() {
        Carriers.allowMany();
        block(2, unblocked::join);
        block(Runtime.getRuntime().availableProcessors() + 1, () -> {
            while (!unblocked.isDone()) {
                Thread.onSpinWait();
            }
        });

        CompletableFuture<Thread> served = CompletableFuture.supplyAsync(Thread::currentThread, platform);
        lookUntil(served::isDone);

        assertThat(served.join().isVirtual()).isTrue();
    }

    private void block(int tasks, Runnable wait) {
        int expected = blocked.size() + tasks;
        for (int i = 0; i < tasks; i++) {
            platform.execute(() -> {
                blocked.add(Thread.currentThread());
                wait.run();
            });
        }
        lookUntil(() -> blocked.size() == expected);
    }

    private void lookUntil(BooleanSupplier condition) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (int i = 0; i < 10; i++) {
                        pool.look();
                    }
                    return condition.getAsBoolean();
                });
    }
}
