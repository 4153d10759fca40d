package io.replicatedlog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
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
            Pattern.compile("(?<!META-INF/)\\b(docs/[a-z0-9/-]+\\.md|(?:kube/)?[A-Z]+\\.md)(#[a-z0-9-]+)?");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** Build output, the state of tools, and recordings of old releases. */
    private static final Pattern NOT_SOURCE = Pattern.compile(
            "(.*/)?(target|build|dist|node_modules|venv|__pycache__|\\.(?!ci$|mvn$)[^/]+)|system-tests/released/[^/]+");

    static Stream<Path> pages() throws IOException {
        return sources().filter(DocumentsTest::isPage);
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
        Stream<Path> others = sources().filter(file -> !isPage(file));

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

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }

    private static Stream<Path> sources() throws IOException {
        List<Path> files = new ArrayList<>();
        collect(Path.of(""), files);
        return files.stream();
    }

    private static void collect(Path folder, List<Path> files) throws IOException {
        try (var children = Files.newDirectoryStream(folder)) {
            for (Path child : children) {
                if (Files.isRegularFile(child) && Files.isReadable(child)) {
                    files.add(child);
                } else if (Files.isDirectory(child, NOFOLLOW_LINKS)
                        && !NOT_SOURCE.matcher(child.toString()).matches()) {
                    collect(child, files);
                }
            }
        }
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
