package io.replicatedlog.api;

import static io.replicatedlog.api.SeenRequests.MAX_REJECTIONS;
import static io.replicatedlog.api.SeenRequests.WINDOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.http.Problem;
import io.replicatedlog.http.Problem.Appended;
import io.replicatedlog.http.ProblemType;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class SeenRequestsTest {

    private static final Problem FULL = Problem.of(ProblemType.LOG_FULL, "no space");

    private final SeenRequests seen = new SeenRequests();

    @Test
    void shouldRunEachRequestOnceInAnyOrder() {
        long[] numbers = {7, 5, 6, 0, 8};

        assertThat(LongStream.of(numbers))
                .allMatch(number -> seen.arrived(id(number)).isEmpty());
        assertThat(LongStream.of(numbers)).allSatisfy(this::assertInDoubt);
        assertThat(seen.arrived(new RequestId("b", 7))).isEmpty();
    }

    @Test
    void shouldRememberARequestWhenTheNextOneBeginsTheRingAnew() {
        assertThat(LongStream.of(WINDOW - 1, WINDOW))
                .allMatch(number -> seen.arrived(id(number)).isEmpty());

        assertInDoubt(WINDOW - 1);
    }

    @Test
    void shouldAdmitNewRequestsAndNoOldOneWhenTheWindowMoves() {
        assertThat(LongStream.range(0, 2L * WINDOW + 5)
                        .filter(number -> seen.arrived(id(number)).isPresent()))
                .isEmpty();
        assertInDoubt(5);

        long far = 1L << 50;
        assertThat(seen.arrived(id(far))).isEmpty();
        assertThat(seen.arrived(id(far - WINDOW + 1))).isEmpty();
        assertInDoubt(far - WINDOW - 1);
    }

    @Test
    void shouldRepeatARejectionThatStoredNothing() {
        fail(1, FULL);

        Problem again = seen.arrived(id(1)).orElseThrow();

        assertThat(again.document()).isEqualTo(FULL.document());
        assertThat(again.status()).isEqualTo(507);
    }

    @Test
    void shouldLeaveTheOutcomeUnknownAfterAnyOtherError() {
        fail(1, Problem.of(ProblemType.STORAGE_FAILED, "fsync failed").withAppended(Appended.UNKNOWN));
        seen.arrived(id(2));
        seen.failed(id(2), 400, "not a problem document");

        assertInDoubt(1);
        assertInDoubt(2);
    }

    @Test
    void shouldNotRunARequestWhoseRejectionIsForgotten() {
        LongStream.rangeClosed(0, MAX_REJECTIONS).forEach(number -> fail(number, FULL));

        assertInDoubt(0);
    }

    @Test
    void shouldKeepAnActiveSenderAmongManyOthers() {
        seen.arrived(id(0));
        for (int i = 0; i <= SeenRequests.MAX_SENDERS; i++) {
            seen.arrived(new RequestId("other" + i, 0));
            assertInDoubt(0);
        }

        assertThat(seen.arrived(new RequestId("other0", 0)))
                .as("the idlest one is forgotten")
                .isEmpty();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "a", "a/-1", "a/9999999999999999999", "a/1/2"})
    void shouldReadOnlyTheIdsThatANodeWrites(String other) {
        assertThat(RequestId.parse(other)).isEmpty();
        assertThat(RequestId.parse(id(7).toString())).contains(id(7));
    }

    private void fail(long number, Problem problem) {
        assertThat(seen.arrived(id(number))).isEmpty();
        seen.failed(id(number), problem.status(), problem.document());
    }

    private void assertInDoubt(long number) {
        assertThat(seen.arrived(id(number)).map(Problem::type)).contains(ProblemType.OUTCOME_UNKNOWN);
    }

    private static RequestId id(long number) {
        return new RequestId("a", number);
    }
}
