package io.replicatedlog.log.segments;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class DurableMarkerTest {
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(100_000, 0);

    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void shouldReadTheFileOfARelease() {
        assertThat(decode(ofRelease(7))).contains(new DurableMarker.Note(7, true, false, 0));
        assertThat(decode(Arrays.copyOf(ofRelease(7), 19))).isEmpty();
    }

    @Test
    void shouldBeginWithTheBytesThatAReleaseReads() throws IOException {
        assertThat(written(7, 5)).startsWith(ofRelease(7));
        assertThat(decode(written(7, 5))).contains(new DurableMarker.Note(7, true, false, 5));
    }

    @Test
    void shouldIgnoreTheCommittedOffsetOnceAReleaseHasWrittenTheFile() throws IOException {
        byte[] bytes = ByteBuffer.wrap(written(7, 5)).put(ofRelease(2)).array();

        assertThat(decode(bytes)).contains(new DurableMarker.Note(2, true, false, 0));
    }

    @Test
    void shouldStoreTheCommittedOffsetWithoutAFurtherForce() throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            log.storeCommitted(log::durable);
            SampleRecords.append(log, 1, "creates the file");
            log.force();
            long before = disk.forces();

            for (int i = 0; i < 10; i++) {
                SampleRecords.append(log, 1, "m");
                log.force();
                log.inspect();
            }

            assertThat(disk.forces() - before).isEqualTo(10);
            assertThat(decode(disk.content(DurableMarker.NAME))).contains(new DurableMarker.Note(11, false, false, 11));
        }
    }

    private byte[] written(long durable, long committed) throws IOException {
        try (DurableMarker marker = new DurableMarker(disk)) {
            marker.write(new DurableMarker.Note(durable, true, false, committed));
        }
        return disk.content(DurableMarker.NAME);
    }

    private static Optional<DurableMarker.Note> decode(byte[] bytes) {
        return DurableMarker.decode(ByteBuffer.wrap(bytes));
    }

    /** The marker of a lossy log, as release 0.6.0 writes it. */
    private static byte[] ofRelease(long durable) {
        ByteBuffer bytes =
                ByteBuffer.allocate(20).putInt(0x524C4432).putLong(durable).putInt(1);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, 16);
        return bytes.putInt((int) crc.getValue()).array();
    }
}
