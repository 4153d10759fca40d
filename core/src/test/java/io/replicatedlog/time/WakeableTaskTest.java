package io.replicatedlog.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WakeableTaskTest {

    private final RefusingExecutor executor = new RefusingExecutor();
    private int runs;
    private Runnable during = () -> {};
    private final WakeableTask task = new WakeableTask(executor, () -> {
        runs++;
        during.run();
    });

    @Test
    void shouldRunOnceForSeveralWakeUps() {
        task.wake();
        task.wake();
        executor.run();
        assertThat(runs).isEqualTo(1);

        task.wake();
        executor.run();
        assertThat(runs).isEqualTo(2);
    }

    @Test
    void shouldRunOnceMoreIfWokenDuringARun() {
        during = () -> {
            if (runs == 1) {
                task.wake();
                task.wake();
                assertThat(executor.size()).as("no second run beside the first").isZero();
            }
        };
        task.wake();
        executor.run();

        assertThat(runs).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void shouldStartWithTheNextWakeUpAfterARefusal(RefusingExecutor.Refusal refusal) {
        executor.refuseNext(refusal);
        task.wake();
        assertThat(executor.size()).isZero();

        task.wake();
        executor.run();

        assertThat(runs).isEqualTo(1);
    }

    @Test
    void shouldRunAgainAfterAFailure() {
        during = () -> {
            throw new IllegalStateException("fails");
        };
        task.wake();
        assertThatThrownBy(executor::run).hasMessage("fails");

        during = () -> {};
        task.wake();
        executor.run();

        assertThat(runs).isEqualTo(2);
    }

    /** Some executors queue a task and then throw, because they find no thread for it. */
    @Test
    void shouldRunOnceIfARefusedTaskWasQueued() {
        Queue<Runnable> queued = new ArrayDeque<>();
        WakeableTask odd = new WakeableTask(
                run -> {
                    queued.add(run);
                    if (queued.size() == 1) {
                        throw new RejectedExecutionException("queued");
                    }
                },
                () -> runs++);
        odd.wake();
        odd.wake();

        queued.forEach(Runnable::run);

        assertThat(runs).isEqualTo(1);
    }
}
