package io.replicatedlog.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.SamplePrimary;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Regular retention by size, with segments larger and smaller than the limit. */
class RetainedBytesTest {

    private static final int SEEDS = 30;
    private static final int RUNS = 20;
    private static final int KEPT_BYTES = 5_000;

    @Test
    void shouldKeepTheConfiguredBytesOfALogInFiles() {
        Seeds.each(SEEDS, random -> {
            SimulatedDisk disk = new SimulatedDisk();
            SegmentedLog.Limits limits = new SegmentedLog.Limits(random.nextBoolean() ? 1_000_000 : 2_000, 0);
            for (long epoch = 1; epoch < 4; epoch++) {
                try (SegmentedLog log = new SegmentedLog(disk, limits)) {
                    appendAndTrim(random, primaryOf(log, epoch));
                }
            }
        });
    }

    @Test
    void shouldKeepTheConfiguredBytesOfALogInMemory() {
        Seeds.each(SEEDS, random -> appendAndTrim(random, primaryOf(new InMemoryLog(1_000_000), 1)));
    }

    @Test
    void shouldTrimOnceWithoutNewAppends() throws IOException {
        SamplePrimary node = primaryOf(new SegmentedLog(new SimulatedDisk(), new SegmentedLog.Limits(1_000_000, 0)), 1);
        for (int i = 0; i < 20; i++) {
            append(node, "x".repeat(1_000));
        }
        Retention retention = retention(node);
        retention.run();
        long start = node.log.start();

        for (int run = 0; run < 10; run++) {
            retention.run();
        }

        assertThat(start).isBetween(15L, 16L);
        assertThat(node.log.start()).isEqualTo(start);
    }

    private static void appendAndTrim(Random random, SamplePrimary node) {
        Retention retention = retention(node);
        for (int run = 0; run < RUNS; run++) {
            for (int appends = random.nextInt(20); appends > 0; appends--) {
                append(node, "x".repeat(random.nextInt(random.nextInt(10) == 0 ? 3_000 : 300)));
            }
            Records before = node.log.read(node.log.start(), Integer.MAX_VALUE, Integer.MAX_VALUE);
            retention.run();
            assertKept(before, node.log.start());
        }
    }

    /** Allows a start that is less than one entry too low or too high. */
    private static void assertKept(Records before, long start) {
        long kept = before.from(start).sizeInBytes();
        if (start > before.first()) {
            assertThat(kept + before.encodedAt(start - 1).length).isGreaterThan(KEPT_BYTES);
        }
        if (start < before.end()) {
            assertThat(kept - before.encodedAt(start).length).isLessThan(KEPT_BYTES);
        }
    }

    private static SamplePrimary primaryOf(Log log, long epoch) {
        return new SamplePrimary(log).establish(new Epoch(SamplePrimary.LOG_ID, epoch));
    }

    private static void append(SamplePrimary node, String message) {
        node.append(message, 1);
        node.log.force();
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), node.log.end());
    }

    private static Retention retention(SamplePrimary node) {
        return SampleRetention.of(node, new Retention.Limits(OptionalLong.of(KEPT_BYTES), OptionalLong.empty()), null);
    }
}
