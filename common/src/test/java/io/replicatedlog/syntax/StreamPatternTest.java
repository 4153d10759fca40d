package io.replicatedlog.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPatternTest {

    @ParameterizedTest
    @CsvSource({
        "a, a, true, true",
        "a, ab, false, false",
        "a*, a, true, true",
        "*, '', false, false",
        "c*, consumer:a, true, false",
        "*, failed:a, true, false",
        "consumer:*, consumer:a, true, true"
    })
    void shouldCoverTheStreamsOfConsumersOnlyOnPurpose(String pattern, String stream, boolean matches, boolean covers) {
        assertThat(StreamPattern.of(pattern).matches(stream)).isEqualTo(matches);
        assertThat(StreamPattern.of(pattern).covers(stream)).isEqualTo(covers);
    }

    @ParameterizedTest
    @CsvSource({
        "*, *, true, true",
        "a*, ab*, true, true",
        "ab*, a*, false, true",
        "a, a*, false, true",
        "a*, a, true, true",
        "a, a, true, true",
        "a, ab, false, false",
        "a, ab*, false, false",
        "a*, b*, false, false",
        "c*, consumer:*, false, false"
    })
    void shouldComparePatterns(String one, String other, boolean includes, boolean overlaps) {
        assertThat(StreamPattern.of(one).includes(StreamPattern.of(other))).isEqualTo(includes);
        assertThat(StreamPattern.of(one).overlaps(StreamPattern.of(other))).isEqualTo(overlaps);
    }

    @ParameterizedTest
    @CsvSource({"*, true", "..*, true", ".., false", "'', false", "a**, false", "*a, false"})
    void shouldAllowOnlyOneAsteriskAtTheEnd(String text, boolean isValid) {
        assertThat(StreamPattern.of(text).isValid()).isEqualTo(isValid);
    }
}
