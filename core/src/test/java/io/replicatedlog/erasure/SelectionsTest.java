package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.streams.IndexLimits;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.ManualTime;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionsTest {

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final Selections selections = new Selections(sample.stored, sample.log.streams());

    /** Each stream has one message. Only an earlier erasure of the same prefix spares a part of the search. */
    @ParameterizedTest
    @CsvSource({"3, cart-*, 0", "150, cart-*, 0", "150, mail-1*, 0", "150, mail-*, 2"})
    void shouldLookWhereverAMessageMayBeLeft(int streams, String earlier, long from) {
        IntStream.range(0, streams).forEach(i -> sample.append("mail-" + i, "m"));
        erase(earlier, 2);

        assertThat(LongStream.range(0, streams + 1)
                        .filter(offset -> selections.places(new Erasure("mail-*", streams), streams + 1).stream()
                                .anyMatch(place -> selections.overlaps(place, offset, offset + 1)))
                        .toArray())
                .containsExactly(LongStream.range(from, streams).toArray());
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "150, false", "150, true"})
    void shouldFindAMessageBehindManyErasedOnes(int streams, boolean hasMessage) {
        IntStream.range(0, 2_500).forEach(i -> sample.append("mail-" + i % streams, "m"));
        erase("mail*", hasMessage ? 2_499 : 2_500);

        assertThat(selections.hasMessage(new Erasure("mail-*", 2_500), 0)).isEqualTo(hasMessage);
    }

    @ParameterizedTest
    @CsvSource({"mail, 1", "mail*, 2", "mai, 0"})
    void shouldCountOnlyTheSelectedStreams(String streams, long count) {
        sample.append("mail", "m");
        sample.append("mailbox", "m");

        assertThat(selections.count(new Erasure(streams, 2), new ManualTime(), 0))
                .isEqualTo(new Selections.Count(count, count, true));
    }

    @Test
    void shouldCountNoErasure() {
        sample.append("mail", "m");
        erase("mail", 1);

        assertThat(selections.count(new Erasure(Erasure.STREAM, 2), new ManualTime(), 0))
                .isEqualTo(new Selections.Count(0, 0, true));
    }

    @Test
    void shouldRuleNothingOutWhileTheIndexIsBehind() {
        IntStream.range(0, 3).forEach(i -> sample.append("mail", "m"));
        IndexLimits neverWaiting = new IndexLimits(128, 10_000, -1, 10_000, 15_000);
        Selections blind =
                new Selections(sample.stored, SampleStreams.of(sample.stored, new CommittedOffset(3), neverWaiting));

        assertThat(blind.places(new Erasure("cart*", 3), 0))
                .containsExactly(new Selections.Place(StreamPattern.of("cart*"), 0, 3));
        assertThat(blind.overlaps(new Selections.Place(StreamPattern.of("cart"), 0, 3), 0, 3))
                .isTrue();
        assertThat(blind.lacksStreams(new Erasure("cart", 3))).isFalse();
    }

    private void erase(String streams, long before) {
        sample.append(Erasure.STREAM, new Erasure(streams, before).message(""));
    }
}
