package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.refuses;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.http.ProblemType;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AppendConditionTest {

    /** A proxy that compresses a response weakens its tag, or adds a suffix. */
    @ParameterizedTest
    @CsvSource({
        "'\"26\"', 26",
        "'W/\"26\"', 26",
        "' \"26\" ', 26",
        "'\"26-gzip\"', -1",
        "'\"\"', -1",
        "'W/\"abc\"', -1",
        "'\"9999999999999999999\"', -1"
    })
    void shouldReadTheExpectedEndFromAnEntityTag(String tag, long end) {
        assertThat(end(tag)).containsExactly(end);
    }

    @Test
    void shouldAcceptAListOfEntityTags() {
        assertThat(end("\"26\", W/\"27\" ,\"x\"")).containsExactly(26L, 27L, -1L);
        assertThat(AppendCondition.parse(List.of(), List.of(), List.of("\"1\"", "\"2\""))
                        .expectedEnds())
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldExpectNoEndWithoutAnEntityTag() {
        assertThat(end("*")).isEmpty();
        assertThat(AppendCondition.parse(List.of(), List.of(), List.of()).expectedEnds())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "26", "\"26", "w/\"26\"", "\"2 6\"", "\"26\" \"27\"", "\"26\", 27", "\"26\", *", ","})
    void shouldRefuseAnInvalidEntityTag(String value) {
        refuses(ProblemType.INVALID_CONDITION, () -> end(value));
    }

    @Test
    void shouldReadTheEndBeforeTheFirstAttempt() {
        assertThat(since(List.of("k"), " 17 ")).hasValue(17);
        assertThat(AppendCondition.parse(List.of("k"), List.of(), List.of()).since())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "\"17\"", "17, 18", "end", "9999999999999999999"})
    void shouldRefuseAnInvalidOffset(String value) {
        refuses(ProblemType.INVALID_CONDITION, () -> since(List.of("k"), value));
    }

    @Test
    void shouldRefuseTheEndBeforeTheFirstAttemptWithoutAKeyOrTwice() {
        refuses(ProblemType.INVALID_CONDITION, () -> since(List.of(), "17"));
        refuses(ProblemType.INVALID_CONDITION, () -> since(List.of("k"), "17", "18"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"k|k", "a b", "\"a", ""})
    void shouldRefuseAnythingButOneValidKey(String values) {
        refuses(
                ProblemType.INVALID_CONDITION,
                () -> AppendCondition.parse(List.of(values.split("\\|")), List.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a\\b | a\\b
            a b  | "a b"
            a"b  | "a\\"b"
            """)
    void shouldQuoteAKeyOnlyIfItNeedsThat(String key, String header) {
        assertThat(AppendCondition.asHeader(key)).isEqualTo(header);
    }

    private static OptionalLong since(List<String> keys, String... sinces) {
        return AppendCondition.parse(keys, List.of(sinces), List.of()).since();
    }

    private static Set<Long> end(String ifMatch) {
        return AppendCondition.parse(List.of(), List.of(), List.of(ifMatch)).expectedEnds();
    }
}
