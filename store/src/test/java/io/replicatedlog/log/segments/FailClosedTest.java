package io.replicatedlog.log.segments;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.disk.SimulatedDisk.Thrown;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A disk operation counts only if it returned normally, whatever it throws instead. */
class FailClosedTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(200, 0);

    private SimulatedDisk disk;
    private SegmentedLog log;
    private int appends;

    /** The records that a force has reported as durable, and that no caller has asked to remove. */
    private final TreeMap<Long, ByteBuffer> acknowledged = new TreeMap<>();

    @Test
    void shouldKeepAcknowledgedEntriesWhicheverOperationFails() throws IOException {
        for (Thrown thrown : Thrown.values()) {
            int call = 0;
            while (survivesFailureOf(call, thrown)) {
                call++;
            }
            assertThat(call).as("operations that were made to fail").isGreaterThan(100);
        }
    }

    /** @return false if the work has fewer calls */
    private boolean survivesFailureOf(int call, Thrown thrown) throws IOException {
        open(thrown);
        disk.failOnceAfter(call);
        for (Runnable change : List.<Runnable>of(log::inspect, this::truncate, this::trim, this::reset, () -> {})) {
            for (int i = 0; i < 4; i++) {
                catchThrowable(this::append);
                catchThrowable(log::force);
                catchThrowable(this::acknowledge); // a second force must not hide the failure of the first
            }
            if (!disk.isFailurePending()) {
                assertSurvivesPowerLoss(thrown + " at call " + call);
                return true;
            }
            catchThrowable(change::run);
        }
        return false;
    }

    private void assertSurvivesPowerLoss(String failure) throws IOException {

        disk.crash(new Random(appends));
        SegmentedLog restarted = new SegmentedLog(disk, LIMITS);
        assertThat(restarted.failure()).as(failure).isEmpty();
        assertThat(restarted.isLossy()).as(failure).isFalse();
        acknowledged.forEach((offset, record) ->
                assertThat(restarted.read(offset, 1, 1).bytes()).as(failure).isEqualTo(record));
    }

    @Test
    void shouldRejectAppendsAfterAFailedForceUntilItIsReopened() throws IOException {
        for (Thrown thrown : Thrown.values()) {
            open(thrown);
            append();
            disk.failForces();
            assertThat(catchThrowable(log::force)).isNotNull();
            disk.heal();

            assertThat(log.failure()).as("%s", thrown).isPresent();
            assertThatThrownBy(this::append).isInstanceOf(StorageException.class);
            log.reopen();
            assertThat(log.force()).isZero();
        }
    }

    @Test
    void shouldNotCallAnAppendRejectedWhileItsBytesRemain() throws IOException {
        for (boolean remains : List.of(false, true)) {
            open(Thrown.ERROR);
            disk.tearNextWrite(remains);

            assertThatThrownBy(this::append)
                    .isInstanceOfSatisfying(
                            StorageException.class,
                            e -> assertThat(e.isOutcomeUnknown()).isEqualTo(remains));
            assertThat(disk.content(Segment.name(0)).length > 0).isEqualTo(remains);
            assertThat(log.failure().orElseThrow().isOutcomeUnknown())
                    .as("later appends store nothing")
                    .isFalse();
        }
    }

    @Test
    void shouldReportAnIdentityThatWasNotStored() throws IOException {
        for (Thrown thrown : Thrown.values()) {
            open(thrown);
            IdentityFile identity = IdentityFile.open(disk, true, new UUID(1, 1));
            Identity before = identity.load();
            disk.failForces();

            assertThat(catchThrowable(() -> identity.update(old -> old.committed(1))))
                    .isNotNull();
            assertThat(identity.load()).isEqualTo(before);
            assertThat(identity.failure()).as("%s", thrown).isPresent();
        }
    }

    @Test
    void shouldKeepWorkingWithoutFreeDescriptors() throws IOException {
        open(Thrown.IO_EXCEPTION);
        IdentityFile identity = IdentityFile.open(disk, true, new UUID(1, 1));
        append();
        append();
        log.force();
        log.trim(1);
        for (int i = 0; i < 20; i++) {
            append();
            if (i == 9) {
                disk.exhaustDescriptors();
            }
        }

        log.inspect();
        assertThat(log.force()).isEqualTo(22);
        assertThatThrownBy(() -> log.trim(5)).hasMessageContaining("too many open files");
        assertThatThrownBy(() -> log.truncate(5)).hasMessageContaining("too many open files");
        assertThatThrownBy(() -> identity.update(old -> old.committed(1))).hasMessageContaining("ulimit -n");
        assertThat(identity.update(old -> old).committed()).isZero();
        assertThat(log.failure().or(identity::failure)).isEmpty();
        disk.crash(new Random(1));
        assertThat(new SegmentedLog(disk, LIMITS).end()).isEqualTo(22);
    }

    private void open(Thrown thrown) throws IOException {
        disk = new SimulatedDisk();
        disk.failWith(thrown);
        log = new SegmentedLog(disk, LIMITS);
        acknowledged.clear();
    }

    private void append() {
        log.append(1, 0, List.of(new byte[0]), List.of(("message " + appends++).getBytes(UTF_8)));
    }

    private void acknowledge() {
        long last = log.force() - 1;
        if (last >= log.start()) {
            acknowledged.put(last, log.read(last, 1, 1).bytes());
        }
    }

    private void truncate() {
        acknowledged.tailMap(2L).clear();
        log.truncate(2);
    }

    private void trim() {
        acknowledged.headMap(5L).clear();
        log.trim(5);
    }

    private void reset() {
        acknowledged.clear();
        log.resetTo(100, 1, 6);
    }
}
