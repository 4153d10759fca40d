package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for the manual as a whole. */
class ManualTest {

    private static final Path TESTS = Path.of("system-tests/src/test/java/io/replicatedlog/system/operation");

    /** The tests that run a page's examples in place of {@code DocumentsIT}. */
    private static final Map<String, String> RUN_BY = Map.of(
            "operate/access-control.md", "SecureManualIT",
            "start/command-line.md", "OnlyTheJarIT",
            "start/first-service.md", "FirstServiceIT",
            "operate/production.md", "SecureManualIT",
            "operate/security.md", "SecureManualIT",
            "start/tutorial.md", "TutorialIT");

    static List<String> pages() throws IOException {
        try (var files = Files.walk(Path.of("docs"))) {
            return files.map(file -> Path.of("docs").relativize(file).toString())
                    .filter(name -> name.endsWith(".md") && !name.equals("README.md"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldBeInTheIndex(String page) throws IOException {
        assertThat(text("docs/README.md")).contains("](" + page + ")");
    }

    @Test
    void shouldRunEveryExampleThatShowsItsOutput() throws IOException {
        for (String page : pages()) {
            if (text("docs/" + page).contains("```\n\n```text\n")) {
                assertThat(Files.readString(TESTS.resolve(RUN_BY.getOrDefault(page, "DocumentsIT") + ".java")))
                        .as(page)
                        .containsAnyOf("\"docs/" + page + "\"", "\"" + page.replace(".md", ", "));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldNameReleasesAndNoCommits(String page) throws IOException {
        assertThat(text("docs/" + page))
                .doesNotContain(
                        "197f5b3", "67b963b", "0b6fb25", "2b20664", "baf8c3c", "f84037f", "6a71028", "b529668",
                        "6fa5578");
    }

    /** The linters and {@code PackagedClientsIT} check the files. */
    @ParameterizedTest
    @ValueSource(strings = {"python/shipping.py", "node/shipping.js"})
    void shouldShowTheExamplesAsTheyAre(String file) throws IOException {
        assertThat(text("docs/start/first-service.md")).contains("\n" + text("examples/shipping/" + file) + "```");
    }

    @Test
    void shouldHaveOneVersion() throws IOException {
        String version = Pattern.compile("<version>(.*)</version>")
                .matcher(text("pom.xml"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        assertThat(text("CHANGELOG.md").lines().filter(line -> line.matches("## \\d.*")))
                .first()
                .isEqualTo("## " + version);
        assertThat(text("Containerfile")).contains("image.version=\"" + version + "\"");
        assertThat(text("docs/start/first-service.md"))
                .contains(
                        "<version>" + version + "</version>",
                        "replicated-log-" + version + ".jar",
                        "replicated-log-" + version + ".tgz");
        assertThat(text("docs/develop/java-client.md")).contains("<version>" + version + "<", "starter:" + version);
        assertThat(text("docs/develop/testing.md")).contains("<version>" + version + "<");
        for (String service : List.of("orders", "billing", "shipping")) {
            assertThat(text("examples/services/" + service + "/pom.xml"))
                    .contains("<replicated-log.version>" + version + "<");
        }
        assertThat(text("clients/node/package.json")).contains("\"version\": \"" + version + "\"");
        assertThat(text("clients/python/pyproject.toml"))
                .contains("version = \"" + version.replace("-SNAPSHOT", ".dev0") + "\"");
        assertThat(List.of(text("README.md"), text("docs/start/command-line.md"), text("docs/operate/upgrade.md")))
                .allMatch(page -> page.contains("replicated-log-" + version + ".jar"));
    }

    private static String text(String file) throws IOException {
        return Files.readString(Path.of(file));
    }
}
