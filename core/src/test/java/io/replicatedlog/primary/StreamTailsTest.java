package io.replicatedlog.primary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.IndexLimits;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.SampleStreams;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamTailsTest {

    private static final int MOST = 3;

    private final InMemoryLog log = new InMemoryLog(100_000);
    private final CommittedOffset committed = new CommittedOffset(0);
    private final NamedStreams streams = SampleStreams.of(log, committed, new IndexLimits(8, 8, 50, 1, 0));
    private final StreamTails tails = new StreamTails(streams, MOST);

    @Test
    void shouldKnowTheEntriesThatAreNotCommitted() {
        append("a", "b");

        assertThatCode(() -> check("a", 1)).doesNotThrowAnyException();
        assertThatThrownBy(() -> check("a", 0))
                .isInstanceOfSatisfying(
                        StreamMovedException.class,
                        moved -> assertThat(moved.next()).isEqualTo(1));
        assertThatThrownBy(() -> check("b", AppendStreams.EMPTY)).isInstanceOf(StreamMovedException.class);
        assertThatCode(() -> check("c", AppendStreams.EMPTY)).doesNotThrowAnyException();
    }

    /** The client has read a log that was replaced. */
    @Test
    void shouldRefuseAnExpectedOffsetBeyondTheEnd() {
        append("a");

        assertThatThrownBy(() -> check("a", 2)).isInstanceOf(StreamMovedException.class);
    }

    @Test
    void shouldWaitForTheStreamsOfEarlierEpochs() {
        append("a");
        tails.start(log.end());

        assertThatThrownBy(() -> check("a", 1))
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.READ_ONLY));
        committed.raise(log.end());
        streams.follow();
        assertThatCode(() -> check("a", 1)).doesNotThrowAnyException();
    }

    @Test
    void shouldRefuseNewNamesBeyondTheLimitUntilOldOnesAreTrimmed() {
        append("a", "b", "c");
        committed.raise(log.end());
        streams.follow();

        assertThatThrownBy(() -> check(List.of("d")))
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.TOO_MANY_STREAMS));
        assertThatCode(() -> check(List.of("a", "b"))).doesNotThrowAnyException();
        log.trim(2);
        tails.forgetTrimmed();
        assertThatCode(() -> check(List.of("d", "e"))).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(List.of("d", "e", "f"))).isInstanceOf(RequestRefusedException.class);
    }

    @Test
    void shouldNameThePreviousEntryOfEachMessage() {
        append("gone", "kept");
        committed.raise(2);
        tails.beforeTrim();
        log.trim(1);
        append("open");

        assertThat(previous("gone", "kept", "open", "new", "new")).containsExactly(-1L, 1L, 2L, -1L, 6L);
        assertThatCode(() -> check("gone", 1)).doesNotThrowAnyException();
        assertThatCode(() -> check("gone", 0)).doesNotThrowAnyException();
        assertThatCode(() -> check("gone", AppendStreams.EMPTY)).doesNotThrowAnyException();
    }

    @Test
    void shouldAcceptAppendsWithoutAConditionWhileTheIndexIsBuilt() {
        log.append(1, 0, RecordFormat.label("", "a"), Collections.nCopies(1_100, new byte[0]));
        committed.raise(log.end());
        tails.start(log.end());

        assertThatThrownBy(() -> check("a", log.end())).isInstanceOf(RequestRefusedException.class);
        assertThatCode(() -> check(List.of("a"))).doesNotThrowAnyException();
        assertThat(previous("a")).containsExactly(RecordFormat.UNKNOWN_PREVIOUS);
    }

    @Test
    void shouldRepeatALookupWhoseGapIsNoLongerInMemory() {
        StreamTails.Lookup early = tails.lookUp(new AppendStreams(List.of("a"), Map.of()));
        append("a");
        committed.raise(1);
        streams.follow();
        assertThat(tails.isOutdated(early)).isFalse();

        append(IntStream.range(0, 1_001).mapToObj(i -> "s" + i).toArray(String[]::new));

        assertThat(tails.isOutdated(early)).isTrue();
    }

    /** The stream "a" has its last entry at offset 1, and the log ends at 3. */
    @ParameterizedTest
    @CsvSource({
        "0, -1, false", "0, 0, false", "0, 1, false", "0, 2, true", "0, 3, true", "0, 4, false",
        "1, -1, false", "1, 0, false", "2, -1, true", "2, 0, true", "2, 1, false", "2, 2, true"
    })
    void shouldCompareTheExpectedOffsetWithTheLastEntry(long start, long expected, boolean isAccepted) {
        append("a", "a", "b");
        committed.raise(log.end());
        tails.beforeTrim();
        log.trim(start);

        assertThat(catchThrowable(() -> check("a", expected)))
                .matches(thrown -> isAccepted ? thrown == null : thrown instanceof StreamMovedException);
    }

    /** The log has two streams, of which the index knows some. */
    @ParameterizedTest
    @CsvSource({"c, true", "c c, true", "a b c, true", "'c  log:trims', true", "c d, false", "a c d, false"})
    void shouldCountEachNewStreamOnceTowardsTheLimit(String names, boolean isAccepted) {
        append("a", "a", "b");
        for (long indexed = 0; indexed <= log.end(); indexed++) {
            committed.raise(indexed);
            streams.follow();

            assertThat(catchThrowable(() -> check(List.of(names.split(" ")))))
                    .as("with %d indexed entries", indexed)
                    .matches(thrown -> isAccepted ? thrown == null : thrown instanceof RequestRefusedException);
        }
    }

    @Test
    void shouldAcceptAnExistingStreamBeyondTheLimit() {
        append("a", "b", "c", "d");

        assertThatCode(() -> check(List.of("a"))).doesNotThrowAnyException();
    }

    @Test
    void shouldCountNeitherIndexedNorLostStreamsAsNew() {
        append("a", "b");
        committed.raise(log.end());
        streams.follow();
        AppendStreams lost = new AppendStreams(List.of("lost"), Map.of());
        tails.appended(lost, tails.lookUp(lost), log.end());
        tails.start(log.end());

        append("a", "");

        assertThatCode(() -> check(List.of("c"))).doesNotThrowAnyException();
    }

    @Test
    void shouldStillCountUncommittedStreamsWhenItDropsTheIndexedOnes() {
        StreamTails roomy = new StreamTails(streams, 1_001);
        AppendStreams all = new AppendStreams(
                IntStream.range(0, 1_001).mapToObj(i -> "s" + i).toList(), Map.of());
        roomy.appended(all, roomy.lookUp(all), 0);
        AppendStreams next = new AppendStreams(List.of("next"), Map.of());

        assertThatThrownBy(() -> roomy.check(next, roomy.lookUp(next), 0, 1_001))
                .hasMessageContaining("the limit");
    }

    @Test
    void shouldKeepTheUncommittedEntriesWhenItDropsTheIndexedOnes() {
        append("a");
        committed.raise(1);
        streams.follow();

        append(IntStream.range(0, 1_001).mapToObj(i -> "s" + i).toArray(String[]::new));

        for (String stream : List.of("a", "s0", "s1000")) {
            assertThatThrownBy(() -> check(stream, AppendStreams.EMPTY)).isInstanceOf(StreamMovedException.class);
        }
    }

    @Test
    void shouldForgetTheLookupsAndTheEntriesOfAnEarlierEpoch() {
        AppendStreams lost = new AppendStreams(List.of("a"), Map.of());
        StreamTails.Lookup early = tails.lookUp(lost);
        tails.appended(lost, early, 0);

        tails.start(0);

        assertThat(tails.isOutdated(early)).isTrue();
        assertThatCode(() -> check("a", AppendStreams.EMPTY)).doesNotThrowAnyException();
    }

    private void append(String... names) {
        long first = log.end();
        AppendStreams named = new AppendStreams(List.of(names), Map.of());
        StreamTails.Lookup lookup = tails.lookUp(named);
        for (String name : names) {
            log.append(1, 0, RecordFormat.label("", name), List.of("message".getBytes(UTF_8)));
        }
        tails.appended(named, lookup, first);
    }

    private void check(String stream, long expected) {
        check(new AppendStreams(List.of(stream), Map.of(stream, expected)));
    }

    private void check(List<String> names) {
        check(new AppendStreams(names, Map.of()));
    }

    private void check(AppendStreams named) {
        tails.check(named, tails.lookUp(named), log.start(), log.end());
    }

    private List<Long> previous(String... names) {
        AppendStreams named = new AppendStreams(List.of(names), Map.of());
        return tails.previous(named, tails.lookUp(named), log.start(), log.end());
    }
}
