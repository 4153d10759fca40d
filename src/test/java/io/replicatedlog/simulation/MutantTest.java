package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation finds the fault of each {@link Mutant}. */
@Execution(ExecutionMode.CONCURRENT)
class MutantTest {

    private static final int SEEDS = 10_000;

    /** The classes of the mutant. */
    @TempDir
    private Path classes;

    static Stream<Mutant> mutants() throws IOException {
        return Mutant.all();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void shouldFindTheLinesThatItChanges(Mutant mutant) throws IOException {
        assertThat(mutant.plant(classes)).hasSameSizeAs(mutant.changes().keySet());
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("mutants")
    void shouldBeCaught(Mutant mutant) throws Exception {
        compile(mutant);

        long seed = FirstFailure.search(classes, mutant.kind(), mutant.firstSeed(), SEEDS);

        assertThat(seed).as("the seed that catches it").isNotNegative();
        assertThatNoException()
                .as("seed %d without the mutant", seed)
                .isThrownBy(() -> Simulation.run(mutant.kind(), new Random(seed)));
        System.out.println("Mutant \"" + mutant + "\" is caught by seed " + seed);
    }

    private void compile(Mutant mutant) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "-nowarn", "-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        mutant.plant(Files.createDirectory(classes.resolve("sources")))
                .forEach(source -> options.add(source.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options.toArray(String[]::new)))
                .as("the result of the compiler")
                .isZero();
    }
}
