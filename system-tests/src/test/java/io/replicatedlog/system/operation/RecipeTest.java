package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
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
