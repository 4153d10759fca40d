package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.list;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica with a log in files acknowledges only entries that survive a crash of the machine. */
class ReplicaDurabilityTest extends ReplicaFixture {

    private SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog files;

    @BeforeEach
    void start() throws IOException {
        files = new SegmentedLog(disk, new SegmentedLog.Limits(1_500, 0));
        assertThat(files.failure()).isEmpty();
        assertThat(files.isLossy()).isFalse();
        start(files, IdentityFile.open(disk, files.end() == 0, NODE), LARGE_BUFFER);
    }

    private void crash(Random random) throws IOException {
        disk.crash(random);
        start();
    }

    @Test
    void shouldHaveAllAcknowledgedEntriesAfterACrash() {
        Seeds.each(300, random -> {
            Log sent = new InMemoryLog(Long.MAX_VALUE);
            for (int entries = 5 + random.nextInt(40); entries > 0; entries--) {
                SampleRecords.append(sent, 1, SampleRecords.text(random).repeat(random.nextInt(20)));
            }
            disk = new SimulatedDisk();
            start();
            for (int crashes = 0; crashes < 4; crashes++) {
                disk.failAfter(random.nextInt(80));
                long acknowledged = receiveUntilTheDiskFails(sent, random);
                crash(random);
                assertThat(log.end()).isGreaterThanOrEqualTo(acknowledged);
                assertThat(list(log)).isEqualTo(list(sent).subList(0, (int) log.end()));
                assertThat(replica.position().end()).isEqualTo(log.end());
            }
        });
    }

    @Test
    void shouldCoverAllWrittenBatchesWithOneFsyncAndAcknowledgeNoLaterOne() {
        Supplier<Acknowledgement> first = replica.write(batch(FIRST, 0, 0, "a").build());
        Supplier<Acknowledgement> second = replica.write(batch(FIRST, 1, 1, "b").build());
        assertThat(log.durable()).isZero();
        assertThat(first.get().end()).isEqualTo(2);
        Supplier<Acknowledgement> third = replica.write(batch(FIRST, 1, 2, "c").build());

        assertThat(second.get().end()).isEqualTo(2);

        assertThat(log.durable()).as("without another fsync").isEqualTo(2);
        assertThat(third.get().end()).isEqualTo(3);
    }

    /** @return the highest acknowledged offset */
    private long receiveUntilTheDiskFails(Log sent, Random random) {
        long acknowledged = 0;
        try {
            for (int calls = 0; calls < 100; calls++) {
                acknowledged = Math.max(acknowledged, receiveSome(sent, random));
            }
        } catch (StorageException e) {
            assertThat(e.isDamage()).isFalse();
        }
        return acknowledged;
    }

    private long receiveSome(Log sent, Random random) {
        long from = random.nextLong(Math.min(log.end() + 3, sent.end()) + 1);
        Records some = from == sent.end() ? Records.empty(from) : sent.read(from, 1 + random.nextInt(5), 900);
        try {
            return receive(batch(FIRST, sent.epochBefore(from), some)).end();
        } catch (MismatchException beyondTheEnd) {
            assertThat(from).isGreaterThan(log.end());
            return 0;
        }
    }

    @Test
    void shouldAcknowledgeNoEntryThatWasNotForced() throws IOException {
        receive(batch(FIRST, 0, 0, "a"));
        disk.failForces();
        assertThatThrownBy(() -> receive(batch(FIRST, 1, 1, "bc"))).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> receive(batch(FIRST, 1, 2, ""))).isInstanceOf(StorageException.class);
        assertThat(replica.status().end()).isEqualTo(1);
        assertThat(replica.position().end()).isEqualTo(1);
        assertThat(replica.read(0, 0, 1_000_000).count()).isEqualTo(1);

        disk.heal();
        files.reopen();

        assertThat(receive(batch(FIRST, 1, 1, "")).end()).isEqualTo(1);
        assertThat(receive(batch(FIRST, 1, 3, "d")).end())
                .as("b and c are missing again")
                .isEqualTo(1);
        assertThat(receive(batch(FIRST, 1, 1, "bc")).end()).isEqualTo(4);
        crash(new Random(1));
        assertThat(content()).isEqualTo("abcd");
    }

    @Test
    void shouldKeepTheMatchedOffsetWhenTheStorageIsReopened() {
        receive(batch(FIRST, 0, 0, "abc"));
        disk.failForces();
        assertThatThrownBy(() -> receive(batch(FIRST, 1, 3, "d"))).isInstanceOf(StorageException.class);
        disk.heal();
        files.reopen();

        assertThat(receive(batch(FIRST, 1, 2, "")).end()).isEqualTo(3);
    }

    /** The stored identity describes only entries that survive a crash of the machine. */
    @Test
    void shouldStoreAMatchedEpochOnlyAfterTheForce() throws IOException {
        receive(batch(FIRST, 0, 0, "a"));
        hooks.beforeForce(() -> {
            assertThat(files.end()).as("appended, not forced").isEqualTo(3);
            disk.failForces();
        });
        SampleBatch next = batch(SECOND, 1, letters(1, 1, "bc")).start(3);

        assertThatThrownBy(() -> receive(next)).isInstanceOf(StorageException.class);

        assertThat(identity.load().currentEpoch()).contains(SECOND);
        assertThat(identity.load().matched()).isEqualTo(1);
        disk.heal();
        files.reopen();
        receive(next);
        crash(new Random(1));
        assertThat(identity.load().matched()).isEqualTo(2);
        assertThat(content()).isEqualTo("abc");
    }

    @Test
    void shouldNotFollowAnEpochThatItCannotStore() {
        receive(batch(FIRST, 0, 0, "a"));
        disk.failAfter(0);

        assertThatThrownBy(() -> receive(batch(SECOND, 1, 1, "b"))).isInstanceOf(StorageException.class);

        assertThat(replica.status().currentEpoch()).contains(FIRST);
        assertThat(content()).isEqualTo("a");
    }

    @Test
    void shouldRememberItsPrimaryAndTheCommittedOffsetAfterACrash() throws IOException {
        receive(batch(SECOND, 0, 0, "ab"));
        receive(batch(SECOND, 2, 2, "").committed(2));
        receive(batch(SECOND, 2, 2, "").committed(2)); // an idle probe
        crash(new Random(1));

        assertThat(replica.status().currentEpoch()).contains(SECOND);
        assertThat(replica.status().primary()).contains(PRIMARY);
        refused(Reason.FENCED, () -> receive(batch(FIRST, 2, 2, "")));
        refused(Reason.FENCED, () -> receive(batch(SECOND, 2, 2, "").by(ONE, CANDIDATE)));
        refused(Reason.FOREIGN_LOG, () -> receive(batch(new Epoch(OTHER_LOG, 9), 2, 2, "")));
        refused(Reason.DIVERGED, () -> receive(batch(THIRD, 2, 1, "B")));
        assertThat(receive(batch(SECOND, 2, 2, "c")).end()).isEqualTo(3);
    }

    // --- a disk that hangs

    @Test
    void shouldAnswerReadsWhileAForceHangs() throws Exception {
        receive(batch(FIRST, 0, 0, "a"));

        whileForcing(() -> receive(batch(FIRST, 1, 1, "b")).end(), 2, () -> {
            assertThat(replica.status().end()).isEqualTo(1);
            assertThat(replica.status().primaryEnd()).hasValue(2);
            assertThat(replica.position().end()).isEqualTo(1);
            assertThat(replica.read(0, 0, 1_000).count()).isEqualTo(1);
        });
        whileForcing(() -> replica.vote(request(5, ONE)).votedEpoch(), 5, () -> {
            assertThat(replica.status().currentEpoch()).contains(FIRST);
            assertThat(replica.position().votedEpoch())
                    .as("before it is durable")
                    .isEqualTo(1);
        });
    }

    /** Runs the assertions on another thread, because a call that waits for the disk would never return. */
    private void whileForcing(Supplier<Long> call, long answer, Runnable assertions) throws Exception {
        disk.holdForces();
        CompletableFuture<Long> running = CompletableFuture.supplyAsync(call, Thread.ofPlatform()::start);
        try {
            await().until(disk::isForceHeld);
            CompletableFuture.runAsync(assertions, Thread.ofPlatform()::start).get(20, SECONDS);
            assertThat(running).isNotDone();
        } finally {
            disk.releaseForces();
        }
        assertThat(running).succeedsWithin(30, SECONDS).isEqualTo(answer);
    }

    @Test
    void shouldRefuseCallsWhileTheDiskIsKnownToHang() {
        IdentityStore store = IdentityStore.inMemory(NODE);
        Runnable hanging = () -> {
            throw StorageException.failed("The call is refused", new IOException("the disk hangs"));
        };
        replica = new Replica(
                log,
                store,
                new CommittedOffset(0),
                hanging,
                Replica.Listener.NONE,
                new Random(1),
                LARGE_BUFFER,
                VoteLifetime.NONE,
                new ManualTime());

        assertThatThrownBy(() -> receive(batch(FIRST, 0, 0, ""))).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> replica.vote(request(5, ONE))).isInstanceOf(StorageException.class);
        assertThat(store.load().epoch()).isZero();
    }
}
