package io.replicatedlog.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgeTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 6, 11, 12, 13, 47, 48, 49, 84})
    void shouldTakeMonthsForTheLongestThatTheCalendarHas(int months) {
        long most = LocalDate.of(2026, 1, 1)
                .datesUntil(LocalDate.of(2034, 1, 1))
                .mapToLong(day -> ChronoUnit.DAYS.between(day.minusMonths(months), day))
                .max()
                .orElseThrow();

        assertThat(Age.of(months + "mo").duration()).hasDays(most);
    }

    @Test
    void shouldKeepTheYearsOfEarlierReleases() {
        for (int years = 0; years < 1_000; years++) {
            assertThat(Age.of(years + "y").duration()).hasDays((long) Math.ceil(years * 365.25));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7", "mo", "6M", "-1d", "1.5y", "1000y", "10000mo", "forever"})
    void shouldRefuseAnotherText(String text) {
        assertThatThrownBy(() -> Age.of(text)).hasMessageContaining("a number and a unit");
    }

    @Test
    void shouldOfferBothMeaningsOfMinutes() {
        assertThatThrownBy(Age.of("6m")::unambiguous).hasMessage("m means minutes; write 6mo for months, or 360s");
        assertThat(Age.of("6mo").unambiguous().inWords()).isEqualTo("6 months");
    }
}
