package io.replicatedlog.released;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The pages for users in this checkout. They decide what belongs in a {@link ReleasedList}. */
public final class Manual {

    private static final Path INTERNALS = Recording.ROOT.resolve("docs/internals");
    private static final Pattern PACKAGE = Pattern.compile("io\\.replicatedlog\\.((?:[a-z]+\\.)*[a-z]+)\\.[A-Z]");
    private static final String PAGES = read();
    private static final String PUBLIC_API = Text.of(INTERNALS.resolve("modules.md"))
            .split("(?m)^## Public API$")[1]
            .split("(?m)^## ")[0]
            .lines()
            .filter(row -> row.startsWith("|"))
            .collect(joining());
    private static final Map<String, Boolean> SHOWN = new ConcurrentHashMap<>();

    private Manual() {}

    /** Returns whether a page contains the name, other than as a part of a longer name or as the parent of a path. */
    public static boolean shows(String name) {
        return SHOWN.computeIfAbsent(name, any -> contains(PAGES, name));
    }

    /** Returns whether a page names the setting, either as a property or as an environment variable. */
    public static boolean showsSetting(String name) {
        return shows(name) || shows(variable(name));
    }

    /** The environment variable that sets a property. */
    public static String variable(String property) {
        return property.toUpperCase(Locale.ROOT).replaceAll("\\W", "_");
    }

    /** Returns whether the table "Public API" of the module map lists each of the project's packages that the line mentions. */
    public static boolean showsPackagesOf(String line) {
        return PACKAGE.matcher(line).results().allMatch(found -> PUBLIC_API.contains("`" + found.group(1) + "`"));
    }

    static boolean contains(String text, String name) {
        String before = Character.isLetterOrDigit(name.charAt(0)) ? "(?<![\\w-])" : "(?<![\\w.-])";
        String after = name.startsWith("/") ? "(?![\\w-]|[./]\\w)" : "(?![\\w-])";
        return text.contains(name)
                && Pattern.compile(before + Pattern.quote(name) + after)
                        .matcher(text)
                        .find();
    }

    private static String read() {
        try (Stream<Path> docs = Files.walk(Recording.ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md", "kube/README.md", "src/main/resources/META-INF/openapi.yaml")
                                    .map(Recording.ROOT::resolve),
                            docs.filter(page -> page.toString().endsWith(".md") && !page.startsWith(INTERNALS)))
                    .map(Text::of)
                    .collect(joining("\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
