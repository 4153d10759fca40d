package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecipeTest {

    /** A slash stands for a line end. */
    @ParameterizedTest
    @CsvSource({
        "a…c, abc/",
        "a…c, ac",
        "a/…/c, a/c",
        "a/…/c, a/b//b/c",
        "…/a/…, a",
        "…, a/b",
        "…, ''",
        "'', ''",
        "a//b, a//b"
    })
    void shouldAccept(String documented, String printed) {
        compare(documented, printed);
    }

    @ParameterizedTest
    @CsvSource({"a…c, a/c", "…a, a/a", "a…, a/a", "…/a, ba", "a/…, ab", "a/…/c, ac", "a.c, abc", "'', a"})
    void shouldRefuse(String documented, String printed) {
        assertThatThrownBy(() -> compare(documented, printed)).isInstanceOf(AssertionError.class);
    }

    @ParameterizedTest
    @CsvSource({
        "1797541444512, 1800000000000, 17",
        "1797541444512001, 1800000000000002, 1800000000000",
        "2026-05-01T08:00:00Z, 2027-01-02T09:10:11.123Z, 2027-01-02",
        "20260301T020000Z, 20270102T091011Z, 20270102",
        "3f9c01d2-a7be-4c11-8d20-5b6e7f809a1b, 00000000-1111-2222-3333-444444444444, 3f9c01d2",
        "process 4711, process 8, process none",
        "shop-1/4711/3f9c01d2a7be, host/8/0123456789ab, -",
        "http://localhost:8080, http://127.0.0.1:18920, https://localhost:8080"
    })
    void shouldAcceptOnlyAValueOfTheSameKind(String documented, String sameKind, String otherKind) {
        Recipe recipe = new Recipe("", "offset 1 (" + documented + ")");

        recipe.assertMatches("offset 1 (" + sameKind + ")");
        assertThatThrownBy(() -> recipe.assertMatches("offset 1 (" + otherKind + ")"))
                .isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> recipe.assertMatches("offset 2 (" + sameKind + ")"))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void shouldAcceptAnyCompleteHash() {
        compare("a1".repeat(32), "2b".repeat(32));
        compare("x".repeat(43) + "=", "+".repeat(43) + "=");
        assertThatThrownBy(() -> compare("a1".repeat(32), "a1".repeat(31))).isInstanceOf(AssertionError.class);
    }

    @Test
    void shouldSaveTheRealOutputOfAMismatch() throws IOException {
        String word = UUID.randomUUID().toString();
        assertThatThrownBy(() -> new Recipe("echo " + word, "other").cook(new ProcessBuilder()))
                .isInstanceOf(AssertionError.class);

        try (var files = Files.list(Path.of("target", "recipes"))) {
            assertThat(files)
                    .anySatisfy(file -> assertThat(Recipe.of(file))
                            .containsExactly(new Recipe("echo " + word + "\n", word + "\n")));
        }
    }

    @Test
    void shouldNoticeAnOrderThatIsBilledTwice() throws IOException {
        Recipe recipe = Recipe.of(Path.of("docs/develop/consumers.md")).get(0);
        assertThat(recipe.output()).contains("billing order-17: placed\n", "billing order-18");
        String repeated = recipe.output().replace("billing order-18", "billing order-17: placed\nbilling order-18");

        assertThatThrownBy(() -> recipe.assertMatches(repeated)).isInstanceOf(AssertionError.class);
    }

    private static void compare(String documented, String printed) {
        new Recipe("", documented.replace('/', '\n')).assertMatches(printed.replace('/', '\n'));
    }
}
