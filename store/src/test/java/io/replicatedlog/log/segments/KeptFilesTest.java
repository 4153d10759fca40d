package io.replicatedlog.log.segments;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A failover has removed three entries from offset 1 on. The two secret ones have higher offsets than the next erasure. */
class KeptFilesTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(4_000, 0);
    private static final String CUT = "cut-1-4-of-epoch-1.log";

    private final SimulatedDisk disk = new SimulatedDisk(1_000_000);
    private SegmentedLog log;

    @BeforeEach
    void failOver() throws IOException {
        log = new SegmentedLog(disk, LIMITS);
        append(1, "a", "order", "committed");
        append(1, "b", "order", "innocent");
        append(1, "c", "person", "first secret");
        append(1, "d", "person", "second secret");
        log.truncate(1);
    }

    @Test
    void shouldEraseOnlyTheSelectedStreamWhereverItIsInterrupted() throws IOException {
        erase(new Erasure("person", 1));
        boolean isDone = false;
        for (int calls = 0; !isDone; calls++) {
            SimulatedDisk failing = disk.copy();
            SegmentedLog interrupted = new SegmentedLog(failing, LIMITS);
            ErasePlan plan = ErasePlan.ofAll(interrupted);
            failing.failAfter(calls);
            isDone = interrupted.erase(plan).isComplete();
            boolean isClaimed = interrupted.isErased(CUT);
            failing.crash(new Random(calls));
            SimulatedDisk crashed = failing.copy();
            assertThat(text(crashed, CUT)).contains("innocent");
            assertThat(isClaimed && text(crashed, CUT).contains("secret")).isFalse();

            SegmentedLog restarted = new SegmentedLog(crashed, LIMITS);
            restarted.erase(ErasePlan.ofAll(restarted));

            assertThat(restarted.isErased(CUT)).isTrue();
            assertThat(text(crashed, CUT)).contains("innocent");
            assertThat(crashed.list()).noneMatch(name -> text(crashed, name).contains("secret"));
        }
    }

    @Test
    void shouldEraseTheFirstAttemptOfAnEntryThatIsErasedByOffset() {
        append(2, "d", "person", "second secret");
        erase(Erasure.ofEntry(1));

        log.erase(ErasePlan.ofAll(log));

        assertThat(text(disk, CUT)).contains("first secret").doesNotContain("second secret");
    }

    @Test
    void shouldEraseADamagedFileThatAppearsAfterTheErasure() throws IOException {
        byte[] damaged = disk.content(CUT).clone();
        damaged[text(disk, CUT).indexOf("first")] ^= 1;
        erase(new Erasure("person", 1));
        log.erase(ErasePlan.ofAll(log));
        String name = "damaged-" + Segment.name(1);
        disk.replace(name, damaged);
        assertThat(log.isErased(name)).isFalse();

        log.erase(ErasePlan.ofTrimmed(log, bytes -> {}));

        assertThat(log.isErased(name)).isTrue();
        assertThat(text(disk, name)).contains("innocent").doesNotContain("secret");
    }

    @Test
    void shouldNotMissAnErasureThatIsTrimmedBeforeItIsApplied() throws Exception {
        log.erase(ErasePlan.ofTrimmed(log, bytes -> {}));
        assertThat(text(disk, CUT)).contains("secret");
        erase(new Erasure("person", 1));
        log.trim(2);
        assertThat(log.isErased(CUT)).isFalse();

        log.erase(ErasePlan.ofTrimmed(log, bytes -> {}));

        assertThat(log.isErased(CUT)).isTrue();
        assertThat(Records.parse(1, ByteBuffer.wrap(disk.content(CUT))))
                .extracting(Entry::kind)
                .containsExactly(Entry.Kind.ERASED, Entry.Kind.ERASED, Entry.Kind.ERASED);
    }

    private void append(long epoch, String key, String stream, String message) {
        log.append(epoch, 1, RecordFormat.label(key, stream), List.of(message.getBytes(ISO_8859_1)));
        log.force();
    }

    private void erase(Erasure erasure) {
        byte[] label = RecordFormat.label("", Erasure.STREAM, RecordFormat.UNKNOWN_PREVIOUS, Entry.Kind.ERASURE, "");
        log.append(2, 2, label, List.of(erasure.message("").getBytes(ISO_8859_1)));
        log.force();
    }

    private static String text(SimulatedDisk disk, String name) {
        return new String(disk.content(name), ISO_8859_1);
    }
}
