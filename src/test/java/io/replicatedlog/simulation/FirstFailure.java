package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;

/** Searches the first seed whose run fails with the classes of a mutant, in a process that loads these classes first. */
final class FirstFailure {

    private FirstFailure() {}

    /**
     * Runs the simulation with one seed after the other.
     *
     * @param mutant the directory of its classes
     * @return the first seed that fails; -1 if there is none
     */
    static long search(Path mutant, Kind kind, int firstSeed, int seeds) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1", // most mutants need a few seeds: too short for the second compiler
                        "-cp",
                        mutant + File.pathSeparator + System.getProperty("java.class.path"),
                        FirstFailure.class.getName(),
                        kind.name(),
                        String.valueOf(firstSeed),
                        String.valueOf(seeds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = process.inputReader()) {
            String seed = output.readLine();
            assertThat(seed).as("the output of the process").isNotNull();
            return Long.parseLong(seed);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Prints the result of {@link #search}. */
    public static void main(String[] arguments) {
        int first = Integer.parseInt(arguments[1]);
        for (int seed = first; seed < first + Integer.parseInt(arguments[2]); seed++) {
            try {
                Simulation.run(Kind.valueOf(arguments[0]), new Random(seed));
            } catch (RuntimeException | AssertionError e) {
                System.out.println(seed);
                return;
            }
        }
        System.out.println(-1);
    }
}
