package io.replicatedlog.cli.notices;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes one file with the licences and notices of all third-party code in the product. Fails if a library has none. */
public final class ThirdPartyNotices {

    private static final String INTRODUCTION = """
            Third-party notices for Replicated Log

            The jar and the image contain the software below, under its own licences. The source code of each part, including
            those under the Eclipse Public License (EPL), is available at the address beside it. The licence texts follow.

            The only change to Open Liberty's files is one line of the script wlp/bin/server, which is its own source code.
            The image's operating system and Java runtime come from its base image, which carries their notices.

            """;
    private static final String RULE = "=".repeat(100);

    private final Path list;
    private final StringBuilder contents = new StringBuilder(INTRODUCTION);

    /** Each text appears once, under the names of all that use it. */
    private final Map<String, Set<String>> namesByText = new LinkedHashMap<>();

    private ThirdPartyNotices(Path list) {
        this.list = list;
    }

    /**
     * @param arguments the file to write, the list of libraries, Liberty's folder, its version, and files with the class paths that
     *     are shipped
     */
    public static void main(String[] arguments) throws IOException {
        List<String> classPaths = new ArrayList<>();
        for (int i = 4; i < arguments.length; i++) {
            classPaths.add(Files.readString(Path.of(arguments[i])).strip());
        }
        ThirdPartyNotices notices = new ThirdPartyNotices(Path.of(arguments[1]));
        notices.addLibraries(ShippedJar.of(String.join(File.pathSeparator, classPaths)));
        notices.addRuntime(Path.of(arguments[2]), arguments[3]);
        Files.writeString(Path.of(arguments[0]), notices.format());
    }

    private void addLibraries(List<ShippedJar> shipped) throws IOException {
        Map<String, ListedCode> listed = ListedCode.read(list);
        for (ShippedJar jar : shipped) {
            require(listed.containsKey(jar.artifact()), jar.artifact() + " is shipped, but has no entry");
        }
        for (Map.Entry<String, ListedCode> entry : listed.entrySet()) {
            List<ShippedJar> jars = shipped.stream()
                    .filter(jar -> jar.artifact().equals(entry.getKey()))
                    .distinct()
                    .toList();
            require(!jars.isEmpty(), entry.getKey() + " is not shipped, but has an entry");
            for (ShippedJar jar : jars) {
                addLibrary(entry.getValue(), jar);
            }
        }
    }

    private void addLibrary(ListedCode library, ShippedJar jar) throws IOException {
        require(
                library.parts().isEmpty() || library.version().equals(jar.version()),
                jar.artifact() + " is now at " + jar.version() + "; check its parts, and update its version");
        List<String> own = jar.texts();
        addLine("", library, jar.version());
        own.forEach(text -> addText(library.name(), text));
        addListedText(library, !own.isEmpty());
        for (ListedCode part : library.parts()) {
            addLine("    contains ", part, part.version());
            addListedText(part, !own.isEmpty());
        }
    }

    private void addListedText(ListedCode code, boolean jarHasTexts) throws IOException {
        if (code.text().isEmpty()) {
            require(jarHasTexts, code.name() + " has no licence file in its jar, and so needs a \"text\"");
        } else {
            addText(code.name(), Files.readString(list.resolveSibling(code.text())));
        }
    }

    private void addRuntime(Path folder, String version) throws IOException {
        contents.append("Open Liberty %s (EPL-2.0), https://github.com/OpenLiberty/open-liberty\n".formatted(version))
                .append("    contains the libraries that its notices list, at the end of this file\n");
        addText("Open Liberty", Files.readString(folder.resolve("LICENSE")));
        addText("Open Liberty", Files.readString(folder.resolve("NOTICES")));
    }

    private void addLine(String prefix, ListedCode code, String version) {
        contents.append("%s%s (%s), %s\n"
                .formatted(prefix, (code.name() + " " + version).strip(), code.licence(), code.source()));
    }

    private void addText(String name, String text) {
        namesByText
                .computeIfAbsent(text.replace("\r\n", "\n").stripTrailing(), any -> new LinkedHashSet<>())
                .add(name);
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem + " in " + list);
        }
    }

    private String format() {
        StringBuilder all = new StringBuilder(contents);
        namesByText.forEach((text, names) ->
                all.append("\n%s\n%s\n%s\n\n%s\n".formatted(RULE, String.join("\n", names), RULE, text)));
        return all.toString();
    }
}
