package io.replicatedlog.log.segments;

import io.replicatedlog.log.LogLinearizabilityContract;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Options;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.Tag;

/** Uses segments of one entry each: readers run while a writer starts segments, forces and truncates. */
@Tag("exhaustive")
@Param(name = "offset", gen = IntGen.class, conf = "0:3")
public class SegmentedLogLinearizabilityTest extends LogLinearizabilityContract {

    public SegmentedLogLinearizabilityTest() throws IOException {
        super(new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1, 0)));
    }

    /** Uses real threads, because the model checker does not finish with this many nested locks. */
    @Override
    protected Options<?, ?> strategy() {
        return new StressOptions();
    }

    @Operation
    public long force() {
        return log.force();
    }

    @Operation
    public long durable() {
        return log.durable();
    }
}
