package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ErasureOrderSimulation.ORDER;

import io.replicatedlog.Seeds;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the {@link ErasureOrderSimulation}. */
class ErasureOrderTest {

    private static final int SEEDS = 1_000;

    /** As many as the gate runs at least. */
    private static final int MUTANT_SEEDS = 50;

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant(
                        "repeat a probe regardless of erasures",
                        ORDER,
                        ParallelWindow.class,
                        "lanes.next(nowMs, erasures::allow)",
                        "lanes.next(nowMs, any -> true)"),
                new Mutant(
                        "begin an entry regardless of erasures",
                        ORDER,
                        ParallelWindow.class,
                        "isWanted.and(erasures::allow)",
                        "isWanted"),
                new Mutant(
                        "let an erasure by offset overtake its entry",
                        ORDER,
                        OpenErasures.class,
                        "entry.offset() == one.longValue()",
                        "false"));
    }

    @Test
    void shouldKeepTheOrderThroughFailuresAndOutages() {
        Seeds.each(SEEDS, random -> ErasureOrderSimulation.run(random.nextLong()));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("exhaustive")
    @Tag("mutants")
    void shouldCatch(Mutant mutant, @TempDir Path classes) throws Exception {
        mutant.assertCaughtBy(ErasureOrderSimulation.class, MUTANT_SEEDS, classes);
    }
}
