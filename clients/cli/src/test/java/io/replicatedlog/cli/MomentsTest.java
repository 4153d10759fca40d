package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.cli.shell.Moments;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MomentsTest {

    private final List<String> notes = new ArrayList<>();

    /** The day after the clocks were set back. */
    private final Moments moments =
            new Moments(ZonedDateTime.parse("2026-10-26T00:30+01:00[Europe/Berlin]"), notes::add);

    @ParameterizedTest
    @CsvSource({
        "today, 2026-10-26T00:00:00+01:00",
        "Yesterday, 2026-10-25T00:00:00+02:00",
        "2026-07-01, 2026-07-01T00:00:00+02:00",
        "2026-12-24 18:00, 2026-12-24T18:00:00+01:00",
        "2026-12-24T18:00:30, 2026-12-24T18:00:30+01:00",
        "2026-03-29 02:30, 2026-03-29T03:30:00+02:00",
        "7d, 2026-10-19T01:30:00+02:00"
    })
    void shouldTakeALocalTimeAndSayWhichInstantThatIs(String text, String instant) {
        assertThat(moments.parse(text)).isEqualTo(OffsetDateTime.parse(instant));
        assertThat(notes)
                .singleElement()
                .asString()
                .startsWith(text + " means ")
                .endsWith(instant);
    }

    @Test
    void shouldSayAnAgeInWordsAndNothingAboutAnInstant() {
        moments.parse("2026-12-24T18:00:00Z");
        moments.parse("2026-12-24 18:00-05:00");
        moments.parse("7m");

        assertThat(notes).containsExactly("7m means 7 minutes ago, 2026-10-26T00:23:00+01:00");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2026", "2026-02-30", "24.12.2026", "1w", "-7d", "2026-12-24T25:00"})
    void shouldRefuseAnythingElseWithExamples(String text) {
        assertThatThrownBy(() -> moments.parse(text)).hasMessageContaining("yesterday, or an age like 7d");
    }
}
