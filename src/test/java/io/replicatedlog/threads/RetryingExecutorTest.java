package io.replicatedlog.threads;

import static java.util.logging.Level.INFO;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.time.RefusingExecutor;
import io.replicatedlog.time.RefusingExecutor.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetryingExecutorTest {

    private final ManualTime time = new ManualTime();
    private final RefusingExecutor threads = new RefusingExecutor();
    private final RetryingExecutor executor = new RetryingExecutor(threads, time);
    private final List<String> ran = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void shouldRetryATaskThatFoundNoThread(Refusal refusal) {
        threads.refuseNext(refusal);
        threads.refuseNext(refusal);
        try (LogLines lines = new LogLines(RetryingExecutor.class)) {
            executor.execute(() -> ran.add("task"));
            time.advance(RetryingExecutor.RETRY_MS);
            threads.run();
            assertThat(ran).isEmpty();

            time.advance(RetryingExecutor.RETRY_MS);
            threads.run();

            assertThat(ran).containsExactly("task");
            int expected = refusal == Refusal.NO_THREAD ? 1 : 0; // a stopping node refuses, too
            assertThat(lines.at(WARNING)).as("one line, not one for each try").hasSize(expected);
            assertThat(lines.at(INFO)).hasSize(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepRepeatingATaskThatFoundNoThreadOnce(Refusal refusal) {
        executor.every(1_000, () -> ran.add("at " + time.nowMs() % 1_000_000));
        time.advance(1_000);
        threads.run();
        threads.refuseNext(refusal);

        time.advance(1_000);
        threads.run();
        time.advance(RetryingExecutor.RETRY_MS);
        threads.run();
        time.advance(1_000);
        threads.run();

        assertThat(ran).containsExactly("at 1000", "at 2100", "at 3100");
    }

    @Test
    void shouldNotStartACancelledTask() {
        threads.refuseNext(Refusal.NO_THREAD);
        Runnable cancel = executor.after(10, () -> ran.add("task"));
        time.advance(10);

        cancel.run();
        time.advance(RetryingExecutor.RETRY_MS);
        threads.run();

        assertThat(ran).isEmpty();
    }
}
