package io.replicatedlog.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SimulatedDisk;
import io.replicatedlog.log.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An open index whose file is damaged, or whose log is replaced. The file has many blocks, so most reads do not touch the damage. */
class StreamIndexFaultsTest {

    private static final int STREAMS = 1_000;
    private static final String PART = StreamPart.name(0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Log log = new InMemoryLog(1 << 20);
    private UUID logId = new UUID(1, 1);
    private final StreamIndex index = new StreamIndex(
            log,
            log::end,
            () -> Optional.of(logId),
            Optional.of(disk),
            new StreamIndex.Limits(STREAMS, 2 * STREAMS),
            (name, offset) -> {});

    @BeforeEach
    void fillOnePart() {
        append(2 * STREAMS);
    }

    @Test
    void shouldRebuildADamagedFile() {
        byte[] intact = disk.content(PART);
        Seeds.each(20, random -> {
            disk.flip(PART, random.nextInt(Byte.SIZE * intact.length));

            assertAllStreams();
            assertThat(disk.content(PART)).isEqualTo(intact);
        });
    }

    @Test
    void shouldReadOnIfTheRebuiltFileCannotBeWritten() {
        disk.flip(PART, 0);
        disk.failAfter(0);

        assertAllStreams();
    }

    @Test
    void shouldNotTakeAReplacedLogForATrimmedOne() {
        disk.flip(PART, 0);
        replaceLog();

        assertThatThrownBy(this::assertAllStreams).isInstanceOf(StorageException.class);
    }

    /** A thread can read entries of a new log before it sees the new id. */
    @Test
    void shouldAdoptANewLogIdWithoutANewEntry() {
        logId = new UUID(2, 2);
        assertThat(index.end()).isNegative();

        index.tryExtend();

        assertThat(index.end()).isEqualTo(log.end());
    }

    @Test
    void shouldForgetTrimmedStreamsOfANewLog() {
        log.trim(STREAMS);
        index.forgetTrimmed();
        replaceLog();
        append(3);

        log.trim(2);
        index.forgetTrimmed();

        assertThat(index.count()).isEqualTo(1);
    }

    private void append(int entries) {
        for (int i = 0; i < entries; i++) {
            log.append(1, 0, RecordFormat.label("", "s" + i % STREAMS), List.of(new byte[1]));
        }
        index.extend();
    }

    private void replaceLog() {
        log.clear();
        logId = new UUID(2, 2);
    }

    private void assertAllStreams() {
        for (int i = 0; i < STREAMS; i++) {
            assertThat(index.between("s" + i, 0, 2 * STREAMS, 9)).containsExactly(i, i + STREAMS);
        }
    }
}
