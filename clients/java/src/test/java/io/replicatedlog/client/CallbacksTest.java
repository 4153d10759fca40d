package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.runtime.LogLines;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Callbacks of an application, on its own executor. */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class CallbacksTest {

    private final ExecutorService application =
            Executors.newFixedThreadPool(4, task -> new Thread(task, "application"));
    private final ClientThreads own = new ClientThreads();
    private final Callbacks callbacks = new Callbacks(application, own);

    @AfterEach
    void stop() {
        application.shutdownNow();
    }

    private List<Stage<Integer>> stages(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Stage<Integer>(callbacks))
                .toList();
    }

    /** Completes a stage in two steps, like the client. */
    private <T> void answer(Stage<T> stage, T value) {
        stage.setResult(value, null);
        callbacks.enqueue(stage::publish);
    }

    @Test
    void shouldRunCallbacksInOrderOnTheGivenExecutor() {
        List<Stage<Integer>> stages = stages(5_000);
        List<String> ran = new ArrayList<>(); // not thread-safe: the test fails if callbacks run at the same time
        Function<Stage<Integer>, CompletableFuture<Void>> count = stage ->
                stage.thenAccept(value -> ran.add(Thread.currentThread().getName() + value));
        List<CompletableFuture<Void>> dependents =
                new ArrayList<>(stages.subList(0, 2_500).stream().map(count).toList());

        IntStream.range(0, stages.size()).forEach(i -> answer(stages.get(i), i));
        dependents.addAll(
                stages.subList(2_500, 5_000).stream().map(count).toList()); // some stages are already complete
        dependents.forEach(CompletableFuture::join);

        assertThat(ran)
                .isEqualTo(IntStream.range(0, stages.size())
                        .mapToObj(i -> "application" + i)
                        .toList());
    }

    /** On the client's threads a dependent action could block the client. */
    @Test
    void shouldRunAllDependentActionsOnTheGivenExecutor() {
        Stage<Integer> first = new Stage<>(callbacks);
        Stage<Integer> next = new Stage<>(callbacks);
        List<CompletableFuture<String>> threads = List.of(
                first.thenCompose(value -> next).thenApply(value -> name()),
                CompletableFuture.allOf(first, next).thenApply(value -> name()),
                CompletableFuture.completedFuture(1).thenCombine(next, (one, two) -> name()),
                next.copy().thenApply(value -> name()));

        answer(first, 1);
        answer(next, 2);

        assertThat(threads).allSatisfy(thread -> assertThat(thread.join()).isEqualTo("application"));
    }

    private static String name() {
        return Thread.currentThread().getName();
    }

    @Test
    void shouldLetACallbackWaitForLaterAnswersAndTheirCallbacks() {
        List<Stage<Integer>> stages = stages(3);
        CompletableFuture<Integer> third = stages.get(2).thenApply(value -> value + 1);
        CompletableFuture<Integer> sum =
                stages.get(0).thenApply(first -> first + stages.get(1).join() + third.join());

        answer(stages.get(0), 1);
        answer(stages.get(1), 2);
        answer(stages.get(2), 3);

        assertThat(sum.join()).isEqualTo(7);
    }

    @Test
    void shouldReturnResultsWhileTheExecutorIsBusy() throws Exception {
        Callbacks busy = new Callbacks(task -> {}, own); // never runs a task
        Stage<Integer> answered = new Stage<>(busy);
        Stage<Integer> late = new Stage<>(busy);
        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(late::join, application);

        answered.setResult(1, null);
        late.setResult(2, null);

        assertThat(answered.isDone()).isTrue();
        assertThat(answered.get(1, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(waiting.join()).isEqualTo(2);
    }

    @Test
    void shouldLetTheApplicationSetATimeoutForAStage() {
        Stage<Integer> stage = new Stage<>(callbacks);
        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(stage::join, application);

        stage.orTimeout(10, TimeUnit.MILLISECONDS);

        assertThatThrownBy(waiting::join).hasRootCauseInstanceOf(TimeoutException.class);
    }

    @ParameterizedTest
    @MethodSource(Thrown.KINDS)
    void shouldContinueAfterACallbackThatThrows(Throwable thrown) throws Exception {
        callbacks.execute(() -> Thrown.raise(thrown));
        CompletableFuture<String> next = new CompletableFuture<>();

        callbacks.execute(() -> next.complete(Thread.currentThread().getName()));

        assertThat(next.get()).isEqualTo("application");
    }

    @ParameterizedTest
    @MethodSource(Thrown.KINDS)
    void shouldWarnAndUseClientThreadsIfTheExecutorThrows(Throwable thrown) throws InterruptedException {
        Callbacks refused = new Callbacks(task -> Thrown.raise(thrown), own);
        CountDownLatch ran = new CountDownLatch(2);

        try (LogLines log = new LogLines(Callbacks.class)) {
            refused.execute(ran::countDown);
            refused.execute(ran::countDown);

            assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(log.all()).singleElement().asString().contains("executor rejects");
        }
    }

    @Test
    void shouldKeepTheOrderIfTheExecutorAcceptsATaskAndThrows() {
        List<Runnable> runners = new ArrayList<>();
        Callbacks twice = new Callbacks(
                task -> {
                    runners.add(task);
                    throw new RejectedExecutionException("after the task was queued");
                },
                runners::add);
        List<String> ran = new ArrayList<>();
        twice.enqueue(() -> {
            runners.get(1).run();
            ran.add("first");
        });
        twice.enqueue(() -> ran.add("second"));

        runners.get(0).run();

        assertThat(ran).containsExactly("first", "second");
    }
}
