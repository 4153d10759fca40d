package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.mutants.Mutant;
import io.replicatedlog.mutants.MutantContract;
import io.replicatedlog.mutants.ProductCopy;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fault of each {@link Mutant} is found: by its directed test if it has one, otherwise by the simulation. */
class MutantTest extends MutantContract {

    /** Writes the seeds that were found into the files of the mutants. */
    private static final boolean REWRITES_HINTS = Boolean.getBoolean("mutants.rewrite");

    /** Requires the simulation to find the mutants that have a directed test, too. */
    private static final boolean SIMULATES_ALL = Boolean.getBoolean("mutants.rare");

    /** The limit of a search. A mutant that one seed in 100 catches escapes less than once in 20,000 searches. */
    private static final int SEEDS = SIMULATES_ALL ? 10_000 : 1_000;

    private static final Map<Mutant, Integer> FOUND = new ConcurrentHashMap<>();

    /** The runs that have passed without a mutant, by their kind and seed. */
    private static final Map<String, Simulation.Report> PASSED = new ConcurrentHashMap<>();

    @Override
    protected String folder() {
        return "core/src/test/resources/mutants";
    }

    @AfterAll
    static void rewriteHints() throws IOException {
        if (REWRITES_HINTS) {
            for (Map.Entry<Mutant, Integer> found : FOUND.entrySet()) {
                found.getKey().writeHint(found.getValue());
            }
        }
    }

    /** Otherwise the first seed would seem to catch every mutant. */
    @Tag("exhaustive")
    @Test
    void shouldFindNothingInAnUnchangedCopy(@TempDir Path directory) throws Exception {
        try (ProductCopy unchanged = ProductCopy.with(List.of(), directory)) {
            assertThat(simulate(unchanged, Kind.STREAMS, 0)).isEmpty();
        }
    }

    @Override
    protected void assertCaught(Mutant mutant, ProductCopy mutated, Path empty) throws Exception {
        if (mutant.test().isPresent()) {
            super.assertCaught(mutant, mutated, empty);
        }
        if (mutant.test().isEmpty() || SIMULATES_ALL) {
            int seed = search(mutant, mutated);
            requirePassWithoutMutant(Kind.valueOf(mutant.kind()), seed);
            FOUND.put(mutant, seed);
        }
    }

    /** Runs the simulation up to its first violation, and returns that. */
    private static Optional<Throwable> simulate(ProductCopy copy, Kind kind, long seed)
            throws ReflectiveOperationException {
        Class<?> kinds = copy.loadClass(Kind.class.getName());
        Method run = copy.loadClass(Simulation.class.getName()).getDeclaredMethod("run", kinds, Random.class);
        run.setAccessible(true);
        try {
            run.invoke(null, kinds.getEnumConstants()[kind.ordinal()], new Random(seed));
            return Optional.empty();
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException || e.getCause() instanceof AssertionError) {
                return Optional.of(e.getCause());
            }
            throw e;
        }
    }

    /** Returns a seed that fails: the hint if it still does, otherwise the lowest one. */
    private static int search(Mutant mutant, ProductCopy mutated) throws ReflectiveOperationException {
        int[] seeds = IntStream.concat(IntStream.of(mutant.hint()), IntStream.range(0, SEEDS))
                .distinct()
                .toArray();
        for (int seed : seeds) {
            Optional<Throwable> violation = simulate(mutated, Kind.valueOf(mutant.kind()), seed);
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
