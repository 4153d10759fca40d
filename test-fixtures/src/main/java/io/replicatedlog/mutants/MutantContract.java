package io.replicatedlog.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tests of a module find the fault of each {@link Mutant} that the module lists. */
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class MutantContract {

    /** A part of the titles of the mutants to run, or the name of their file. */
    private static final String ONLY = System.getProperty("mutants.only", "");

    /** The directed tests that have passed without a mutant, with their times. Many mutants share one. */
    private static final Map<String, Duration> PASSED_TESTS = new ConcurrentHashMap<>();

    /** The folder with the module's mutants, below the root of the project. */
    protected abstract String folder();

    Stream<Mutant> mutants() throws IOException {
        return Mutant.in(folder())
                .filter(mutant -> mutant.title().contains(ONLY) || mutant.list().endsWith(ONLY));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("mutants")
    void shouldFindTheLinesThatItChanges(Mutant mutant, @TempDir Path directory) throws IOException {
        assertThat(mutant.plant(directory)).hasSameSizeAs(mutant.changes().keySet());
    }

    @Tag("exhaustive")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("mutants")
    void shouldBeCaught(Mutant mutant, @TempDir Path directory, @TempDir Path empty) throws Exception {
        try (ProductCopy mutated = ProductCopy.with(mutant.plant(directory), directory)) {
            assertCaught(mutant, mutated, empty);
        }
    }

    /**
     * Requires that the mutant's directed test fails.
     *
     * @param empty a folder for a copy without the mutant
     */
    protected void assertCaught(Mutant mutant, ProductCopy mutated, Path empty) throws Exception {
        String test = mutant.test().orElseThrow();
        // A fault can make a test wait forever. A test that is only slow must not seem to catch it.
        Duration limit = timeWithoutMutant(test, empty).multipliedBy(3).plusMinutes(1);
        Optional<Throwable> failure = mutated.test(test, limit);
        assertThat(failure).as("the failure of %s", test).isPresent();
        System.out.printf(
                "Mutant \"%s\" is caught by %s: %.150s%n",
                mutant, test, failure.orElseThrow().toString().replaceAll("\\s+", " "));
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
}
