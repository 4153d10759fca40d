package io.replicatedlog.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.syntax.Erasure;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasuresTest {

    private final Log log = new InMemoryLog(100_000);

    @ParameterizedTest
    @CsvSource({
        "customer-1, customer-1, true",
        "customer-1, customer-17, false",
        "customer-1*, customer-17, true",
        "customer-1*, customer-1, true",
        "customer-1*, customer-, false",
        "c*, '', false",
        "c*, consumer:billing, false",
        "consumer:*, consumer:billing, true",
        "log:*, log:erasures, true"
    })
    void shouldEraseOnlyEarlierMessagesOfItsStreamsAndNoErasure(String streams, String stream, boolean isErased) {
        SampleErasures.append(log, stream, "earlier");
        SampleErasures.erase(log, Erasure.ofEntry(99));
        SampleErasures.erase(log, new Erasure(streams, 99));
        SampleErasures.append(log, stream, "later");

        assertThat(log.erase(ErasePlan.ofAll(log)).isComplete()).isTrue();

        assertThat(SampleRecords.list(log))
                .extracting(Entry::kind)
                .containsExactly(
                        isErased ? Entry.Kind.ERASED : Entry.Kind.MESSAGE,
                        Entry.Kind.ERASURE,
                        Entry.Kind.ERASURE,
                        Entry.Kind.MESSAGE);
    }

    /** The erasure is at offset 5. */
    @ParameterizedTest
    @CsvSource({"'', 3, [2]", "'', 5, [4]", "'', 6, []", "a, 2, '[0, 1]'", "a*, 9, '[0, 1, 2, 3, 4]'", "b, 5, []"})
    void shouldSelectNoOffsetAtOrAfterItsLimitOrItself(String streams, long before, String selected) {
        Optional<Erasure> erasure = Erasure.parse(5, new Erasure(streams, before).message(""));
        Erasures all = new Erasures();
        erasure.ifPresent(all::add);

        assertThat(offsets(offset -> erasure.isPresent() && erasure.get().selects(offset, "a")))
                .hasToString(selected);
        assertThat(offsets(offset -> all.select(offset, "a"))).hasToString(selected);
    }

    private static List<Long> offsets(LongPredicate isSelected) {
        return LongStream.range(0, 10).filter(isSelected).boxed().toList();
    }

    @ParameterizedTest
    @CsvSource({"a, 2, 4", "a, 4, 2", "a*, 2, 4", "a*, 4, 2"})
    void shouldNotLetAShorterErasureBringMessagesBack(String streams, long first, long second) {
        Erasures all = new Erasures();
        all.add(new Erasure(streams, first));
        all.add(new Erasure(streams, second));

        assertThat(offsets(offset -> all.select(offset, "a"))).containsExactly(0L, 1L, 2L, 3L);
    }

    @ParameterizedTest
    @CsvSource({"failed:mailer, a, 0, true", "failed:mailer, b, 1, false", "orders, a, 0, false"})
    void shouldEraseOnlyAConsumersCopyOfAnErasedEntry(String stream, String copied, long offset, boolean isErased) {
        SampleErasures.append(log, "a", "erased");
        SampleErasures.append(log, "b", "kept");
        SampleErasures.append(log, stream, "{\"stream\":\"%s\",\"offset\":%d}".formatted(copied, offset));
        SampleErasures.erase(log, new Erasure("a", 3));

        log.erase(ErasePlan.ofAll(log));

        assertThat(log.read(2, 1, 1).isErasedAt(2)).isEqualTo(isErased);
    }

    @Test
    void shouldTakeNoMessageForAnErasure() {
        SampleErasures.append(log, "customer-1", "kept");
        SampleErasures.append(log, Erasure.STREAM, new Erasure("customer-1", 1).message(""));

        log.erase(ErasePlan.ofAll(log));

        assertThat(SampleRecords.messages(log)).startsWith("kept");
    }

    @Test
    void shouldTakeAnErasedRecordForItsOriginalAndForNoOther() {
        List.of("a", "b", "c").forEach(stream -> SampleErasures.append(log, stream, "message"));
        Records original = log.read(0, 3, 1_000);
        Erasures ofA = new Erasures();
        ofA.add(new Erasure("a", 3));
        Records erased = ofA.apply(original);
        Log other = new InMemoryLog(100_000);
        List.of("a", "b", "d").forEach(stream -> SampleErasures.append(other, stream, "message"));
        Log foreign = new InMemoryLog(100_000);
        List.of("x", "b", "c").forEach(stream -> SampleErasures.append(foreign, stream, "message"));

        assertThat(List.of(erased.sameUntil(original), original.sameUntil(erased)))
                .containsOnly(3L);
        assertThat(erased.sameUntil(other.read(0, 3, 1_000))).isEqualTo(2);
        assertThat(erased.sameUntil(foreign.read(0, 3, 1_000))).isZero();
    }
}
