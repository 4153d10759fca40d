package io.replicatedlog.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntryFilterTest {

    private static EntryFilter where(String... conditions) {
        return EntryFilter.of(List.of(conditions), List.of(), Optional.empty(), false);
    }

    private static EntryFilter containing(String text, boolean ignoresCase) {
        return EntryFilter.of(List.of(), List.of(text), Optional.empty(), ignoresCase);
    }

    private static boolean matches(EntryFilter filter, String message) {
        return filter.matches(SampleRecords.records(0, 1, message), 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            type=refunded     | {"type":"refunded"}                        | true
            type=refunded     | { "type" : "refunded" }                    | true
            type=refunded     | {"t\\u0079pe":"r\\u0065funded"}            | true
            type=refunded     | {"type":"refunded twice"}                  | false
            type=refunded     | {"type":"Refunded"}                        | false
            type=refunded     | {"old":{"type":"refunded"}}                | false
            type=refunded     | {"type":{"is":"refunded"}}                 | false
            type=refunded     | {"types":"refunded"}                       | false
            type=refunded     | {"type":"paid","was":"refunded"}           | false
            type=refunded     | {"type":"refunded"                         | false
            type=refunded     | {"type":"refunded"} and more               | false
            type=refunded     | "type":"refunded"                          | false
            customer.id=17    | {"customer":{"a":[{}],"id":17}}            | true
            customer.id=17    | {"customer":{"id":"17"}}                   | true
            customer.id=17    | {"customer.id":17}                         | true
            customer.id=17    | {"customer":{"id":170}}                    | false
            customer.id=17    | {"customer":{"id":17.0}}                   | true
            customer.id=17    | {"customer":{},"id":17}                    | false
            n=12345678901234567890 | {"n":12345678901234567890}            | true
            n=12345678901234567890 | {"n":12345678901234567891}            | false
            n=1e999999999999  | {"n":1e999999999999}                       | true
            n=12.5            | {"n":12.50}                                | true
            n=12.50           | {"n":12.5}                                 | true
            n=12.5            | {"n":1.25E+1}                              | true
            n=12.5            | {"n":[125e-1 ]}                            | true
            n=1e2             | {"n":100}                                  | true
            n=0.00001         | {"n":1e-05}                                | true
            n=-0.0            | {"n":0}                                    | true
            n=12.5            | {"n":-12.50}                               | false
            n=12.5            | {"n":12.500000000000000001}                | false
            n=1.1             | {"n":"1.10"}                               | false
            n=007             | {"n":7}                                    | false
            n=1               | {"n":1e999999999}                          | false
            n=1e-999999999    | {"n":1e0}                                  | false
            n=1e999999999     | {"n":10e999999998}                         | true
            n=José            | {"n":"Jose\u0301"}                         | true
            n=José            | {"n":"Jose\\u0301"}                        | true
            n=Jose\u0301      | {"n":"José"}                               | true
            n=Jose            | {"n":"Jose\u0301"}                         | false
            n.é=1             | {"n":{"e\u0301":1}}                        | true
            n.e\u0301=1       | {"n":{"é":1}}                              | true
            paid=true         | {"paid":true}                              | true
            paid=false        | {"paid":true,"sent":false}                 | false
            paid=null         | {"paid":null}                              | false
            note=             | {"note":""}                                | true
            note=             | {"other":""}                               | false
            sum==1+1          | {"sum":"=1+1"}                             | true
            tags=red          | {"tags":["blue",{"a":1},"red"]}            | true
            items.sku=7       | {"items":[{"sku":6},{"sku":7}]}            | true
            name=Zoë "Z" 😀   | {"name":"Zo\\u00eb \\"Z\\" \\ud83d\\ude00"} | true
            path=a\\n         | {"path":"a\\\\n"}                          | true
            """)
    void shouldCompareTheValueAtAPath(String condition, String message, boolean isMatch) {
        assertThat(matches(where(condition), message)).isEqualTo(isMatch);
    }

    @Test
    void shouldNeedEveryCondition() {
        assertThat(matches(where("a=1", "b=2"), "\uFEFF{\r\n\"b\":2,\"a\":1}\r\n"))
                .isTrue();
        assertThat(matches(where("a=1", "b=2"), "{\"a\":[1,1],\"c\":2}")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ada@example.org | to ada@example.org.                  | false | true
            ada@example.org | {"to":"ada\\u0040example.org"}       | false | true
            ada@example.org | {"body":"{\\"to\\":\\"ada\\\\u0040example.org\\"}"} | false | true
            a/b             | {"url":"a\\/b"}                      | false | true
            C:\\new         | C:\\new                              | false | true
            ada@example.org | Ada@Example.org                      | false | false
            ada@example.org | Ada@Example.org                      | true  | true
            GRÜNE           | "gr\\u00fcne"                        | true  | true
            ΟΔΟΣ            | οδοστρωμα                            | true  | true
            istanbul        | İstanbul                           | true  | true
            STRASSE         | Straße                             | true  | true
            Müller          | Mu\u0308ller                       | true  | true
            Müller          | Mu\u0308ller                       | false | true
            a.c             | abc \\u00 \\x \\                     | false | false
            """)
    void shouldFindATextAlsoWhereItIsEscaped(String text, String message, boolean ignoresCase, boolean isMatch) {
        assertThat(matches(containing(text, ignoresCase), message)).isEqualTo(isMatch);
    }

    @Test
    void shouldSelectByWriterAndNeverAnErasedEntry() {
        Entry paid = new Entry(0, 1, 0, 0, "key", "order-1", -1, "paid", Entry.Kind.MESSAGE, "payments");
        EntryFilter payments = EntryFilter.of(List.of(), List.of(), Optional.of("payments"), false);
        Records erased = SampleRecords.records(List.of(paid.erased()));

        assertThat(payments.matches(SampleRecords.records(List.of(paid)), 0)).isTrue();
        assertThat(matches(payments, "payments")).isFalse();
        assertThat(List.of(payments, containing("paid", false), where("a=")))
                .noneMatch(filter -> filter.matches(erased, 0));
    }

    @Test
    @Timeout(20)
    void shouldTakeTooDeepANestingForTextAndNeedLittleTimeForOddMessages() {
        int depth = JsonValues.MAX_DEPTH - 1;

        assertThat(matches(where("a=1"), "[".repeat(depth) + "{\"a\":1}" + "]".repeat(depth)))
                .isTrue();
        assertThat(matches(where("a=1"), "[".repeat(depth + 1) + "{\"a\":1}" + "]".repeat(depth + 1)))
                .isFalse();
        assertThat(matches(where("a=1"), "1" + "[".repeat(1 << 20))).isFalse();
        assertThat(matches(where("a=1"), "{\"a\":{\"" + "k".repeat(1 << 19) + "\":[" + "1,".repeat(1 << 18) + "1]}}"))
                .isFalse();
        assertThat(matches(where("a=1"), "{\"a\":1" + "0".repeat(1 << 22) + "}"))
                .isFalse();
        assertThat(matches(containing("é", false), "a" + "\u0301\u0323".repeat(1 << 19)))
                .isFalse();
        assertThat(matches(containing("a", true), "\\".repeat(1 << 20))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type",
                "",
                "=a",
                "n>=5",
                "n!=5",
                "n>5",
                "type =a",
                "$.type=a",
                ".type=a",
                "items[].sku=7",
                "items[0].sku=7",
                "\"type\"=a"
            })
    void shouldRefuseAMalformedConditionWithAnExample(String condition) {
        assertThatIllegalArgumentException().isThrownBy(() -> where(condition)).withMessageContaining("type=refunded");
    }

    @Test
    void shouldRefuseWhatCouldOnlyGiveAWrongResult() {
        String[] tooMany =
                Collections.nCopies(EntryFilter.MAX_CONDITIONS + 1, "a=1").toArray(String[]::new);

        assertThatIllegalArgumentException().isThrownBy(() -> where(tooMany)).withMessageContaining("16 times");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> containing("", false))
                .withMessageContaining("needs a text");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> containing("Zo\uFFFD", false))
                .withMessageContaining("UTF-8");
    }
}
