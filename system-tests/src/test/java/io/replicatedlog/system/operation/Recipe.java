package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.ProcessFamily;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of a page, and its documented output.
 *
 * @param script for bash
 * @param output {@code …} matches any text within its line; a line that is only {@code …} matches any lines, or none.
 *     {@link VaryingValues} match any value of their kind
 */
record Recipe(String script, String output) {

    private static final Pattern RECIPE =
            Pattern.compile("```sh\n((?:(?!```).)*)```\n\n```text\n(.*?)```", Pattern.DOTALL);

    /** The pages show one response per line, although curl prints no line end between them. */
    private static final String LINE_END = "(?:[ \\t\\r]*\n|(?<=})(?=\\{))";

    /** The recipes of a page, in their order. */
    static List<Recipe> of(Path page) throws IOException {
        Matcher recipes = RECIPE.matcher(Files.readString(page));
        return recipes.results()
                .map(recipe -> new Recipe(recipe.group(1), recipe.group(2)))
                .toList();
    }

    /** Kills the processes whose ids a recipe has written into a file, and their children. */
    static void kill(Path pids) throws IOException {
        List<ProcessHandle> all = Files.readAllLines(pids).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .flatMap(node -> Stream.concat(Stream.of(node), node.descendants()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> all.stream().allMatch(one -> one.info().command().isEmpty()));
    }

    /**
     * Runs the script and compares its output. A failure kills all processes that the script has started.
     *
     * @param bash has the working directory and the environment
     */
    void cook(ProcessBuilder bash) throws IOException, InterruptedException {
        bash.command("bash", "-euo", "pipefail", "-c", script);
        // On a slow machine, ./cluster says what it waits for. That line can follow an answer without a line end.
        output(bash, printed -> {
            save(bash.environment().getOrDefault("SCRIPT", script), printed);
            assertMatches(printed.replaceAll("(?m)(^|(?<=}))Waiting: .*\n", ""));
        });
    }

    /** Keeps the real output, to paste into the page. Tests that wrap a page's commands pass them as {@code SCRIPT}. */
    private void save(String commands, String printed) {
        try {
            Path folder = Files.createDirectories(Path.of("target", "recipes"));
            Files.writeString(
                    folder.resolve(Integer.toHexString((commands + output).hashCode()) + ".txt"),
                    "```sh\n" + commands.stripTrailing() + "\n```\n\n```text\n" + printed.stripTrailing() + "\n```\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a program that must succeed, and returns its output. A failure kills all processes that the program has started. */
    static String output(ProcessBuilder builder) throws IOException, InterruptedException {
        return output(builder, printed -> {});
    }

    private static String output(ProcessBuilder builder, Consumer<String> check)
            throws IOException, InterruptedException {
        Path file = Files.createTempFile(
                "output", ".txt"); // processes that the program leaves running would keep a pipe open
        try {
            ProcessFamily processes =
                    ProcessFamily.start(builder.redirectErrorStream(true).redirectOutput(file.toFile()));
            try {
                int status = processes.first().waitFor();
                String output = Files.readString(file, StandardCharsets.UTF_8);
                assertThat(status).as(output).isZero();
                check.accept(output);
                return output;
            } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
                processes.kill();
                throw e;
            }
        } finally {
            Files.delete(file);
        }
    }

    /** Ignores white space around the output, and at the end of a line. */
    void assertMatches(String printed) {
        String lines = output.strip().lines().map(Recipe::pattern).collect(joining());
        assertThat(printed + "\n").as(script).matches("\\s*" + lines + "\\s*");
    }

    private static String pattern(String line) {
        return "…".equals(line)
                ? "(?s:.*\n)?"
                : Stream.of(line.split("…", -1)).map(VaryingValues::pattern).collect(joining("[^\\n]*", "", LINE_END));
    }
}
