package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check of all segments runs during all other operations of a log, and finds all damage. */
class SegmentedLogCheckTest {

    /** Three records fill a segment. */
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(120, 0);

    private static final String DAMAGED = "00000000000000000009.log";

    private final SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog log;

    @BeforeEach
    void writeTwentyEntriesAndFlipABit() throws IOException {
        log = new SegmentedLog(disk, LIMITS);
        for (int i = 0; i < 20; i++) {
            append(log, 1, "m" + (char) ('a' + i));
        }
        log.force();
        disk.flip(DAMAGED, 8 * 60);
    }

    @Test
    void shouldFindDamageWhileEntriesAreTrimmed() {
        int[] pieces = {0};

        log.verify(read -> log.trim(++pieces[0]));

        assertThat(log.start())
                .as("trimmed once for each segment, up to the damage")
                .isEqualTo(4);
        assertDamageIsFound();
    }

    @Test
    void shouldFindDamageWhileEntriesAreTruncated() {
        log.verify(truncateOnce(DAMAGED));

        assertDamageIsFound();
    }

    @Test
    void shouldIgnoreASegmentThatIsTrimmedDuringTheCheck() {
        int[] pieces = {0};

        log.verify(read -> {
            if (++pieces[0] == 4) { // the damaged segment
                log.trim(12);
            }
        });

        assertThat(log.failure()).isEmpty();
        assertThat(messages(log)).hasSize(8);
        assertThat(pieces[0]).as("the other segments were read").isEqualTo(7);
    }

    /** Removes the last entry while the segment is being read. */
    private IntConsumer truncateOnce(String segment) {
        long pieces = Segment.firstOf(segment).orElseThrow() / 3 + 1;
        int[] read = {0};
        return bytes -> {
            if (++read[0] == pieces) {
                log.truncate(19);
            }
        };
    }

    private void assertDamageIsFound() {
        assertThat(log.failure())
                .hasValueSatisfying(
                        failure -> assertThat(failure).hasMessageContaining(DAMAGED + " is damaged at offset 10"));
    }
}
