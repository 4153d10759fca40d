package io.replicatedlog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Links between pages, and references from other files to pages, lead to something that exists. */
class DocumentsTest {

    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#]*)(#[^)]*)?\\)");
    private static final Pattern REFERENCE =
            Pattern.compile("(?<!META-INF/)\\b(docs/[a-z-]+\\.md|[A-Z]+\\.md)(#[a-z-]+)?");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    static Stream<Path> pages() throws IOException {
        return files(
                ".md",
                "docs",
                "kube",
                "README.md",
                "CONTRIBUTING.md",
                "CHANGELOG.md",
                "SECURITY.md",
                "examples/services/README.md",
                "examples/shop/README.md");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldLinkToWhatExists(Path page) {
        assertThat(LINK.matcher(text(page)).results()).allSatisfy(link -> {
            Path target = link.group(1).isEmpty()
                    ? page
                    : page.resolveSibling(link.group(1)).normalize();
            assertExists(target, link.group(2));
        });
    }

    @Test
    void shouldReferToWhatExists() throws IOException {
        Stream<Path> others = Stream.concat(
                files(
                        "",
                        "src/main",
                        "store/src",
                        "src/test/java",
                        "system-tests/src",
                        "test-fixtures/src",
                        "store-tests/src",
                        "common/src",
                        "clients/java/src",
                        "monitoring",
                        "kube",
                        "scripts"),
                Stream.of(
                                "cluster",
                                "lab",
                                "compose.yaml",
                                "compose.tls.yaml",
                                "compose.secure.yaml",
                                "pom.xml",
                                "src/pom.xml")
                        .map(Path::of));

        assertThat(others)
                .allSatisfy(file -> assertThat(REFERENCE.matcher(text(file)).results())
                        .allSatisfy(reference -> assertExists(Path.of(reference.group(1)), reference.group(2))));
    }

    private static void assertExists(Path target, String anchor) {
        assertThat(target).exists();
        if (anchor != null) {
            assertThat(anchors(target)).contains(anchor);
        }
    }

    /** The anchors that code hosts make of headings. */
    private static Set<String> anchors(Path page) {
        return HEADING.matcher(text(page))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> "#" + heading.replaceAll("[^a-z0-9 -]", "").replace(' ', '-'))
                .collect(toSet());
    }

    private static Stream<Path> files(String suffix, String... places) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String place : places) {
            try (Stream<Path> found = Files.walk(Path.of(place))) {
                found.filter(file ->
                                Files.isRegularFile(file) && file.toString().endsWith(suffix))
                        .forEach(files::add);
            }
        }
        return files.stream();
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
