package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of a page, and its documented output.
 *
 * @param script for bash
 * @param output {@code …} matches any text
 */
record Recipe(String script, String output) {

    private static final Pattern RECIPE =
            Pattern.compile("```sh\n((?:(?!```).)*)```\n\n```text\n(.*?)```", Pattern.DOTALL);

    /** The recipes of a page, in their order. */
    static List<Recipe> of(Path page) throws IOException {
        Matcher recipes = RECIPE.matcher(Files.readString(page));
        return recipes.results()
                .map(recipe -> new Recipe(recipe.group(1), recipe.group(2)))
                .toList();
    }

    /**
     * Writes the command {@code replicated-log}, which runs the built jar with this folder as the home.
     *
     * @return the directory for the {@code PATH}
     */
    static Path installProgram(Path folder) throws IOException {
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Path launcher = Files.writeString(bin.resolve("replicated-log"), """
                #!/bin/sh
                exec '%s/bin/java' -XX:TieredStopAtLevel=1 -Duser.home='%s' -jar '%s' "$@"
                """.formatted(
                        System.getProperty("java.home"),
                        folder,
                        Path.of("target/replicated-log.jar").toAbsolutePath()));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        return bin;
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
     * Runs the script and compares its output.
     *
     * @param bash has the working directory and the environment
     */
    void cook(ProcessBuilder bash) throws IOException, InterruptedException {
        bash.command("bash", "-euo", "pipefail", "-c", script);
        // On a slow machine, ./cluster says what it waits for.
        assertThat(output(bash).replaceAll("(?m)^Waiting: .*\n", "")).as(script).matches(pattern(output));
    }

    /** Runs a program that must succeed, and returns its output. */
    static String output(ProcessBuilder builder) throws IOException, InterruptedException {
        Path file = Files.createTempFile(
                "output", ".txt"); // processes that the program leaves running would keep a pipe open
        try {
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(file.toFile())
                    .start();
            int status = process.waitFor();
            String output = Files.readString(file, StandardCharsets.UTF_8);
            assertThat(status).as(output).isZero();
            return output;
        } finally {
            Files.delete(file);
        }
    }

    /** The output may end with a line end or without. */
    private static Pattern pattern(String expected) {
        String regex =
                Stream.of(expected.strip().split("…", -1)).map(Pattern::quote).collect(joining(".*?"));
        return Pattern.compile("\\s*" + regex + "\\s*", Pattern.DOTALL);
    }
}
