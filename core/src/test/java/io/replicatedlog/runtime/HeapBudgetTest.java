package io.replicatedlog.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.runtime.HeapBudget.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HeapBudgetTest {

    private final HeapBudget budget = new HeapBudget(1_000);

    @Test
    void shouldLeaveRoomForOthersHoweverManyLeasesAnOwnerTakes() {
        assertThat(fill("greedy")).isEqualTo(750);
        assertThat(fill("second")).isEqualTo(180);
        assertThat(budget.lease("third").resize(70)).isTrue();
    }

    @Test
    void shouldLetTheLargestRequestRunAlone() {
        Lease large = budget.lease("a");

        assertThat(large.resize(5_000)).isTrue();
        assertThat(budget.lease("b").resize(1)).isFalse();
    }

    @Test
    void shouldGiveNothingToALeaseWhoseRequestHasEnded() {
        Lease lease = budget.lease("a");
        lease.resize(500);
        lease.close();

        lease.resize(600);

        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldGrantAWaitAsSoonAsThereIsRoom() throws Exception {
        Lease first = budget.lease("a");
        first.resize(1_000);
        FutureTask<Boolean> second = new FutureTask<>(() -> budget.lease("b").resize(400, 600_000));
        Thread waiter = new Thread(second);
        waiter.start();
        await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

        first.resize(600);

        assertThat(second.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(budget.held()).isEqualTo(1_000);
    }

    @Test
    void shouldForgetAWaitThatHasEnded() {
        Lease first = budget.lease("a");
        first.resize(1_000);

        assertThat(budget.lease("b").resize(400, 1)).isFalse();
        first.close();

        assertThat(budget.held()).isZero();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldBlockOnlySoManyThreads() {
        try (Lease all = budget.lease("a")) {
            all.resize(1_000);
            List<Thread> waiters = Stream.generate(
                            () -> new Thread(() -> budget.lease("b").resize(1, 600_000)))
                    .limit(HeapBudget.MAX_WAITS)
                    .toList();
            waiters.forEach(Thread::start);
            await().until(() -> waiters.stream().allMatch(waiter -> waiter.getState() == Thread.State.TIMED_WAITING));

            assertThat(budget.lease("b").resize(1, 600_000)).isFalse();
        }
    }

    @Test
    void shouldNeverHoldMoreThanItHas() {
        Random random = new Random(1);
        List<Lease> leases = new ArrayList<>();
        for (int step = 0; step < 10_000; step++) {
            if (leases.size() < 20) {
                leases.add(budget.lease("owner " + random.nextInt(3)));
            }
            Lease lease = leases.get(random.nextInt(leases.size()));
            if (random.nextInt(4) == 0) {
                lease.close();
                leases.remove(lease);
            } else {
                lease.resize(random.nextInt(300));
            }

            assertThat(budget.held())
                    .isEqualTo(leases.stream().mapToLong(Lease::bytes).sum())
                    .isBetween(0L, 1_000L);
        }
    }

    private long fill(String owner) {
        long bytes = 0;
        while (budget.lease(owner).resize(10)) {
            bytes += 10;
        }
        return bytes;
    }

    @Test
    void shouldCountTheLeasesThatFindNoRoom() {
        budget.lease("a").resize(900);
        assertThat(budget.shortages()).isZero();

        budget.lease("b").resize(200);
        assertThat(budget.shortages()).isOne();
    }
}
