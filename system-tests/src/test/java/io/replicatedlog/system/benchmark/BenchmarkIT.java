package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.OutsidePrograms;
import jakarta.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the benchmark works, not how fast anything is. */
@Alone
@OutsidePrograms
class BenchmarkIT {

    @Test
    void shouldMeasureAppendsBesideTheCeiling() {
        assumeTrue(Command.succeeds("which", "wrk"), "wrk is installed");

        List<JsonObject> rows = AppendBenchmark.measureBesideTheCeiling(
                "memory", LibertyNode.QUICK_COMPILER + " -Xmx4g", 1, 1, List.of(4), List.of(100));

        assertThat(rows).extracting(row -> row.getInt("w")).containsExactly(0, 0, 1, 2, 3);
        assertThat(rows).allSatisfy(row -> {
            assertThat(row.getJsonNumber("requestsPerSecond").doubleValue()).isPositive();
            assertThat(row.getJsonNumber("p50Ms").doubleValue()).isPositive();
            assertThat(row.getInt("errors")).isZero();
            assertThat(row.getJsonArray("cpuSecondsPer1000")).hasSize(3);
            assertThat(row.getJsonNumber("allocatedBytesEach").doubleValue()).isPositive();
            boolean appends = row.getInt("w") > 0;
            assertThat(row.getJsonNumber("callsPerSecond").doubleValue() > 0).isEqualTo(appends);
        });
    }
}
