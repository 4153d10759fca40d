package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReleasedListTest {

    private static final List<String> RELEASED = List.of("read", "trim", "trim requires --before", "warm");

    @Test
    void shouldAllowAdditionsAndFewerRequirements() {
        assertThat(problems("", "read", "trim", "warm", "erase", "erase requires --yes"))
                .isEmpty();
    }

    @Test
    void shouldReportAMissingLineAndANewRequirement() {
        assertThat(problems("", "read", "read requires --from", "trim"))
                .containsExactly("new: read requires --from", "missing: warm");
    }

    @Test
    void shouldExcuseOnlyTheLinesThatABreakMatches() {
        String breaks = "# A comment\n\nother.txt, commands.txt | ^wa|--from | name | A reason.";

        assertThat(problems(breaks, "read", "read requires --from")).containsExactly("missing: trim");
    }

    @Test
    void shouldIgnoreTheBreaksOfOtherLists() {
        assertThat(problems("other.txt | warm | name | A reason.", "read", "trim"))
                .containsExactly("missing: warm");
    }

    @Test
    void shouldReportABreakThatExcusesNothing() {
        assertThat(problems("commands.txt | warm | name | A reason.", "read", "trim", "warm"))
                .containsExactly("this break excuses nothing: warm");
    }

    @Test
    void shouldReportAnEmptyList() {
        assertThat(ReleasedList.problems("commands.txt", List.of(), Set.of("read"), List.of()))
                .containsExactly("the list is empty");
    }

    @Test
    void shouldRecordOnlyWhatIsShownWithAllItsRequirements() {
        assertThat(ReleasedList.shown(
                        List.of("warm", "warm requires --yes", "trim requires --before", "trim"), "trim"::equals))
                .containsExactly("trim", "trim requires --before");
    }

    private static List<String> problems(String breaks, String... present) {
        return ReleasedList.problems("commands.txt", RELEASED, Set.of(present), Break.parse(breaks));
    }
}
