package io.replicatedlog.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fault in a copy of the product's source. The files below a module's {@code test/resources/mutants} list the mutants, with
 * an empty line between two of them:
 *
 * <pre>
 * a title
 * FILE, try seed 14
 * test log.InMemoryLogTest#shouldTrim
 * --- log/InMemoryLog.java
 * -old line
 * +new line
 * </pre>
 *
 * <p>The seed and the test are optional. In the patch, lines with {@code +} replace the lines with {@code -}, and a
 * space marks unchanged lines. White space does not count. {@code @@} separates two changes of a file.
 *
 * @param list the file that lists this mutant
 * @param kind of the runs that find the fault
 * @param hint the seed to try first; an outdated one only costs time
 * @param test a directed test that fails with a fault which few seeds show
 */
public record Mutant(
        Path list, String title, String kind, int hint, Optional<String> test, Map<Path, List<List<String>>> changes) {

    private static final List<Path> SOURCES = Stream.of("core/src", "src", "store/src", "common/src")
            .map(module -> ProjectRoot.resolve(module + "/main/java/io/replicatedlog"))
            .toList();
    private static final String HINT = ", try seed ";
    private static final String TEST = "test ";

    /** @param folder below the root of the project */
    public static Stream<Mutant> in(String folder) throws IOException {
        List<Mutant> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(ProjectRoot.resolve(folder))) {
            for (Path file : files.sorted().toList()) {
                for (String fault : Files.readString(file).strip().split("\n\n")) {
                    all.add(parse(file, fault.lines().toList()));
                }
            }
        }
        return all.stream();
    }

    private static Mutant parse(Path list, List<String> lines) {
        String[] kind = lines.get(1).split(HINT);
        Optional<String> test = Optional.of(lines.get(2))
                .filter(line -> line.startsWith(TEST))
                .map(line -> line.substring(TEST.length()));
        Map<Path, List<List<String>>> changes = new LinkedHashMap<>();
        List<List<String>> ofFile = null;
        for (String line : lines.subList(test.isPresent() ? 3 : 2, lines.size())) {
            if (line.startsWith("--- ")) {
                ofFile = new ArrayList<>(List.of(new ArrayList<>()));
                changes.put(source(line.substring(4)), ofFile);
            } else if (line.equals("@@")) {
                ofFile.add(new ArrayList<>());
            } else {
                ofFile.getLast().add(line);
            }
        }
        int hint = kind.length > 1 ? Integer.parseInt(kind[1]) : 0;
        return new Mutant(list, lines.get(0), kind[0], hint, test, changes);
    }

    private static Path source(String name) {
        return SOURCES.stream()
                .map(module -> module.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No module has the file " + name));
    }

    /** Replaces the hint in the file that lists this mutant. */
    public void writeHint(int seed) throws IOException {
        List<String> lines = Files.readAllLines(list);
        lines.set(lines.indexOf(title) + 1, kind + (seed == 0 ? "" : HINT + seed));
        Files.writeString(list, String.join("\n", lines) + "\n");
    }

    /** Writes the changed sources into a directory. */
    public List<Path> plant(Path directory) throws IOException {
        List<Path> planted = new ArrayList<>();
        for (Map.Entry<Path, List<List<String>>> file : changes.entrySet()) {
            String source = Files.readString(file.getKey());
            for (List<String> change : file.getValue()) {
                source = apply(change, source);
            }
            planted.add(Files.writeString(directory.resolve(file.getKey().getFileName()), source));
        }
        return planted;
    }

    private static String apply(List<String> change, String source) {
        String before = without('+', change);
        String anySpace = before.replaceAll("\\s", "")
                .chars()
                .mapToObj(character -> Pattern.quote(Character.toString(character)))
                .collect(Collectors.joining("\\s*"));
        List<MatchResult> places =
                Pattern.compile(anySpace).matcher(source).results().toList();
        assertThat(places).as("the places of %s", before).hasSize(1);
        return source.substring(0, places.get(0).start())
                + without('-', change)
                + source.substring(places.get(0).end());
    }

    private static String without(char mark, List<String> change) {
        return change.stream()
                .filter(line -> line.charAt(0) != mark)
                .map(line -> line.substring(1) + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return title;
    }
}
