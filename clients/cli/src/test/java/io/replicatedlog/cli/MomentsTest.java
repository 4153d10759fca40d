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
        "now, 2026-10-26T00:30:00+01:00",
        "2026-12-24 9:00, 2026-12-24T09:00:00+01:00",
        "yesterday 9:00, 2026-10-25T09:00:00+01:00",
        "1w, 2026-10-19T01:30:00+02:00",
        "6mo, 2026-04-25T01:30:00+02:00",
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
        moments.parse("2026-12-24T18:00:00-05:00");
        moments.parse("7m");

        assertThat(notes).containsExactly("7m means 7 minutes ago, 2026-10-26T00:23:00+01:00");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2026",
                "2026-02-30",
                "24.12.2026",
                "6M",
                "forever",
                "9:00",
                "2026-12-01-05",
                "2026-12-01 9:00+01 UTC",
                "2026-12-01 9:00-19:00",
                "-7d",
                "2026-12-24T25:00"
            })
    void shouldRefuseAnythingElseWithExamples(String text) {
        assertThatThrownBy(() -> moments.parse(text)).hasMessageContaining("yesterday, or an age like 7d");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-01 UTC",
                "2026-12-01 0:00 utc",
                "2026-12-01t00:00:00.000z",
                "2026-12-01T01:00+01",
                "2026-12-01 1:00+0100",
                "2026-12-01 01:00:00 +0100",
                "2026-12-01 01:00 UTC+1"
            })
    void shouldTakeAZoneAsPeopleAndProgramsWriteIt(String text) {
        assertThat(moments.parse(text).toInstant()).isEqualTo("2026-12-01T00:00:00Z");
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldSayThatAnApparentRangeIsAZone() {
        assertThat(moments.parse("2026-12-01 09:00-10:00").toInstant()).isEqualTo("2026-12-01T19:00:00Z");
        assertThat(notes)
                .singleElement()
                .asString()
                .contains("means 09:00 in the zone UTC-10:00")
                .endsWith("2026-12-01T20:00:00+01:00");
    }
}
