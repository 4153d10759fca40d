package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Requests;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.time.ManualTime;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldAppendsTest implements HeldAppends.Node {

    private static final String PLAIN = "{'message':'a'}";
    private static final String KEYED = "{'message':'a','key':'k'}";
    private static final AppendResult STORED =
            new AppendResult.Accepted(new AppendAnswer(7, 0, null, 2, 2, null), "log");
    private static final AppendResult IN_FAIL_OVER = new AppendResult.Failed(
            Problem.of(ProblemType.READ_ONLY, "").with(HeldAppends.CAUSE, HeldAppends.FAIL_OVER));

    private final ManualTime time = new ManualTime();
    private final Shutdown shutdown = new Shutdown();
    private final HeldAppends held = new HeldAppends(this, 3, new HeapBudget(100_000), time, time, shutdown);
    private final List<Submission> attempts = new ArrayList<>();

    private Function<Submission, AppendResult> primary = any -> failed(ProblemType.PRIMARY_UNKNOWN);
    private boolean knowsPrimary;
    private boolean expectsPrimary = true;

    @Test
    void shouldHoldAnAppendUntilThereIsAPrimary() {
        CompletableFuture<AppendResult> result = submit(PLAIN);
        time.advance(HeldAppends.PATIENCE_MS - 100);
        assertThat(attempts).hasSize(1);

        elect();

        assertThat(result).isCompletedWithValue(STORED);
        assertThat(time.scheduled()).isZero();
    }

    @Test
    void shouldStartItsPausesAnewWhenThePrimaryChanges() {
        knowsPrimary = true;
        CompletableFuture<AppendResult> result = submit(PLAIN);
        time.advance(1_000);
        int before = attempts.size();
        assertThat(before).as("the attempts of a second, with growing pauses").isLessThan(15);

        held.primaryChanged();
        time.advance(0);
        assertThat(attempts).as("an attempt at once").hasSize(before + 1);
        elect();

        assertThat(result).isCompletedWithValue(STORED);
    }

    @Test
    void shouldRefuseAtTheEndOfItsPatienceOrOfTheClientsTimeOut() {
        CompletableFuture<AppendResult> patient = submit(PLAIN);
        CompletableFuture<AppendResult> hurried = submit("{'message':'a','timeoutMs':300}");
        assertThat(submit("{'message':'a','timeoutMs':0}")).isCompleted();

        time.advance(300);
        assertThat(hurried).isCompletedWithValue(failed(ProblemType.PRIMARY_UNKNOWN));
        assertThat(patient).isNotDone();
        time.advance(HeldAppends.PATIENCE_MS);
        assertThat(patient).isCompletedWithValue(failed(ProblemType.PRIMARY_UNKNOWN));
    }

    @Test
    void shouldRefuseAtOnceWithoutAQuorum() {
        CompletableFuture<AppendResult> early = submit(PLAIN);
        expectsPrimary = false;
        assertThat(submit(PLAIN)).isCompleted();
        time.advance(10);
        assertThat(early).isCompleted();

        expectsPrimary = true;
        primary = any -> failed(ProblemType.READ_ONLY);
        assertThat(submit(KEYED)).isCompletedWithValue(failed(ProblemType.READ_ONLY));
    }

    @Test
    void shouldHoldNoMoreThanItsLimits() {
        String large = "{'message':'" + "x".repeat(30_000) + "'}";
        assertThat(submit(large)).isNotDone();
        assertThat(submit(large)).as("beyond the bytes").isCompleted();
        assertThat(List.of(submit(PLAIN), submit(PLAIN))).noneMatch(CompletableFuture::isDone);
        assertThat(submit(PLAIN)).as("beyond the number").isCompleted();

        elect();
        primary = any -> IN_FAIL_OVER;
        assertThat(submit(large)).as("once there is room again").isNotDone();
    }

    @Test
    void shouldAnswerWhenTheNodeStops() {
        CompletableFuture<AppendResult> result = submit(PLAIN);

        shutdown.refuseRequests();

        assertThat(result).isCompletedWithValue(AppendResult.failed(Shutdown.refusal()));
    }

    @Test
    void shouldRepeatAListOnlyIfEachLineHasAKey() {
        primary = any -> new AppendResult.Listed(List.of(STORED, failed(ProblemType.OUTCOME_UNKNOWN)), "log");
        assertThat(submit(PLAIN + "\n" + KEYED)).isCompleted();
        submit(KEYED + "\n{'message':'b','key':'l','since':1}");

        elect();

        assertThat(new String(attempts.get(2).forPrimary().get().body(), UTF_8))
                .isEqualTo(
                        "{\"message\":\"a\",\"key\":\"k\",\"since\":5}\n{\"message\":\"b\",\"key\":\"l\",\"since\":1}\n");
    }

    /** The successor checks the key before the condition, so its conflict proves that the first attempt is lost. */
    @Test
    void shouldPassOnTheConflictOfTheSuccessorAfterAnUnknownOutcome() {
        primary = any -> failed(ProblemType.OUTCOME_UNKNOWN);
        CompletableFuture<AppendResult> result = submit(KEYED);

        AppendResult conflict = failed(ProblemType.END_MOVED);
        primary = any -> conflict;
        knowsPrimary = true;
        time.advance(10);

        assertThat(attempts).hasSize(2);
        assertThat(result).isCompletedWithValue(conflict);
    }

    @Test
    void shouldDoubtEachLineThatIsRefusedAfterAnUnknownOutcome() {
        primary = any -> failed(ProblemType.OUTCOME_UNKNOWN);
        CompletableFuture<AppendResult> result = submit(KEYED + "\n" + KEYED);

        primary = any -> new AppendResult.Listed(List.of(STORED, failed(ProblemType.KEY_FORGOTTEN)), "log");
        knowsPrimary = true;
        time.advance(10);

        List<AppendResult> lines = ((AppendResult.Listed) result.getNow(null)).results();
        assertThat(lines.get(0)).isEqualTo(STORED);
        assertThat(((AppendResult.Failed) lines.get(1)).problem().type()).isEqualTo(ProblemType.OUTCOME_UNKNOWN);
    }

    /** Every combination of results for two lines, in an attempt whose successors store nothing. */
    @Test
    void shouldNeverDenyALineThatAnEarlierAttemptMayHaveStored() {
        AppendResult unknown = failed(ProblemType.OUTCOME_UNKNOWN);
        List<AppendResult> results = List.of(STORED, unknown, IN_FAIL_OVER, failed(ProblemType.STOPPING));
        List<AppendResult> rejections = List.of(
                failed(ProblemType.READ_ONLY),
                failed(ProblemType.PRIMARY_UNKNOWN),
                new AppendResult.Listed(List.of(IN_FAIL_OVER, IN_FAIL_OVER), "log"));
        knowsPrimary = true;
        for (AppendResult stored : List.of(STORED, unknown)) {
            for (AppendResult other : results) {
                for (AppendResult rejection : rejections) {
                    assertNotDenied(List.of(stored, other), 0, rejection);
                    assertNotDenied(List.of(other, stored), 1, rejection);
                }
            }
        }
    }

    private void assertNotDenied(List<AppendResult> first, int line, AppendResult last) {
        for (String lines : List.of(KEYED + "\n" + KEYED, KEYED + "\n" + PLAIN, PLAIN + "\n" + PLAIN)) {
            Iterator<AppendResult> earlier =
                    List.of(new AppendResult.Listed(first, "log"), IN_FAIL_OVER).iterator();
            primary = any -> earlier.hasNext() ? earlier.next() : last;

            CompletableFuture<AppendResult> result = submit(lines);
            time.advance(HeldAppends.PATIENCE_MS + 100);

            AppendResult answer = result.getNow(null) instanceof AppendResult.Listed list
                    ? list.results().get(line)
                    : result.getNow(null);
            assertThat(new String(answer.body(), UTF_8))
                    .as("%s, then %s", first, last)
                    .containsAnyOf("\"acks\"", "\"appended\":\"unknown\"");
        }
    }

    @Test
    void shouldHoldAPatientAppendBeyondTheLimitWithoutAQuorumAndWhileTheLogIsReadOnly() {
        assertThat(List.of(submit(PLAIN), submit(PLAIN), submit(PLAIN))).noneMatch(CompletableFuture::isDone);
        expectsPrimary = false;
        primary = any -> failed(ProblemType.READ_ONLY);

        CompletableFuture<AppendResult> result = submit(PLAIN, true);
        time.advance(1_000);
        elect();

        assertThat(result).isCompletedWithValue(STORED);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false, false",
        "false, false, false, true",
        "true, true, false, true",
        "true, false, true, true"
    })
    void shouldKeepAllButWhatThePrimaryIsStoringWithoutAKey(
            boolean isPrimary, boolean isRefusedAtOnce, boolean hasKey, boolean isRepeated) {
        CompletableFuture<AppendResult> first =
                isRefusedAtOnce ? CompletableFuture.completedFuture(IN_FAIL_OVER) : new CompletableFuture<>();
        CompletionStage<AppendResult> result =
                held.repeatAfterFailOver(first, submission(hasKey ? KEYED : PLAIN, false), 5, isPrimary);

        first.complete(IN_FAIL_OVER);
        elect();

        assertThat(result).isCompletedWithValue(isRepeated ? STORED : IN_FAIL_OVER);
    }

    /** The primaries store, refuse, lose answers and forget keys at random. */
    @Test
    void shouldStoreNothingTwiceAndTellTheTruthThroughRandomFailOvers() {
        Random random = new Random(1);
        for (int append = 0; append < 2_000; append++) {
            int[] copies = {0};
            expectsPrimary = true;
            primary = submission -> {
                AppendCondition condition = submission.items().get(0).request().condition();
                int fate = random.nextInt(8);
                if (fate < 4) {
                    return List.of(
                                    IN_FAIL_OVER,
                                    failed(ProblemType.PRIMARY_UNKNOWN),
                                    failed(ProblemType.STOPPING),
                                    failed(ProblemType.READ_ONLY))
                            .get(fate);
                }
                boolean isForgotten = random.nextInt(4) == 0;
                if (isForgotten && condition.since().isPresent()) {
                    return failed(ProblemType.KEY_FORGOTTEN);
                }
                copies[0] += copies[0] == 0 || condition.key().isEmpty() || isForgotten ? 1 : 0;
                return fate < 7 ? failed(ProblemType.OUTCOME_UNKNOWN) : STORED;
            };
            CompletableFuture<AppendResult> result = submit(random.nextBoolean() ? KEYED : PLAIN);
            while (!result.isDone()) {
                knowsPrimary = random.nextBoolean();
                expectsPrimary = knowsPrimary || random.nextInt(20) > 0;
                if (random.nextInt(4) == 0) {
                    held.primaryChanged();
                }
                time.advance(random.nextInt(200));
            }

            assertThat(copies[0]).as("the copies in the log").isLessThanOrEqualTo(1);
            if (result.join() instanceof AppendResult.Failed failed && copies[0] > 0) {
                assertThat(failed.problem().appended()).isEqualTo(Problem.Appended.UNKNOWN);
            }
        }
    }

    private void elect() {
        primary = any -> STORED;
        knowsPrimary = true;
        time.advance(10);
    }

    private CompletableFuture<AppendResult> submit(String lines) {
        return submit(lines, false);
    }

    private CompletableFuture<AppendResult> submit(String lines, boolean isPatient) {
        Submission submission = submission(lines, isPatient);
        return held.repeatAfterFailOver(attempt(submission), submission, 5, false)
                .toCompletableFuture();
    }

    private static Submission submission(String lines, boolean isPatient) {
        byte[] body = utf8(lines.replace('\'', '"'));
        List<Submission.Item> items = AppendLine.readAll(body, Requests.config());
        return new Submission(
                null, items, items.size() > 1, isPatient, () -> new ForwardedRequest("/", Map.of(), body));
    }

    private static AppendResult failed(ProblemType type) {
        return new AppendResult.Failed(Problem.of(type, ""));
    }

    @Override
    public CompletionStage<AppendResult> attempt(Submission submission) {
        attempts.add(submission);
        return CompletableFuture.completedFuture(primary.apply(submission));
    }

    @Override
    public boolean knowsPrimary() {
        return knowsPrimary;
    }

    @Override
    public boolean expectsPrimary() {
        return expectsPrimary;
    }
}
