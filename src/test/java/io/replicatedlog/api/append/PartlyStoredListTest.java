package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A primary stores the first of two lines, and rejects the second one because it steps down. Its successor is full. */
class PartlyStoredListTest implements HeldAppends.Node {

    private static final AppendResult PARTLY_STORED = new AppendResult.Listed(
            List.of(
                    new AppendResult.Accepted(new AppendAnswer(7, 0, null, 2, 2, null), "log"),
                    new AppendResult.Failed(
                            Problem.of(ProblemType.READ_ONLY, "").with(HeldAppends.CAUSE, HeldAppends.FAIL_OVER))),
            "log");

    private final ManualTime time = new ManualTime();
    private final HeldAppends held = new HeldAppends(this, 3, new HeapBudget(100_000), time, time, new Shutdown());
    private final List<Submission> retries = new ArrayList<>();

    @Test
    void shouldRetryLinesWithKeysAsDuplicatesAndNotDenyTheStoredOne() {
        AppendResult result = submit("{'message':'a','key':'k'}\n{'message':'b','key':'l'}");

        assertThat(retries).hasSize(1);
        assertThat(retries.get(0).items())
                .allMatch(item -> item.request().condition().since().isPresent());
        assertThat(result)
                .isInstanceOfSatisfying(
                        AppendResult.Failed.class,
                        failed -> assertThat(failed.problem().appended()).isEqualTo(Problem.Appended.UNKNOWN));
    }

    @Test
    void shouldNotRetryIfTheStoredLineHasNoKey() {
        assertThat(submit("{'message':'a'}\n{'message':'b','key':'l'}")).isEqualTo(PARTLY_STORED);
        assertThat(retries).isEmpty();
    }

    private AppendResult submit(String lines) {
        byte[] body = utf8(lines.replace('\'', '"'));
        Submission submission = new Submission(
                null,
                AppendLine.readAll(body, Requests.config()),
                true,
                () -> new ForwardedRequest("/", Map.of(), body));
        CompletionStage<AppendResult> result =
                held.repeatAfterFailOver(CompletableFuture.completedFuture(PARTLY_STORED), submission, 5, false);
        time.advance(100);
        return result.toCompletableFuture().getNow(null);
    }

    @Override
    public CompletionStage<AppendResult> attempt(Submission submission) {
        retries.add(submission);
        return CompletableFuture.completedFuture(new AppendResult.Failed(Problem.of(ProblemType.LOG_FULL, "")));
    }

    @Override
    public boolean knowsPrimary() {
        return true;
    }

    @Override
    public boolean expectsPrimary() {
        return true;
    }
}
