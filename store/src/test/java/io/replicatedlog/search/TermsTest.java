package io.replicatedlog.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TermsTest {

    private static final List<String> VALUES = List.of(
            "",
            "a",
            "A",
            "true",
            "TRUE",
            "0",
            "-0",
            "0.0",
            "100",
            "1e2",
            "1E2",
            "1.0E+2",
            "100.00",
            "1e999999999",
            "017",
            "caf\u00e9",
            "cafe\u0301",
            "CAF\u00c9",
            "stra\u00dfe",
            "STRASSE",
            "\u039f\u03a3",
            "\u03bf\u03c3",
            "\u0130",
            "I\u0307",
            "i",
            "\u212a",
            "k",
            "\u1f88",
            "\u0391\u0313\u0345");

    private static final List<String> SHAPES = List.of(
            "{\"\u00e9\":{\"b\":%s}}",
            "\ufeff [{\"e\u0301\":[{\"x\":1},{\"b\":[null,%s]}]}]",
            "{\"\u00e9.b\":%s}",
            "{\"\u00e9\":{\"b\":{\"\":%s}}}");

    @Test
    void shouldPassEveryMessageThatAFilterMatches() {
        int matches = 0;
        for (String shape : SHAPES) {
            for (String stored : VALUES) {
                matches +=
                        checkAllFilters(shape.formatted(stored)) + checkAllFilters(shape.formatted('"' + stored + '"'));
            }
        }

        assertThat(matches).isGreaterThan(3 * SHAPES.size() * VALUES.size());
    }

    private static int checkAllFilters(String message) {
        Records one = record("s", message, "");
        int matches = 0;
        for (String wanted : VALUES) {
            for (boolean ignoresCase : List.of(false, true)) {
                EntryFilter filter =
                        EntryFilter.of(List.of("\u00e9.b=" + wanted), List.of(), Optional.empty(), ignoresCase);
                if (filter.matches(one, 0)) {
                    matches++;
                    assertThat(passes(filter.terms(), one))
                            .as("%s for %s", message, wanted)
                            .isTrue();
                }
            }
        }
        return matches;
    }

    @ParameterizedTest
    @CsvSource({"a=1, ada, true", "a=2, ada, false", "b=1, ada, false", "a=1, bob, false"})
    void shouldRuleOutOtherValuesPathsAndWriters(String where, String by, boolean isPassed) {
        EntryFilter filter = EntryFilter.of(List.of(where), List.of("any text"), Optional.of(by), false);

        assertThat(passes(filter.terms(), record("s", "{\"a\":1,\"b\":2}", "ada")))
                .isEqualTo(isPassed);
    }

    @ParameterizedTest
    @CsvSource({
        "acme:user-7, acme:, true",
        "acme:user-7, acme:user-7, true",
        "acme:user-7, acme:us, true",
        "acme:user-7, other, true",
        "acme:user-7, other:, false",
        "acme:user-7, acme:cart-, false",
        "a.b.c.d.e.f.g.h, a.b.c.d.e.f.g., true"
    })
    void shouldRuleOutPrefixesUpToTheirLastSeparator(String stream, String prefix, boolean isPassed) {
        assertThat(passes(Terms.ofPrefix(prefix), record(stream, "m", ""))).isEqualTo(isPassed);
    }

    @Test
    void shouldLetAMessageBeyondTheLimitsHaveEveryValue() {
        String many = IntStream.range(0, 20 * Terms.MAX_VALUES)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(",", "[", "]"));
        TermQuery other = EntryFilter.of(List.of("z=1"), List.of(), Optional.empty(), false)
                .terms();

        for (String message : List.of(
                many,
                "{\"" + "n".repeat(Terms.MAX_PATH_CHARS) + "\":1}",
                "{\"a\":\"" + "v".repeat(Terms.MAX_MESSAGE_BYTES) + "\"}")) {
            assertThat(passes(other, record("s", message, ""))).isTrue();
            assertThat(termsOf(record("s", message, ""))).hasSizeLessThan(Terms.MAX_VALUES + 5);
        }
    }

    private static Records record(String stream, String message, String writer) {
        return SampleRecords.records(List.of(
                new Entry(0, 1, 0, 0, "", stream, RecordFormat.UNKNOWN_PREVIOUS, message, Entry.Kind.MESSAGE, writer)));
    }

    private static Set<Integer> termsOf(Records one) {
        Set<Integer> terms = new HashSet<>();
        Terms.of(one, 0, terms::add);
        return terms;
    }

    private static boolean passes(TermQuery query, Records one) {
        BitSet block = BitSet.valueOf(new long[] {1});
        query.narrow(block, (some, term) -> some.set(0, termsOf(one).contains(term)));
        return block.get(0);
    }
}
