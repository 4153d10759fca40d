package io.replicatedlog.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.ConsumerSurvey.Consumer;
import io.replicatedlog.consumers.ConsumerSurvey.Result;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.reading.SampleReads;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The entry at offset N has the time N s, and the survey runs at 1,000 s. */
class ConsumerSurveyTest {

    private final InMemoryLog log = new InMemoryLog(1_000_000);
    private final SampleReads node = new SampleReads(log);

    /** The time that passes with each look at the clock. */
    private long tickMs;

    private final ConsumerSurvey survey =
            new ConsumerSurvey(log, node.streams, (stream, message, expected) -> append(stream, message), new Clock() {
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

        assertThat(survey.run())
                .isEqualTo(new Result(List.of(new Consumer("billing", "a/1_", 1, seconds, 0, false)), Map.of(), true));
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
    @CsvSource(
            delimiter = '|',
            value = {"hello | not-an-object", "{\"next\":0} | streams", "{\"streams\":\"a\",\"next\":1} | next"})
    void shouldSayThatAPositionIsInvalid(String message, String reason) {
        append("consumer:billing", message);

        assertThat(List.of(survey.run(), survey.run()))
                .containsOnly(new Result(List.of(), Map.of("billing", reason), false));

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

    @Test
    void shouldCountFailedEntriesByTheirRecordsOrByThePosition() {
        List.of("a", "b", "c").forEach(message -> append("failed:billing", message));
        position("billing", "orders", 0);
        assertThat(only().failed()).isEqualTo(3);

        append("consumer:billing", "{\"streams\":\"orders\",\"next\":4,\"retried\":2}");
        assertThat(only().failed()).isOne();

        append("consumer:billing", "{\"streams\":\"orders\",\"next\":4,\"failed\":2,\"lostBelow\":1}");
        log.trim(4);
        assertThat(only()).isEqualTo(new Consumer("billing", "", 4, 0, 2, true));
    }

    @ParameterizedTest
    @CsvSource({"order-*, other, false", "order-*, order-1, true", "order-1, other, false", "order-1, order-1, true"})
    void shouldKeepATrimmedPositionAndTellALossFromNone(String streams, String trimmed, boolean isLoss) {
        append("other", "first");
        position("billing", streams, 1);
        append(trimmed, "message");
        survey.run();

        log.trim(log.end());

        assertThat(List.of(only(), only(), only())).allMatch(consumer -> consumer.mayHaveLost() == isLoss);
        assertThat(node.streams
                        .named("consumer:billing")
                        .page(log.start(), 10, 10_000)
                        .entries())
                .hasSize(1);
    }

    @Test
    void shouldForgetADeletedConsumer() {
        position("billing", "orders", 0);
        survey.run();
        append("consumer:billing", "{\"deleted\":true}");
        assertThat(survey.run()).isEqualTo(new Result(List.of(), Map.of(), true));

        log.trim(log.end());

        assertThat(survey.run()).isEqualTo(new Result(List.of(), Map.of(), true));
        assertThat(log.end()).isEqualTo(2);
    }

    @Test
    void shouldForgetAnUnreadEntryThatIsErased() {
        position("billing", "order-*", 0);
        append("order-1", "unread");
        assertThat(ages()).containsExactly(999.0);

        erase(1);

        assertThat(ages()).containsExactly(0.0);
    }

    @Test
    void shouldCountNoErasedRecordAlsoAfterItsTrim() {
        List.of("a", "b").forEach(message -> append("failed:billing", message));
        append("consumer:billing", "{\"streams\":\"orders\",\"next\":2,\"failed\":2}");
        assertThat(only().failed()).isEqualTo(2);

        erase(0);
        assertThat(List.of(only(), only())).allMatch(consumer -> consumer.failed() == 1);

        log.trim(2);
        assertThat(only().failed()).isOne();
        assertThat(log.end()).as("one corrected position").isEqualTo(5);
    }

    private void erase(long offset) {
        String message = Erasure.ofEntry(offset).message("");
        log.append(SampleRecords.records(List.of(new Entry(
                log.end(),
                0,
                0,
                0,
                "",
                Erasure.STREAM,
                RecordFormat.UNKNOWN_PREVIOUS,
                message,
                Entry.Kind.ERASURE,
                ""))));
        node.committed.raise(log.end());
    }

    private Consumer only() {
        List<Consumer> consumers = survey.run().consumers();
        assertThat(consumers).hasSize(1);
        return consumers.get(0);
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
