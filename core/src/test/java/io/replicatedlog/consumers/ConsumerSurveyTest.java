package io.replicatedlog.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.ConsumerSurvey.Page;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The entry at offset N has the time N s, and the survey runs at 1,000 s. */
class ConsumerSurveyTest {

    private static final long NOW_MS = 1_000_000;
    private static final ConsumerName BILLING = new ConsumerName("billing");

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final InMemoryLog log = sample.stored;

    /** The time that passes with each look at the clock. */
    private long tickMs;

    private final ConsumerSurvey survey =
            new ConsumerSurvey(sample.log, (stream, message, expected) -> append(stream, message), new Clock() {
                private long nowMs;

                @Override
                public long nanoTime() {
                    nowMs += tickMs;
                    return nowMs * 1_000_000;
                }

                @Override
                public long wallClockMs() {
                    return NOW_MS;
                }
            });

    @ParameterizedTest
    @CsvSource({"order-1, 997", "order-*, 997", "*, 998", "failed:*, 999", "consumer:*, 0", "quiet, 0", "quiet*, 0"})
    void shouldFindTheOldestUnreadEntry(String streams, double seconds) {
        List.of("order-1", "failed:other", "stock", "order-1").forEach(stream -> append(stream, "message"));
        position("billing", streams, 1);

        assertThat(ages()).containsExactly(seconds);
        assertThat(survey.run().isComplete()).isTrue();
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

        assertThat(List.of(only(), only()))
                .allMatch(one -> one.position().fault().orElseThrow().word().equals(reason));
        assertThat(survey.run().isComplete()).isFalse();

        position("billing", "orders", 0);
        assertThat(survey.run().isComplete()).isTrue();
    }

    @Test
    void shouldContinueASearchThatTakesTooLong() {
        position("billing", "*", 0);
        for (int i = 0; i < 1_500; i++) {
            append("failed:other-" + i, "message");
        }
        sample.append("order-1", "unread", 151_000);
        tickMs = ConsumerSurvey.SEARCH_MS - 1;

        Page unfinished = survey.run();

        assertThat(unfinished.isComplete()).isFalse();
        assertThat(unfinished.consumers().get(0).unreadSeconds(NOW_MS)).isNaN();
        assertThat(ages()).containsExactly(1_000.0 - 151);
    }

    @Test
    void shouldSayThatThereAreTooManyConsumers() {
        for (int i = 0; i < ConsumerSurvey.MAX_CONSUMERS; i++) {
            position("c" + i, "orders", 0);
        }
        assertThat(survey.run().isComplete()).isTrue();
        position("one-more", "orders", 0);

        Page result = survey.run();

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
        assertThat(only())
                .extracting(ConsumerState::failed, ConsumerState::mayHaveLost)
                .containsExactly(2L, true);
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
        assertThat(sample.log
                        .streams()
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
        assertThat(survey.run()).isEqualTo(new Page(List.of(), false));

        log.trim(log.end());

        assertThat(survey.run()).isEqualTo(new Page(List.of(), false));
        assertThat(log.end()).isEqualTo(2);
    }

    @Test
    void shouldForgetAnUnreadEntryThatIsErased() {
        position("billing", "order-*", 0);
        append("order-1", "unread");
        assertThat(ages()).containsExactly(999.0);

        sample.erase(1);

        assertThat(ages()).containsExactly(0.0);
    }

    @Test
    void shouldCountNoErasedRecordAlsoAfterItsTrim() {
        List.of("a", "b").forEach(message -> append("failed:billing", message));
        append("consumer:billing", "{\"streams\":\"orders\",\"next\":2,\"failed\":2}");
        assertThat(only().failed()).isEqualTo(2);

        sample.erase(0);
        assertThat(List.of(only(), only())).allMatch(consumer -> consumer.failed() == 1);

        log.trim(2);
        assertThat(only().failed()).isOne();
        assertThat(log.end()).as("one corrected position").isEqualTo(5);
    }

    /** Few streams are counted by the index, and many by a search through the log. */
    @ParameterizedTest
    @CsvSource({"order-0, 1, 300", "order-*, 3, 300", "order-*, 150, 300", "order-*, 3, 12000", "order-*, 150, 12000"})
    void shouldCountUnreadEntriesUpToALimit(String streams, int names, int entries) {
        long erased = sample.append("order-0", "erased");
        long aside = sample.append("order-0", "set aside");
        IntStream.range(0, entries)
                .forEach(i -> List.of("order-" + i % names, "other").forEach(stream -> append(stream, "m")));
        append("consumer:billing", "{\"streams\":\"" + streams + "\",\"next\":0,\"aside\":[" + aside + "]}");
        sample.erase(erased);

        ConsumerState.Unread unread = shown().unread().orElseThrow();

        assertThat(unread.oldest().orElseThrow().offset()).isEqualTo(2);
        assertThat(unread.isComplete()).isEqualTo(entries < UnreadSearch.MAX_COUNTED);
        assertThat(unread.count()).isBetween((long) Math.min(entries, UnreadSearch.MAX_COUNTED), (long) entries);
    }

    @Test
    void shouldListPagesOfTheConsumersThatATokenMayRead() {
        List.of("a", "b", "c", "d", "e").forEach(name -> position(name, "orders", 0));
        append("consumer:c", "{\"deleted\":true}");

        Page first = survey.list("", 2, name -> !"a".equals(name.text()));
        Page second = survey.list("d", 2, name -> true);

        assertThat(first.consumers()).map(one -> one.name().text()).containsExactly("b", "d");
        assertThat(second.consumers()).map(one -> one.name().text()).containsExactly("e");
        assertThat(List.of(first, second)).map(Page::hasMore).containsExactly(true, false);
    }

    @Test
    void shouldShowTheErrorOfAFailingEntryUntilThatIsErased() {
        long entry = sample.append("order-1", "Main Street");
        append("consumer:billing", "{\"streams\":\"order-*\",\"next\":0,\"failing\":[{\"offset\":0,\"attempts\":3}]}");
        survey.errors().report(BILLING, Map.of(entry, "no such address:\nMain Street"));

        assertThat(shown().problems(0))
                .containsExactly("entry 0 of order-1 has failed 3 times: no such address: Main Street");
        assertThat(shown().shownTo("consumer:billing"::equals))
                .satisfies(hidden -> assertThat(hidden.problems(0)).containsExactly("entry 0 has failed 3 times"))
                .satisfies(hidden -> assertThat(hidden.unread()).isEmpty());

        sample.erase(entry);
        assertThat(shown().problems(0)).isEmpty();
        assertThat(survey.errors().of(BILLING, entry)).isEmpty();
        survey.errors().report(BILLING, Map.of(entry, "a late report: Main Street"));
        assertThat(survey.errors().of(BILLING, entry)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                          | 600000 | no instance has run for 9 min",
                ",'owner':'o','leaseMs':9000 | 600000 | its instance has been silent for 9 min",
                ",'owner':'o','aware':'o'    | 60500  | has been at entry 0 for 2 min: its handler hangs",
                ",'owner':'o','aware':'p'    | 60500  | has been at entry 0 for 2 min: its handler hangs, or fails there"
            },
            quoteCharacter = '`')
    void shouldSayWhyAnEntryStaysUnread(String members, long nowMs, String problem) {
        append("order-1", "unread");
        append(
                "consumer:billing",
                ("{'streams':'order-*','next':0" + members.replace("''", "") + "}").replace('\'', '"'));
        assertThat(shown().problems(1_000)).isEmpty();

        tickMs = 60_000;

        assertThat(shown().problems(nowMs)).containsExactly(problem);
    }

    private ConsumerState shown() {
        return survey.show(BILLING, 0, 0).orElseThrow().state();
    }

    private ConsumerState only() {
        List<ConsumerState> consumers = survey.run().consumers();
        assertThat(consumers).hasSize(1);
        return consumers.get(0);
    }

    private List<Double> ages() {
        return survey.run().consumers().stream()
                .map(one -> one.unreadSeconds(NOW_MS))
                .toList();
    }

    private void position(String name, String streams, long next) {
        append("consumer:" + name, "{\"streams\":\"" + streams + "\",\"next\":" + next + "}");
    }

    private void append(String stream, String message) {
        sample.append(stream, message);
    }
}
