package io.replicatedlog.primary;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchDelayTest {

    private final BatchDelay delay = new BatchDelay(MINUTES.toNanos(1));

    /** @param before the numbers of requests in the steps before, each with many entries */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the first step, 0, 1, 1",
        "one client whose requests get smaller, 1, 1, 2",
        "as many requests as in the last step, 50, 50, 50",
        "thousands of entries, 50, 1, 2000",
        "only the last step counts, 50 1, 1, 1"
    })
    void shouldNotWait(String what, String before, int requests, int entries) {
        Stream.of(before.split(" ")).forEach(count -> step(delay, Integer.parseInt(count), 1_000));

        assertThat(CompletableFuture.runAsync(() -> step(delay, requests, entries), Thread.ofPlatform()::start))
                .succeedsWithin(10, SECONDS);
    }

    @Test
    void shouldWaitNoLongerThanItsMaximum() {
        BatchDelay brief = new BatchDelay(MILLISECONDS.toNanos(200));
        step(brief, 50, 50);
        long start = System.nanoTime();

        step(brief, 1, 1);

        assertThat(System.nanoTime() - start).isBetween(MILLISECONDS.toNanos(200), SECONDS.toNanos(10));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"no backlog, 0, 1, 1", "a backlog that ends, 2, 3, 3", "a lasting backlog, 1000, 5, 4"})
    void shouldWaitLongerOnlyWhileRequestsQueue(String what, int busyLooks, int waits, int expectedLooks) {
        AtomicInteger looks = new AtomicInteger();
        BatchDelay brief = new BatchDelay(MILLISECONDS.toNanos(100), () -> looks.incrementAndGet() <= busyLooks);
        step(brief, 50, 50);
        long start = System.nanoTime();

        step(brief, 1, 1);

        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(MILLISECONDS.toNanos(100L * waits));
        assertThat(looks).hasValue(expectedLooks);
    }

    @Test
    void shouldNotDelayASingleClientForABacklog() {
        BatchDelay busy = new BatchDelay(MINUTES.toNanos(1), () -> true);
        step(busy, 1, 1);

        assertThat(CompletableFuture.runAsync(() -> step(busy, 1, 1), Thread.ofPlatform()::start))
                .succeedsWithin(10, SECONDS);
    }

    @Test
    void shouldEndItsWaitWithTheLastExpectedRequest() {
        step(delay, 50, 50);
        CompletableFuture<Void> waited =
                CompletableFuture.runAsync(() -> step(delay, 49, 49), Thread.ofPlatform()::start);
        await().during(Duration.ofMillis(100)).until(() -> !waited.isDone());

        delay.appended();

        assertThat(waited).succeedsWithin(10, SECONDS);
    }

    private static void step(BatchDelay delay, int requests, int entries) {
        for (int i = 0; i < requests; i++) {
            delay.appended();
        }
        delay.await(entries);
    }
}
