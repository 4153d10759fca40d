package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogConcurrencyContract;
import io.replicatedlog.log.LogContract;
import io.replicatedlog.log.LogModelContract;
import io.replicatedlog.log.LogStartContract;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentedLogTest extends LogContract {

    @Override
    protected Log create() throws IOException {
        return new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1_000, 0));
    }

    @Override
    protected Log createSmall() throws IOException {
        return new SegmentedLog(new SimulatedDisk(100_000), new SegmentedLog.Limits(10_000, 1_000));
    }

    @Test
    void shouldReportTheNumberOfRemainingSegments() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog.Limits oneEntry = new SegmentedLog.Limits(1, 0);
        List<Integer> remaining = new ArrayList<>();

        try (SegmentedLog log = new SegmentedLog(disk, oneEntry, remaining::add, false)) {
            assertThat(remaining).containsExactly(0);
            for (int i = 0; i < 4; i++) {
                append(log, 1, "message");
            }
        }
        remaining.clear();
        try (SegmentedLog log = new SegmentedLog(disk, oneEntry, remaining::add, false)) {
            assertThat(log.end()).isEqualTo(4);
        }

        assertThat(remaining).containsExactly(4, 3, 2, 1, 0);
    }

    @Nested
    class StartTest extends LogStartContract {

        @Override
        protected Log create() throws IOException {
            return SegmentedLogTest.this.create();
        }
    }

    @Nested
    class ModelTest extends LogModelContract {

        private final Map<Log, SimulatedDisk> disks = new HashMap<>();

        @Override
        protected Log create() throws IOException {
            return open(new SimulatedDisk());
        }

        /** Sometimes ends the process without closing its files. */
        @Override
        protected Log reopen(Log log) throws IOException {
            if (log.end() % 2 == 0) {
                ((SegmentedLog) log).close();
            }
            return open(disks.remove(log));
        }

        private Log open(SimulatedDisk disk) throws IOException {
            Log log = new SegmentedLog(disk, new SegmentedLog.Limits(2_000, 0));
            disks.put(log, disk);
            return log;
        }
    }

    @Nested
    class ConcurrencyTest extends LogConcurrencyContract {

        @TempDir
        private Path directory;

        @Override
        protected Log create() throws IOException {
            return new SegmentedLog(new DirectoryDisk(directory), new SegmentedLog.Limits(20_000, 0));
        }
    }
}
