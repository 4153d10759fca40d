package io.replicatedlog.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A retry delivers each dead-lettered record that an operator has asked for, once, and no other. */
class RetriedRecordsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # done below | also done | asked below | also asked | wanted  | from
            2            | ''        | 0           | ''         | ''      | 2
            2            | 3         | 5           | ''         | 2 4     | 2
            2            | ''        | 0           | 4 6        | 4 6     | 4
            2            | 3 7       | 5           | 1 6 7      | 2 4 6   | 2
            """)
    void shouldWantEachRecordUntilItIsDone(
            long retried, String closed, long retryUntil, String retryOnly, String wanted, long from) {
        RetryPlan plan = new RetryPlan(retried, offsets(closed), retryUntil, offsets(retryOnly));
        assertThat(plan.from()).isEqualTo(from);

        for (long next = 0; next < 10; next++) {
            plan = plan.after(next);
            List<Long> left = List.copyOf(offsets(wanted).tailSet(next));

            assertThat(LongStream.range(0, 10).filter(plan::wants).boxed().toList())
                    .isEqualTo(left);
            assertThat(plan.isAsked()).isEqualTo(!left.isEmpty());
            assertThat(plan.until()).isEqualTo(left.isEmpty() ? 0 : left.get(left.size() - 1) + 1);
        }
    }

    private static NavigableSet<Long> offsets(String list) {
        return new TreeSet<>(Stream.of(list.split(" "))
                .filter(word -> !word.isEmpty())
                .map(Long::valueOf)
                .toList());
    }
}
