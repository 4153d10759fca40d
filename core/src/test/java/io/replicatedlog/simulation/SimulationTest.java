package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs many clusters, each with its own faults. The log keeps all guarantees, and each cluster recovers. */
@Tag("slow")
class SimulationTest {

    /** The number of seeds for each kind. */
    static final int SEEDS = 20;

    @ParameterizedTest
    @EnumSource
    void shouldKeepAllGuarantees(Kind kind) {
        List<Simulation.Report> reports = new ArrayList<>();
        // Faults keep some clusters from reading at all, so a few seeds may not be enough.
        Seeds.each(
                SEEDS,
                () -> !haveRead(reports) || !haveOverlapped(reports),
                random -> reports.add(Simulation.run(kind, random)));

        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        reports.forEach(report -> report.faults().forEach((fault, count) -> faults.merge(fault, count, Long::sum)));
        long acknowledged = sum(reports, Simulation.Report::acknowledged);
        long reads = sum(reports, Simulation.Report::reads);
        System.out.printf(
                "simulation: %s, %d seeds, %d steps, %d acknowledged appends and %d linearizable reads each; %s%n",
                kind,
                reports.size(),
                sum(reports, Simulation.Report::steps) / reports.size(),
                acknowledged / reports.size(),
                reads / reports.size(),
                faults);
        if (!Seeds.isReplay()) {
            assertThat(acknowledged).isPositive();
            assertThat(reads).isPositive();
            assertThat(faults).containsKeys(Fault.BATCH_EARLY, Fault.ANSWER_OVERTAKEN);
            assertThat(sum(reports, Simulation.Report::entriesRead)).isPositive();
        }
    }

    private static boolean haveRead(List<Simulation.Report> reports) {
        return sum(reports, Simulation.Report::reads) > 0 && sum(reports, Simulation.Report::entriesRead) > 0;
    }

    private static boolean haveOverlapped(List<Simulation.Report> reports) {
        return reports.stream()
                .anyMatch(report ->
                        report.faults().keySet().containsAll(List.of(Fault.BATCH_EARLY, Fault.ANSWER_OVERTAKEN)));
    }

    private static long sum(List<Simulation.Report> reports, ToLongFunction<Simulation.Report> count) {
        return reports.stream().mapToLong(count).sum();
    }
}
