package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.internal.threads.CallStage;
import io.replicatedlog.client.internal.threads.Callbacks;
import io.replicatedlog.client.internal.threads.ClientThreads;
import io.replicatedlog.client.internal.threads.Completions;
import io.replicatedlog.client.internal.threads.Stage;
import io.replicatedlog.client.internal.threads.SystemTime;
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
    private final SystemTime time = new SystemTime(own);
    private final Completions completions = new Completions(callbacks, own, time);

    @AfterEach
    void stop() {
        application.shutdownNow();
        time.close();
        own.close();
    }

    private List<CallStage<Integer>> stages(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new CallStage<Integer>(completions))
                .toList();
    }

    private <T> void answer(CallStage<T> stage, T value) {
        completions.decide(stage, value, null);
        completions.publish(() -> {});
    }

    @Test
    void shouldRunCallbacksInOrderOnTheGivenExecutor() {
        List<CallStage<Integer>> stages = stages(5_000);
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
        CallStage<Integer> first = new CallStage<>(completions);
        CallStage<Integer> next = new CallStage<>(completions);
        List<CompletableFuture<String>> threads = List.of(
                first.thenCompose(value -> next).thenApply(value -> name()),
                first.thenCombine(next, (one, two) -> name()),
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
        List<CallStage<Integer>> stages = stages(3);
        CompletableFuture<Integer> third = stages.get(2).thenApply(value -> value + 1);
        CompletableFuture<Integer> sum =
                stages.get(0).thenApply(first -> first + stages.get(1).join() + third.join());

        answer(stages.get(0), 1);
        answer(stages.get(1), 2);
        answer(stages.get(2), 3);

        assertThat(sum.join()).isEqualTo(7);
    }

    @Test
    void shouldCompleteTheStagesBehindAnActionThatWaitsForThem() {
        List<CallStage<Integer>> stages = stages(2);
        CompletableFuture<Integer> callback = stages.get(1).thenApply(value -> value + 1);
        CompletableFuture<Integer> action = CompletableFuture.allOf(stages.get(0))
                .thenApply(none -> CompletableFuture.allOf(stages.get(1)).join())
                .thenApply(none -> callback.join());

        completions.decide(stages.get(0), 1, null);
        answer(stages.get(1), 2);

        assertThat(action.join()).isEqualTo(3);
    }

    @Test
    void shouldShowACallbackItsStageAndAllEarlierOnesComplete() {
        List<CallStage<Integer>> stages = stages(2);
        CompletableFuture<Boolean> seen =
                stages.get(1).thenApply(value -> stages.stream().allMatch(Stage::isDone));
        stages.forEach(stage -> completions.decide(stage, 1, null));

        callbacks.start(); // as for an earlier answer

        assertThat(seen.join()).isTrue();
    }

    /** On newer JDKs {@code resultNow} reads the state of the future itself, as {@code toString} does. */
    @Test
    void shouldBeCompleteOnceJoinHasReturned() {
        Completions busy = new Completions(new Callbacks(task -> {}, own), own, time); // never runs a callback
        CallStage<Integer> stage = new CallStage<>(busy);
        stage.thenRun(() -> {});
        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(stage::join, application);

        busy.decide(stage, 2, null);
        busy.publish(() -> {});

        assertThat(waiting.join()).isEqualTo(2);
        assertThat(stage.toString()).contains("Completed normally");
    }

    @Test
    void shouldLetTheApplicationSetATimeoutForAStage() {
        CallStage<Integer> stage = new CallStage<>(completions);
        CompletableFuture<Throwable> callback = stage.handle((value, failure) -> failure);

        stage.orTimeout(10, TimeUnit.MILLISECONDS);

        assertThatThrownBy(stage::join).hasRootCauseInstanceOf(TimeoutException.class);
        assertThat(callback.join()).isInstanceOf(TimeoutException.class);
    }

    @Test
    void shouldKeepAnInterruptFromTheNextCallback() {
        List<CallStage<Integer>> stages = stages(2);
        CompletableFuture<Boolean> chained = stages.get(0)
                .thenRun(() -> Thread.currentThread().interrupt())
                .thenApply(none -> Thread.currentThread().isInterrupted());
        CompletableFuture<Boolean> next =
                stages.get(1).thenApply(value -> Thread.currentThread().isInterrupted());

        completions.decide(stages.get(0), 1, null);
        answer(stages.get(1), 2);

        assertThat(List.of(chained.join(), next.join())).containsOnly(false);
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

        try (LogLines log = new LogLines("io.replicatedlog.client.Callbacks")) {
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
