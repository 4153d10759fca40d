package io.replicatedlog.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.metrics.ConsumerSurvey.Consumer;
import io.replicatedlog.metrics.ConsumerSurvey.Result;
import io.replicatedlog.reading.SampleReads;
import io.replicatedlog.runtime.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The entry at offset N has the time N s, and the survey runs at 1,000 s. */
class ConsumerSurveyTest {

    private final InMemoryLog log = new InMemoryLog(1_000_000);
    private final SampleReads node = new SampleReads(log);

    /** The time that passes with each look at the clock. */
    private long tickMs;

    private final ConsumerSurvey survey = new ConsumerSurvey(node.streams, new Clock() {
        private long nowMs;

        @Override
        public long nanoTime() {
            nowMs += tickMs;
            return nowMs * 1_000_000;
        }

        @Override
        public long wallClockMs() {
            return 1_000_000;
        }
    });

    @ParameterizedTest
    @CsvSource({"order-1, 997", "order-*, 997", "*, 998", "failed:*, 999", "consumer:*, 0", "quiet, 0", "quiet*, 0"})
    void shouldFindTheOldestUnreadEntry(String streams, double seconds) {
        List.of("order-1", "failed:other", "stock", "order-1").forEach(stream -> append(stream, "message"));
        position("billing", streams, 1);

        assertThat(survey.run()).isEqualTo(new Result(List.of(new Consumer("billing", "a/1_", 1, seconds)), true));
    }

    @Test
    void shouldFollowNewEntriesPositionsAndTrims() {
        position("billing", "order-*", 0);
        assertThat(ages()).containsExactly(0.0);

        append("order-1", "first");
        append("order-1", "second");
        append("order-1", "third");
        assertThat(ages()).containsExactly(999.0);

        position("billing", "order-*", 2);
        log.trim(3);
        assertThat(ages()).containsExactly(997.0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hello", "{\"next\":0}", "{\"streams\":\"a\",\"next\":1}"})
    void shouldSayThatAPositionIsInvalid(String message) {
        append("consumer:billing", message);

        assertThat(List.of(survey.run(), survey.run())).containsOnly(new Result(List.of(), false));

        position("billing", "orders", 0);
        assertThat(survey.run().isComplete()).isTrue();
    }

    @Test
    void shouldContinueASearchThatTakesTooLong() {
        position("billing", "*", 0);
        for (int i = 0; i < 150; i++) {
            append("failed:other", "message");
        }
        append("order-1", "unread");
        tickMs = ConsumerSurvey.SEARCH_MS - 1;

        Result unfinished = survey.run();

        assertThat(unfinished.isComplete()).isFalse();
        assertThat(unfinished.consumers().get(0).unreadSeconds()).isNaN();
        assertThat(ages()).containsExactly(1_000.0 - 151);
    }

    @Test
    void shouldSayThatThereAreTooManyConsumers() {
        for (int i = 0; i < ConsumerSurvey.MAX_CONSUMERS; i++) {
            position("c" + i, "orders", 0);
        }
        assertThat(survey.run().isComplete()).isTrue();
        position("one-more", "orders", 0);

        Result result = survey.run();

        assertThat(result.consumers()).hasSize(ConsumerSurvey.MAX_CONSUMERS);
        assertThat(result.isComplete()).isFalse();
    }

    private List<Double> ages() {
        return survey.run().consumers().stream().map(Consumer::unreadSeconds).toList();
    }

    private void position(String name, String streams, long next) {
        append(
                "consumer:" + name,
                "{\"streams\":\"" + streams + "\",\"next\":" + next + ",\"owner\":\"a/1\\n/0123456789ab\"}");
    }

    private void append(String stream, String message) {
        long offset = log.end();
        log.append(SampleRecords.records(
                List.of(new Entry(offset, 0, offset * 1_000, 0, "", stream, RecordFormat.UNKNOWN_PREVIOUS, message))));
        node.committed.raise(log.end());
    }
}
