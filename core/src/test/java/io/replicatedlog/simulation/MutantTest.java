package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.mutants.Mutant;
import io.replicatedlog.mutants.ProductCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fault of each {@link Mutant} is found: by its directed test if it has one, otherwise by the simulation. */
@Execution(ExecutionMode.CONCURRENT)
class MutantTest {

    /** A part of the titles of the mutants to run. */
    private static final String ONLY = System.getProperty("mutants.only", "");

    /** Writes the seeds that were found into the files of the mutants. */
    private static final boolean REWRITES_HINTS = Boolean.getBoolean("mutants.rewrite");

    /** Requires the simulation to find the mutants that have a directed test, too. */
    private static final boolean SIMULATES_ALL = Boolean.getBoolean("mutants.rare");

    /** The limit of a search. A mutant that one seed in 100 catches escapes less than once in 20,000 searches. */
    private static final int SEEDS = SIMULATES_ALL ? 10_000 : 1_000;

    private static final Map<Mutant, Integer> FOUND = new ConcurrentHashMap<>();

    /** The runs that have passed without a mutant, by their kind and seed. */
    private static final Map<String, Simulation.Report> PASSED = new ConcurrentHashMap<>();

    /** The directed tests that have passed without a mutant, with their times. Many mutants share one. */
    private static final Map<String, Duration> PASSED_TESTS = new ConcurrentHashMap<>();

    @TempDir
    private Path directory;

    static Stream<Mutant> mutants() throws IOException {
        return Mutant.all().filter(mutant -> mutant.title().contains(ONLY));
    }

    @AfterAll
    static void rewriteHints() throws IOException {
        if (REWRITES_HINTS) {
            for (Map.Entry<Mutant, Integer> found : FOUND.entrySet()) {
                found.getKey().writeHint(found.getValue());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void shouldFindTheLinesThatItChanges(Mutant mutant) throws IOException {
        assertThat(mutant.plant(directory)).hasSameSizeAs(mutant.changes().keySet());
    }

    /** Otherwise the first seed would seem to catch every mutant. */
    @Tag("exhaustive")
    @Test
    void shouldFindNothingInAnUnchangedCopy() throws Exception {
        try (ProductCopy unchanged = ProductCopy.with(List.of(), directory)) {
            assertThat(unchanged.simulate(Kind.STREAMS, 0)).isEmpty();
        }
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("mutants")
    void shouldBeCaught(Mutant mutant, @TempDir Path empty) throws Exception {
        try (ProductCopy mutated = ProductCopy.with(mutant.plant(directory), directory)) {
            if (mutant.test().isPresent()) {
                String test = mutant.test().get();
                // A fault can make a test wait forever. A test that is only slow must not seem to catch it.
                Duration limit = timeWithoutMutant(test, empty).multipliedBy(3).plusMinutes(1);
                assertThat(mutated.test(test, limit))
                        .as("the failure of %s", test)
                        .isPresent();
            }
            if (mutant.test().isEmpty() || SIMULATES_ALL) {
                int seed = search(mutant, mutated);
                requirePassWithoutMutant(mutant.kind(), seed);
                FOUND.put(mutant, seed);
            }
        }
    }

    /** Fails unless the test passes. */
    private static synchronized Duration timeWithoutMutant(String test, Path empty)
            throws IOException, ClassNotFoundException {
        if (!PASSED_TESTS.containsKey(test)) {
            try (ProductCopy unchanged = ProductCopy.with(List.of(), empty)) {
                long startNs = System.nanoTime();
                assertThat(unchanged.test(test, Duration.ofMinutes(20)))
                        .as("%s without the mutant", test)
                        .isEmpty();
                PASSED_TESTS.put(test, Duration.ofNanos(System.nanoTime() - startNs));
            }
        }
        return PASSED_TESTS.get(test);
    }

    /** Returns a seed that fails: the hint if it still does, otherwise the lowest one. */
    private static int search(Mutant mutant, ProductCopy mutated) throws ReflectiveOperationException {
        int[] seeds = IntStream.concat(IntStream.of(mutant.hint()), IntStream.range(0, SEEDS))
                .distinct()
                .toArray();
        for (int seed : seeds) {
            Optional<Throwable> violation = mutated.simulate(mutant.kind(), seed);
            if (violation.isPresent()) {
                System.out.printf(
                        "Mutant \"%s\" (hint %d) is caught by seed %d: %.150s%n",
                        mutant, mutant.hint(), seed, violation.get().toString().replaceAll("\\s+", " "));
                return seed;
            }
        }
        throw new AssertionError("None of " + SEEDS + " seeds catches \"" + mutant + "\"");
    }

    private static void requirePassWithoutMutant(Kind kind, int seed) {
        if (seed >= Seeds.of(SimulationTest.SEEDS)) { // SimulationTest runs the lower ones
            try {
                PASSED.computeIfAbsent(kind + " " + seed, any -> Simulation.run(kind, new Random(seed)));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(kind + " fails with seed " + seed + " without the mutant, too", e);
            }
        }
    }
}
