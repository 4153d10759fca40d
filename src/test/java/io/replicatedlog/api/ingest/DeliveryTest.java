package io.replicatedlog.api.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.api.append.AppendResult;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.time.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryTest {

    /** A delivery has three parts of two events. The row has the results of those that are sent. */
    @ParameterizedTest
    @CsvSource({
        "stored stored stored, 6 from 10",
        "FORBIDDEN, FORBIDDEN",
        "INTERNAL, OUTCOME_UNKNOWN",
        "late, OUTCOME_UNKNOWN",
        "stored FORBIDDEN, OUTCOME_UNKNOWN",
        "stored KEY_REUSED, KEY_REUSED",
        "stored stored late, OUTCOME_UNKNOWN"
    })
    void shouldEndAtTheFirstFailureAndDenyNoStoredEvent(String results, String outcome) {
        String[] ofParts = results.split(" ");
        List<Integer> sent = new ArrayList<>();
        ManualTime time = new ManualTime();

        CompletableFuture<AppendResult> all = new Delivery(
                        3,
                        part -> {
                            sent.add(part);
                            return CompletableFuture.completedFuture(result(ofParts[part], part));
                        },
                        time,
                        new Shutdown())
                .start()
                .toCompletableFuture();
        time.advance(0);

        assertThat(sent).isEqualTo(List.of(0, 1, 2).subList(0, ofParts.length));
        assertThat(all.thenApply(DeliveryTest::text)).isCompletedWithValue(outcome);
    }

    private static AppendResult result(String name, int part) {
        return switch (name) {
            case "stored", "late" ->
                new AppendResult.Accepted(
                        new AppendAnswer(10L + 2 * part, 0, 2, 2, 2, "late".equals(name) ? Boolean.FALSE : null),
                        "log");
            default -> new AppendResult.Failed(Problem.of(ProblemType.valueOf(name), "why"));
        };
    }

    private static String text(AppendResult result) {
        return result instanceof AppendResult.Accepted all
                ? all.answer().count() + " from " + all.answer().offset()
                : ((AppendResult.Failed) result).problem().type().name();
    }
}
