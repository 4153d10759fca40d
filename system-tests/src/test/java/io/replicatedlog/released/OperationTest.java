package io.replicatedlog.released;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Commands, paths and names of the last release, which operators use in scripts, manifests and dashboards. */
class OperationTest {

    /** A command with its arguments in a script's usage; the description follows on the same line or the next. */
    private static final Pattern USAGE = Pattern.compile("(?m)^  ([a-z]+(?: \\[?[-A-Z].*?)?)(?: {2,}|\\n {4})");

    /** The branch of a script that runs a command. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z]+)\\) ");

    private static final Pattern OPTION = Pattern.compile("getInteger\\(\"(bench\\.[a-z]+)\"");
    private static final Pattern PATH = Pattern.compile("(?<= )/[a-z][\\w./-]*");
    private static final Pattern INSTRUCTION = Pattern.compile("(?m)^((?:ARG|ENV|EXPOSE|VOLUME|CMD|USER [0-9]).*)");
    private static final Pattern METRIC = Pattern.compile("`(replicatedlog_[a-z_]+)\\{?([a-z,]*)}?`");
    private static final Pattern LABEL = Pattern.compile("([a-z]+)");

    /** Members of manifests whose values are used by other files. */
    private static final Set<String> NAMES = Set.of(
            "name",
            "serviceName",
            "secretName",
            "podManagementPolicy",
            "key",
            "port",
            "containerPort",
            "mountPath",
            "path",
            "replicated-log-client");

    @Test
    void shouldStillHaveEveryCommand() throws IOException {
        List<String> commands = new ArrayList<>();
        for (String script : List.of("cluster", "lab")) {
            String text = Text.of(Path.of(script));
            String usage = text.substring(text.indexOf("Usage:"), text.indexOf("\nUSAGE\n"));
            Set<String> known = found(COMMAND, text).collect(toSet());
            found(USAGE, usage)
                    .flatMap(OperationTest::prefixes)
                    .filter(command -> known.contains(command.split(" ")[0]))
                    .forEach(command -> commands.add("./" + script + " " + command));
        }
        try (Stream<Path> benchmarks =
                Files.list(Path.of("system-tests/src/test/java/io/replicatedlog/system/benchmark"))) {
            benchmarks
                    .flatMap(file -> found(OPTION, Text.of(file)))
                    .forEach(option -> commands.add("./lab bench -D" + option));
        }

        ReleasedList.assertStillThere("commands.txt", commands, OperationTest::isCommandShown);
    }

    private static boolean isCommandShown(String line) {
        String[] words = line.split(" ");
        return Manual.shows(words[0] + " " + words[1])
                && Stream.of(words).filter(word -> word.startsWith("-D")).allMatch(Manual::shows);
    }

    /** Every prefix of a command, because a command may get more arguments at its end. */
    private static Stream<String> prefixes(String command) {
        String[] words = command.split(" (?!…)");
        return IntStream.rangeClosed(1, words.length)
                .mapToObj(count -> String.join(" ", List.of(words).subList(0, count)));
    }

    @Test
    void shouldStillHaveEveryPathAndSettingOfTheImage() throws IOException {
        String file = Text.of(Path.of("Containerfile")).replace("\\\n", " ");
        Set<String> lines = new TreeSet<>();
        file.substring(file.lastIndexOf("\nFROM "))
                .lines()
                .filter(line -> line.startsWith("RUN mkdir ") || line.startsWith("COPY --from="))
                .map(line ->
                        line.replaceAll("--from=\\S+|\\S+ (?=\\S+$)", "")) // the source path belongs to another image
                .flatMap(line -> found(PATH, line))
                .forEach(lines::add);
        found(INSTRUCTION, file).flatMap(OperationTest::instruction).forEach(lines::add);
        try (Stream<Path> programs = Files.list(Path.of("distribution/container"))) {
            programs.forEach(program -> lines.add("/usr/local/bin/" + program.getFileName()));
        }

        ReleasedList.assertStillThere("image.txt", lines, line -> Manual.shows(nameInTheImage(line)));
    }

    /** The path, program, variable, port or user of a line. */
    private static String nameInTheImage(String line) {
        return line.replaceFirst("^([A-Z]+ (\\[\")?|/usr/local/bin/(?=.))", "").replaceFirst("[=\"].*", "");
    }

    /** Splits {@code ENV} and {@code EXPOSE}, which have several items in a line; the default of an {@code ARG} may change. */
    private static Stream<String> instruction(String line) {
        String name = line.substring(0, line.indexOf(' ') + 1);
        return switch (name.strip()) {
            case "ENV", "EXPOSE" ->
                Stream.of(line.substring(name.length()).split(" +")).map(name::concat);
            case "ARG" -> Stream.of(line.replaceAll("=.*", ""));
            default -> Stream.of(line);
        };
    }

    /** Kubernetes refuses to change some of these names in place; patches of other overlays refer to the others. */
    @Test
    void shouldStillHaveEveryNameInTheManifests() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("kube"))) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".yaml")).toList()) {
                names.add(file.getParent().toString());
                new Yaml().loadAll(Text.of(file)).forEach(manifest -> collect(title(file, manifest), manifest, names));
            }
        }

        ReleasedList.assertStillThere("manifests.txt", names, line -> Manual.shows(nameInTheManifests(line)));
    }

    /** The value at the end of a line, or a folder as {@code kube/README.md} names it. */
    private static String nameInTheManifests(String line) {
        return line.replaceFirst("^(.* |kube/)", "");
    }

    private static String title(Path file, Object manifest) {
        Map<?, ?> object = (Map<?, ?>) manifest;
        return object.get("metadata") instanceof Map<?, ?> metadata
                ? object.get("kind") + " " + metadata.get("name")
                : file.getParent().toString();
    }

    /** Names, ports, paths and selectors, with their place in the manifest. Other manifests do not refer to the paths of probes. */
    private static void collect(String place, Object value, Set<String> names) {
        if (value instanceof Map<?, ?> members) {
            members.forEach((key, member) -> {
                boolean isName = NAMES.contains(key) && !(key.equals("path") && place.contains("Probe"))
                        || key.toString().startsWith("app.kubernetes.io/");
                if (isName && !(member instanceof Map) && !place.contains("patches")) {
                    names.add(place + " " + key + " " + member);
                }
                collect(place + "." + key, member, names);
            });
        } else if (value instanceof List<?> elements) {
            elements.forEach(element -> collect(place, element, names));
        }
    }

    /** {@code MetricsIT} compares the page that this test reads with the metrics of nodes. */
    @Test
    void shouldStillDescribeEveryMetricWithItsLabels() {
        Set<String> metrics = new TreeSet<>();
        METRIC.matcher(Text.of(Path.of("docs/operate/monitoring.md"))).results().forEach(metric -> {
            metrics.add(metric.group(1));
            found(LABEL, metric.group(2)).forEach(label -> metrics.add(metric.group(1) + " by " + label));
        });

        ReleasedList.assertStillThere("metrics.txt", metrics, line -> Manual.shows(line.split(" ")[0]));
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(OperationTest::shown);
    }

    private static String shown(MatchResult found) {
        return found.groupCount() == 0 ? found.group() : found.group(1);
    }
}
