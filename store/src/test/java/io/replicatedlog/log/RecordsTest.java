package io.replicatedlog.log;

import static io.replicatedlog.log.SampleRecords.encode;
import static io.replicatedlog.log.SampleRecords.entries;
import static io.replicatedlog.log.SampleRecords.list;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RecordsTest {

    private static final List<Entry> ENTRIES = List.of(
            new Entry(5, 1, 50, "", "five"),
            new Entry(6, 1, 60, "key", ""),
            new Entry(7, 4, 70, "", "seven"),
            new Entry(8, 4, 80, "", "e\u00efght"));

    private final Records records = SampleRecords.records(ENTRIES);

    @Test
    void shouldReturnItsEntriesInOrder() {
        assertThat(records).containsExactlyElementsOf(ENTRIES);
        assertThat(records.first()).isEqualTo(5);
        assertThat(records.end()).isEqualTo(9);
        assertThat(records.count()).isEqualTo(4);
        assertThat(records.isEmpty()).isFalse();
        assertThat(records.sizeInBytes()).isEqualTo(encode(ENTRIES).length);
    }

    @Test
    void shouldReturnItsBytes() {
        byte[] bytes = new byte[records.sizeInBytes()];
        records.bytes().get(bytes);

        assertThat(bytes).isEqualTo(encode(ENTRIES));
        assertThat(records.bytes().isReadOnly()).isTrue();
        assertThat(records.bytes().position())
                .as("the position for the next reader")
                .isZero();
    }

    @Test
    void shouldReturnTheEpochAndTheBytesOfEachEntry() {
        for (Entry entry : ENTRIES) {
            assertThat(records.epochAt(entry.offset())).isEqualTo(entry.epoch());
            assertThat(records.encodedAt(entry.offset())).isEqualTo(RecordFormat.encode(entry));
        }
    }

    @Test
    void shouldRefuseOtherOffsets() {
        for (long outside : new long[] {-1, 4, 9, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> records.epochAt(outside)).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> records.encodedAt(outside)).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> records.from(outside == 9 ? 10 : outside))
                    .isInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    @Test
    void shouldReturnTheRecordsFromEachOffset() {
        for (int skipped = 0; skipped <= ENTRIES.size(); skipped++) {
            List<Entry> rest = ENTRIES.subList(skipped, ENTRIES.size());
            Records tail = records.from(5 + skipped);

            assertThat(list(tail)).isEqualTo(rest);
            assertThat(tail.first()).isEqualTo(5 + skipped);
            assertThat(tail.end()).isEqualTo(9);
            assertThat(tail.sizeInBytes()).isEqualTo(encode(rest).length);
            rest.forEach(entry -> assertThat(tail.encodedAt(entry.offset())).isEqualTo(RecordFormat.encode(entry)));
        }
        assertThat(list(records.from(6).from(8))).containsExactly(ENTRIES.get(3));
    }

    @Test
    void shouldJoinEncodedRecords() {
        Records joined =
                Records.join(5, ENTRIES.stream().map(RecordFormat::encode).toList());

        assertThat(list(joined)).isEqualTo(ENTRIES);
        assertThat(joined.bytes()).isEqualTo(records.bytes());
        assertThat(Records.join(3, List.of()).end()).isEqualTo(3);
    }

    @Test
    void shouldRepresentAnEmptySequence() throws Exception {
        for (Records empty : List.of(Records.empty(3), Records.parse(3, ByteBuffer.allocate(0)))) {
            assertThat(empty.isEmpty()).isTrue();
            assertThat(empty.first()).isEqualTo(3);
            assertThat(empty.end()).isEqualTo(3);
            assertThat(empty.sizeInBytes()).isZero();
            assertThat(empty).isEmpty();
            assertThatThrownBy(empty.iterator()::next).isInstanceOf(NoSuchElementException.class);
        }
    }

    @Test
    void shouldParseOnlyBetweenPositionAndLimit() throws Exception {
        byte[] encoded = encode(ENTRIES);
        ByteBuffer buffer =
                ByteBuffer.allocate(encoded.length + 20).position(10).put(encoded);

        Records parsed = Records.parse(5, buffer.flip().position(10));

        assertThat(list(parsed)).isEqualTo(ENTRIES);
        assertThat(parsed.sizeInBytes()).isEqualTo(encoded.length);
    }

    @Test
    void shouldParseEveryPartOfAnAppend() throws Exception {
        List<Entry> appends = new ArrayList<>(SampleRecords.together(0, 1, "a", "b", "c"));
        appends.add(new Entry(3, 1, 0, "", "d"));
        appends.addAll(SampleRecords.together(4, 2, "e", "f"));
        long[] boundaries = {0, 0, 0, 3, 4, 4, 6};
        for (int first = 0; first < appends.size(); first++) {
            for (int end = first + 1; end <= appends.size(); end++) {
                List<Entry> run = appends.subList(first, end);

                Records parsed = Records.parse(first, ByteBuffer.wrap(encode(run)));

                assertThat(list(parsed)).isEqualTo(run);
                assertThat(parsed.appendBoundaryAtOrBefore(end)).isEqualTo(boundaries[end]);
            }
        }
    }

    @Test
    void shouldEncodeTheMessagesOfOneAppendAsAGroup() throws Exception {
        List<byte[]> messages = List.of("a".getBytes(UTF_8), "b".getBytes(UTF_8), "c".getBytes(UTF_8));

        Records encoded = Records.encode(7, 2, 0, Collections.nCopies(3, new byte[0]), messages);

        assertThat(encoded)
                .extracting(Entry::group)
                .containsExactly(RecordFormat.group(0, 3), RecordFormat.group(1, 3), RecordFormat.group(2, 3));
        assertThat(list(Records.parse(7, encoded.bytes()))).isEqualTo(list(encoded));
        assertThat(Records.encode(7, 2, 0, List.of(new byte[0]), messages.subList(0, 1)))
                .extracting(Entry::group)
                .containsExactly(0);
    }

    static Stream<Arguments> invalidSequences() {
        Entry five = ENTRIES.get(0);
        List<Entry> append = SampleRecords.together(5, 1, "a", "b", "c", "d");
        return Stream.of(
                invalid("a first record below the expected offset", 6, ENTRIES),
                invalid("a first record above the expected offset", 4, ENTRIES),
                invalid("a gap", 5, five, ENTRIES.get(2)),
                invalid("a repeated record", 5, five, five),
                invalid("a lower offset", 5, five, new Entry(4, 1, 40, "", "four")),
                invalid("a lower epoch", 0, new Entry(0, 2, 0, "", "a"), new Entry(1, 1, 0, "", "b")),
                invalid("a negative epoch", 0, new Entry(0, -1, 0, "", "a")),
                invalid("a missing entry of an append", 5, append.get(0), moved(6, append.get(2))),
                invalid("a repeated entry of an append", 5, append.get(0), append.get(1), moved(7, append.get(1))),
                invalid("an incomplete append", 5, append.get(0), new Entry(6, 1, 0, "", "of another append")),
                invalid("an entry after the last of its append", 8, append.get(3), moved(9, append.get(1))),
                invalid("an append without its first entry", 8, new Entry(8, 1, 0, "", "x"), moved(9, append.get(3))),
                invalid("a wrong index", 8, append.get(3), new Entry(9, 1, 0, Integer.MAX_VALUE, "", "x")),
                invalid(
                        "two epochs",
                        5,
                        append.get(0),
                        SampleRecords.together(5, 2, "a", "b").get(1)),
                invalid("an append from before the log", 1, new Entry(1, 1, 0, 2, "", "third of its append")),
                invalid("the last possible offset", Long.MAX_VALUE, new Entry(Long.MAX_VALUE, 1, 0, "", "last")),
                invalid("the last possible offset", Long.MAX_VALUE - 1, entries(Long.MAX_VALUE - 1, 1, "a", "last")));
    }

    private static Arguments invalid(String fault, long first, Entry... entries) {
        return invalid(fault, first, List.of(entries));
    }

    private static Arguments invalid(String fault, long first, List<Entry> entries) {
        return Arguments.of(fault, first, encode(entries));
    }

    /** Copies an entry to another offset. */
    private static Entry moved(long offset, Entry entry) {
        return new Entry(offset, entry.epoch(), entry.timestamp(), entry.group(), entry.key(), entry.message());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidSequences")
    void shouldRefuseAnInvalidSequence(String fault, long first, byte[] bytes) {
        assertThatThrownBy(() -> Records.parse(first, ByteBuffer.wrap(bytes)))
                .isInstanceOf(CorruptRecordException.class);
    }

    @Test
    void shouldRefuseBytesAfterTheLastRecord() {
        byte[] encoded = encode(ENTRIES);
        for (int extra = 1; extra < 100; extra++) {
            ByteBuffer bytes = ByteBuffer.allocate(encoded.length + extra).put(encoded);

            assertThatThrownBy(() -> Records.parse(5, bytes.clear())).isInstanceOf(CorruptRecordException.class);
        }
    }
}
