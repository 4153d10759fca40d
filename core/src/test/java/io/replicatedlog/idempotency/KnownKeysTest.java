package io.replicatedlog.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.idempotency.IdempotencyWindow.Gap;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the window says of a key: the offset of its append, "new", or the reason for a refusal. The entry at N has the key kN. */
class KnownKeysTest {

    private static final long AGE_MS = 1_000;

    private final IdempotencyWindow window = new IdempotencyWindow(new IdempotencyWindow.Limits(4, AGE_MS));

    private long end;

    /** The first append had "ab" in the stream s, and "c" in t. */
    @ParameterizedTest
    @CsvSource({
        "false, ab c, s t, 0",
        "false, a bc, s t, KEY_REUSED",
        "false, ab x, s t, KEY_REUSED",
        "false, ab c, t s, KEY_REUSED",
        "true,  ab c, s t, 0",
        "true,  ab x, s t, 0",
        "true,  xx c, s t, KEY_REUSED",
        "true,  ab c, s u, KEY_REUSED"
    })
    void shouldCompareAllThatIsNotErased(boolean isLastErased, String messages, String streams, String outcome) {
        Entry last = new Entry(1, 1, 0, RecordFormat.group(1, 2), "k", "t", RecordFormat.UNKNOWN_PREVIOUS, "c");
        List<Entry> entries = List.of(
                new Entry(0, 1, 0, RecordFormat.group(0, 2), "k", "s", RecordFormat.UNKNOWN_PREVIOUS, "ab"),
                isLastErased ? last.erased() : last);
        require(0, 2, 0);
        window.learn(gap(0), SampleRecords.records(entries), 0, 0);
        KeyedAppend again = new KeyedAppend(
                "k",
                OptionalLong.empty(),
                Stream.of(messages.split(" ")).map(text -> text.getBytes(UTF_8)).toList(),
                List.of(streams.split(" ")));
        assertThat(find(again)).as("before its messages are read").isEqualTo("READ_ONLY");

        window.read("k", window.unread("k").orElseThrow(), entries);

        assertThat(find(again)).isEqualTo(outcome);
    }

    /** The keys from offset 2 on are known, and the log ends at 6. It may have replaced a log that ended at 4. */
    @ParameterizedTest
    @CsvSource({
        "false, 1, KEY_FORGOTTEN",
        "false, 2, new",
        "false, 6, new",
        "false, 7, KEY_FORGOTTEN",
        "true,  4, KEY_FORGOTTEN",
        "true,  5, new"
    })
    void shouldTrustOnlyAnOffsetOfThisLog(boolean isReplaced, long since, String outcome) {
        load(4, 0);
        require(0, isReplaced ? 3 : 4, 0);
        load(6, 0);

        assertThat(find(append("other", OptionalLong.of(since)))).isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({"4, 0, 3", "4, 1, READ_ONLY", "3, 0, READ_ONLY"})
    void shouldReadAllKeysAgainIfTheLogIsReopenedOrShorter(long nextEnd, long opening, String outcome) {
        load(4, 0);

        require(0, nextEnd, opening);

        assertThat(find("k3")).isEqualTo(outcome);
        assertThat(window.gap(0, opening + 1)).as("the gap of another opening").isEmpty();
    }

    @Test
    void shouldKnowPlainKeysBesideThatOfAnErasedEntry() {
        List<Entry> entries = entries(0, 2);
        require(0, 2, 0);

        learn(gap(0), List.of(entries.get(0).erased(), entries.get(1)), 0);

        assertThat(List.of(find("k0"), find("k1"))).containsExactly("0", "1");
    }

    @Test
    void shouldForgetTheKeysOfAReplacedLog() {
        load(4, 0);

        load(3, 1);

        assertThat(List.of(find("k2"), find("k3"))).containsExactly("2", "new");
    }

    @Test
    void shouldForgetTheKeysOfTrimmedAndOfUncommittedEntries() {
        load(4, 0);

        require(1, 4, 0);
        window.release(3);

        assertThat(Stream.of("k0", "k1", "k2", "k3").map(this::find)).containsExactly("new", "1", "2", "new");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldIgnoreEntriesThatWereReadBeforeTheyCouldBeReplaced(boolean isReopened) {
        require(0, 2, 0);
        Gap outdated = gap(0);
        if (!isReopened) {
            window.release(0);
        }
        require(0, 2, isReopened ? 1 : 0);

        window.learn(outdated, SampleRecords.records(entries(0, 2)), 0, 0);

        assertThat(window.isComplete()).isFalse();
    }

    /** The wall clock jumps between two pages, so the later key is the older one. */
    @Test
    void shouldForgetAnExpiredKeyBehindOneThatCounts() {
        require(0, 2, 0);
        learn(gap(0), entries(0, 1), 0);
        learn(gap(0), entries(1, 2), AGE_MS + 1);

        assertThat(find(append("k1", OptionalLong.of(1)))).isEqualTo("KEY_FORGOTTEN");
        assertThat(List.of(find("k0"), find("k1"))).containsExactly("0", "new");
    }

    private void require(long start, long nextEnd, long opening) {
        end = nextEnd;
        window.require(start, end, opening);
    }

    private Gap gap(long opening) {
        return window.gap(0, opening).orElseThrow();
    }

    private void load(long nextEnd, long opening) {
        require(0, nextEnd, opening);
        Gap gap = gap(opening);
        learn(gap, entries(gap.from(), gap.end()), 0);
    }

    private void learn(Gap gap, List<Entry> entries, long presentMs) {
        window.learn(gap, SampleRecords.records(entries), 0, presentMs);
        entries.forEach(
                entry -> window.unread(entry.key()).ifPresent(one -> window.read(entry.key(), one, List.of(entry))));
    }

    private static List<Entry> entries(long from, long until) {
        return LongStream.range(from, until)
                .mapToObj(offset -> new Entry(offset, 1, 0, "k" + offset, "m"))
                .toList();
    }

    private static KeyedAppend append(String key, OptionalLong since) {
        return new KeyedAppend(key, since, List.of("m".getBytes(UTF_8)), List.of());
    }

    private String find(String key) {
        return find(append(key, OptionalLong.empty()));
    }

    private String find(KeyedAppend append) {
        try {
            return window.find(append, end, 0)
                    .map(known -> Long.toString(known.first()))
                    .orElse("new");
        } catch (RequestRefusedException e) {
            return e.reason().name();
        }
    }
}
