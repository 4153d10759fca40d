package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BreakTest {

    private static final String CHANGELOG = """
            # Changelog

            ## Unreleased

            - `gained` is new.

            ### Action needed

            - Remove `first`.

            #### Services

            - Remove `second`.

            ### Thanks

            - To `somebody`.

            ## 0.2.0

            ### Action needed

            - Remove `older`.

            ## 0.1.0
            """;

    private final String changelog = Text.of(Recording.ROOT.resolve("CHANGELOG.md"));

    @Test
    void shouldFindTheUpgradeStepOfEachIntendedBreakInTheChangelog() {
        String version = Release.last().version();

        assertThat(changelog.lines()).contains("## " + version);
        assertThat(Break.ofLastRelease())
                .as("the breaks that the newest \"Action needed\" above %s does not name", version)
                .filteredOn(intended -> !intended.hasStepIn(changelog, version))
                .isEmpty();
    }

    /** No comparison would notice that a break of another list excuses nothing. */
    @Test
    void shouldBreakOnlyListsThatExist() {
        assertThat(Break.ofLastRelease())
                .flatMap(Break::lists)
                .allSatisfy(list -> assertThat(ReleasedList.file(list)).isRegularFile());
    }

    @ParameterizedTest
    @CsvSource({
        "first, 0.2.0, true",
        "second, 0.2.0, true",
        "gained, 0.2.0, false",
        "somebody, 0.2.0, false",
        "older, 0.2.0, false",
        "older, 0.1.0, false"
    })
    void shouldLookForTheStepOnlyInTheNewestActionNeeded(String name, String version, boolean isFound) {
        assertThat(named(name).hasStepIn(CHANGELOG, version)).isEqualTo(isFound);
    }

    @Test
    void shouldNotTakeAStepOfTheBrokenReleaseItself() {
        String unchanged = "# Changelog\n\n" + CHANGELOG.substring(CHANGELOG.indexOf("## 0.2.0"));

        assertThat(named("older").hasStepIn(unchanged, "0.2.0")).isFalse();
        assertThat(named("older").hasStepIn(unchanged, "0.1.0")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a.txt | x | name", "a.txt | x | name | ", "a.txt |  | name | why", "a.txt | x | y | name | why"
            })
    void shouldRejectALineWithoutExactlyFourFields(String line) {
        assertThatThrownBy(() -> Break.parse(line)).hasMessageContainingAll("a name and a reason", line);
    }

    private static Break named(String name) {
        return Break.parse("a.txt | x | " + name + " | A reason.").get(0);
    }
}
