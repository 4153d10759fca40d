package io.replicatedlog.secondary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A replica whose storage is reopened during a call: [0, 10) was durable, [10, 20) was not, and the log is truncated to
 * 10.
 */
@Timeout(60)
class ReplicaReopeningTest extends ReplicaFixture {

    private static final String TEN = "abcdefghij";
    private static final int MAX_CALLS = 1_000;

    private SimulatedDisk disk;
    private SegmentedLog files;

    @BeforeEach
    void storeTwentyEntriesOfWhichTenAreDurable() throws IOException {
        disk = new SimulatedDisk();
        files = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0));
        start(files, IdentityFile.open(disk, true, NODE), LARGE_BUFFER);
        receive(batch(FIRST, 0, 0, TEN).members(MEMBERS));
        disk.failForces();
        assertThatThrownBy(() -> receive(nextTen())).isInstanceOf(StorageException.class);
        assertThat(files.end()).isEqualTo(20);
        assertThat(files.durable()).isEqualTo(10);
    }

    private static SampleBatch nextTen() {
        return batch(FIRST, 1, 10, TEN);
    }

    private void reopen() {
        disk.heal();
        files.reopen();
    }

    /** The next force succeeds, but does not cover the entries that the batch was compared with. */
    @Test
    void shouldNotAcknowledgeEntriesThatTheReopenedStorageLacks() {
        hooks.beforeForce(this::reopen);

        assertThatThrownBy(() -> receive(batch(FIRST, 1, 20, "")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("reopened");

        assertThat(replica.position().end()).isEqualTo(10);
    }

    static Stream<SampleBatch> shouldNotAcknowledgeThemWheneverTheStorageIsReopened() {
        return Stream.of(
                batch(FIRST, 1, 5, ""),
                batch(FIRST, 1, 10, ""),
                batch(FIRST, 1, 15, ""),
                batch(FIRST, 1, 20, ""),
                batch(FIRST, 1, 5, "fghijab"));
    }

    /** Reopens the storage at the first call of the log during the batch, then at the second, and so on. */
    @ParameterizedTest
    @MethodSource
    void shouldNotAcknowledgeThemWheneverTheStorageIsReopened(SampleBatch batch) throws IOException {
        int calls = 0;
        while (reopensAtCall(calls, batch)) {
            calls++;
            storeTwentyEntriesOfWhichTenAreDurable();
        }
        assertThat(calls).isBetween(6, MAX_CALLS);
    }

    /** @return whether the call was reached, so that the storage was reopened during the batch */
    private boolean reopensAtCall(int number, SampleBatch batch) {
        AtomicInteger left = new AtomicInteger(number);
        hooks.everywhere(() -> {
            if (left.getAndDecrement() == 0) {
                reopen();
            }
        });
        long[] acknowledged = {0};

        Throwable failure =
                catchThrowable(() -> acknowledged[0] = receive(batch).end());

        boolean wasReopened = left.get() < 0;
        hooks.everywhere(() -> {});
        if (failure != null) {
            assertThat(failure).as("reopened at call " + number).isInstanceOf(ReplicatedLogException.class);
        }
        assertThat(acknowledged[0])
                .as("reopened at call " + number)
                .isLessThanOrEqualTo(batch.build().records().isEmpty() ? 10 : Math.max(10, files.durable()));
        if (wasReopened) {
            assertThat(receive(nextTen()).end()).isEqualTo(20);
            assertThat(content()).isEqualTo(TEN + TEN);
        }
        return wasReopened;
    }

    /**
     * Another batch was appended after the force; its entries are not durable, so this batch must not acknowledge them.
     */
    @Test
    void shouldNotAcknowledgeEntriesThatWereAppendedAfterItsForce() {
        reopen();
        hooks.afterForce(() -> {
            disk.failForces();
            assertThatThrownBy(() -> receive(nextTen())).isInstanceOf(StorageException.class);
            assertThat(files.end()).isEqualTo(20);
        });

        assertThat(receive(batch(FIRST, 1, 10, "")).end()).isEqualTo(10);
    }

    /** The offsets are durable, but with other entries than the batch was compared with. */
    @Test
    void shouldNotAcknowledgeEntriesThatAnotherPrimaryHasReplaced() {
        hooks.beforeForce(() -> {
            reopen();
            assertThat(receive(batch(SECOND, 1, 10, TEN).start(10)).end()).isEqualTo(20);
        });

        assertThatThrownBy(() -> receive(batch(FIRST, 1, 20, ""))).isInstanceOf(ReplicatedLogException.class);

        assertThat(content()).hasSize(20);
        assertThat(replica.status().currentEpoch()).contains(SECOND);
    }

    /** The reopened storage has lost entries, and is incomplete until it is refilled. */
    @Test
    void shouldNotOverwriteTheIdentityOfTheReopenedStorage() {
        assertThat(identity.load().isComplete()).isTrue();
        hooks.beforeForce(() -> {
            reopen();
            identity.update(Identity::incomplete);
        });

        assertThatThrownBy(() -> receive(batch(FIRST, 1, 20, "").committed(20))).isInstanceOf(StorageException.class);

        assertThat(identity.load().isComplete()).isFalse();
        SampleBatch probe = batch(FIRST, 1, 10, "").committed(10).end(20);
        long refill = receive(probe).refill();
        receive(probe.confirmed(refill));
        assertThat(identity.load().isComplete()).isFalse();
        assertThat(identity.load().committed()).isEqualTo(10);
        receive(nextTen().confirmed(refill));
        assertThat(identity.load().isComplete()).isTrue();
    }

    /** A concurrent change of another component survives: the replica writes only its own changes. */
    @Test
    void shouldStoreTheCommittedOffsetOverAConcurrentChange() {
        reopen();
        receive(batch(FIRST, 1, 10, "").committed(2));
        assertThat(identity.load().committed())
                .as("after a notice, which must not wait for the disk")
                .isLessThan(2);
        for (long other : new long[] {1, 7}) {
            hooks.beforeForce(() -> identity.update(before -> before.committed(other)));

            receive(batch(FIRST, 1, 10, "").committed(2));

            assertThat(identity.load().committed()).isEqualTo(Math.max(2, other));
        }
    }
}
