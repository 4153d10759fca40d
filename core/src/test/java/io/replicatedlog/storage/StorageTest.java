package io.replicatedlog.storage;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reports of a storage that fails, hangs or has lost entries, and its recovery. */
@Timeout(60)
class StorageTest {

    private static final UUID NODE = new UUID(8, 8);
    private static final UUID ANOTHER = new UUID(7, 7);
    private static final Epoch FIRST = new Epoch(new UUID(1, 1), 1);
    private static final int RESERVE = 1_000;
    private static final int DISK_TIMEOUT_MS = 5_000;
    private static final String SEGMENT = "00000000000000000000.log";

    private final ManualTime time = new ManualTime();
    private final Liveness liveness = new Liveness();
    private final ReadOnlyMode readOnlyMode = new ReadOnlyMode();
    private final List<StorageChange> changes = new ArrayList<>();
    private final LogLines lines = new LogLines(Storage.class);

    private SimulatedDisk disk = new SimulatedDisk(50_000);

    /** The entries that other nodes send. */
    private PeerCopies copied = (id, from, previousEpoch) -> {
        throw new IOException("there is no other node");
    };

    @AfterEach
    void close() {
        lines.close();
    }

    @Test
    void shouldHaveItsIdentityBackAsSoonAsItsDeletedEntries() {
        Storage storage = startWithThirtyEntries();
        disk.list().forEach(disk::remove);

        storage.check();

        assertThat(storage.failure()).isEmpty();
        assertThat(disk.list()).contains(SEGMENT, IdentityFile.NAME);
    }

    @Test
    void shouldReportADiskThatHangs() {
        acceptAppends();
        Storage storage = start();
        append(storage.log(), 1, "a");
        disk.holdForces();
        CompletableFuture<Long> force = CompletableFuture.supplyAsync(storage.log()::force, Thread.ofPlatform()::start);
        await().until(disk::isForceHeld);

        time.advance(DISK_TIMEOUT_MS);
        storage.watch();
        assertThat(liveness.failure()).as("the disk may answer again").isEmpty();
        storage.requireResponsive();
        append(storage.log(), 1, "a shorter call meanwhile");
        time.advance(1_000);
        storage.watch();
        storage.watch();

        assertThat(liveness.failure(Liveness.Cause.DISK))
                .hasValueSatisfying(why -> assertThat(why).contains("disk/").contains("6 s"));
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("disk/"));
        assertThat(lines.at(SEVERE)).singleElement().asString().contains("The disk hangs");
        assertThatThrownBy(storage::requireResponsive)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("has not answered");
        assertThat(changes).as("the storage has not failed").isEmpty();
        disk.releaseForces();
        assertThat(force).succeedsWithin(30, SECONDS).isEqualTo(1L);
        storage.watch();

        assertThat(liveness.failure()).isEmpty();
        assertThat(readOnlyMode.reason()).isEmpty();
        storage.requireResponsive();
        assertThat(lines.at(INFO)).contains("The disk answers again");
    }

    @Test
    void shouldReportAnIdentityThatCannotBeWrittenUntilItCan() {
        acceptAppends();
        Storage storage = start();
        disk.failAfter(0);
        assertThatThrownBy(() -> storage.identity().update(known -> known.committed(1)))
                .isInstanceOf(StorageException.class);

        storage.check();
        storage.check();

        assertThat(liveness.failure(Liveness.Cause.STORAGE)).isEqualTo(storage.failure());
        assertThat(storage.failure().orElseThrow()).startsWith("Cannot write disk/identity");
        assertThat(lines.at(SEVERE)).singleElement().asString().contains("Cannot write disk/identity");
        assertThatThrownBy(storage::requireResponsive).hasMessageContaining("disk/identity");
        disk.heal();
        storage.check();

        assertThat(liveness.failure()).isEmpty();
        assertThat(readOnlyMode.reason()).isEmpty();
        assertThat(changes).containsExactly(new StorageChange(true), new StorageChange(false));
        storage.requireResponsive();
    }

    @Test
    void shouldFailOnAFullDiskOnlyIfMoreThanTheCommittedOffsetIsNotStored() {
        Storage storage = start();
        disk.needRoomToReplace();
        disk.reserve(Long.MAX_VALUE / 4);

        assertThatThrownBy(() -> storage.identity().update(known -> known.committed(1)))
                .isInstanceOf(StorageException.class);
        assertThat(storage.failure()).isEmpty();

        assertThatThrownBy(() -> storage.identity().update(known -> known.voted(new Vote(2, ANOTHER))))
                .isInstanceOf(StorageException.class);
        assertThat(storage.failure()).isPresent();
    }

    @Test
    void shouldReportAFailureAndThenTheRecovery() {
        acceptAppends();
        Storage storage = start();
        append(storage.log(), 1, "a");
        storage.log().force();
        append(storage.log(), 1, "in doubt");
        disk.failForces();
        assertThatThrownBy(storage.log()::force).isInstanceOf(StorageException.class);

        storage.check();
        storage.check();
        assertThat(storage.failure()).isPresent();
        assertThat(liveness.failure(Liveness.Cause.STORAGE)).isPresent();
        assertThat(readOnlyMode.reason())
                .hasValueSatisfying(why -> assertThat(why).contains("storage has failed"));
        assertThat(changes).containsExactly(new StorageChange(true));
        assertThat(lines.at(SEVERE))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).startsWith("Storage has failed"));
        disk.heal();
        storage.check();

        assertThat(storage.failure()).isEmpty();
        assertThat(liveness.failure()).isEmpty();
        assertThat(readOnlyMode.reason()).isEmpty();
        assertThat(changes).containsExactly(new StorageChange(true), new StorageChange(false));
        assertThat(messages(storage.log()))
                .as("the entry that was not forced is truncated")
                .containsExactly("a");
        storage.check();
        assertThat(changes).hasSize(2);
    }

    @Test
    void shouldRepairDamageWithTheCopiesOfOtherNodes() throws IOException {
        Storage storage = damaged();
        Log whole = new InMemoryLog(100_000);
        appendThirty(whole);
        copied = (id, from, previousEpoch) -> {
            assertThat(id).isEqualTo(FIRST.logId());
            return whole.read(from, 5, 10_000);
        };

        storage.verify(read -> {});
        storage.check();

        assertThat(storage.failure()).isEmpty();
        assertThat(liveness.failure()).isEmpty();
        assertThat(changes).containsExactly(new StorageChange(true), new StorageChange(false));
        assertThat(messages(storage.log())).isEqualTo(messages(whole));
        assertThat(storage.identity().load().isComplete())
                .as("no entry was lost")
                .isTrue();
        assertThat(lines.at(WARNING)).anySatisfy(line -> assertThat(line).contains("from other nodes: 1"));
    }

    @Test
    void shouldFindAllDamageInOneCheck() throws IOException {
        Storage storage = startWithThirtyEntries();
        storage.log().force();
        Log whole = new InMemoryLog(100_000);
        appendThirty(whole);
        copied = (id, from, previousEpoch) -> whole.read(from, 5, 10_000);
        for (String name : disk.list()) {
            if (name.matches("[0-9]+\\.log")) {
                disk.flip(name, 8 * 500);
            }
        }

        storage.verify(read -> {});

        assertThat(storage.repaired()).isEqualTo(4);
        assertThat(storage.failure()).isEmpty();
        assertThat(messages(storage.log())).isEqualTo(messages(whole));
    }

    @Test
    void shouldBackOffIfNoNodeHasTheDamagedEntries() throws IOException {
        Storage storage = damaged();
        List<Long> asked = new ArrayList<>();
        copied = (id, from, previousEpoch) -> {
            asked.add(from);
            throw new IOException("no node has the entries");
        };
        storage.verify(read -> {});

        for (int seconds = 0; seconds < 21; seconds++) {
            storage.check();
            time.advance(1_000);
        }

        assertThat(asked).hasSize(3);
        assertThat(lines.at(WARNING)).contains("The damage is not repaired yet: no node has the entries");
        assertThat(storage.failure()).hasValueSatisfying(why -> assertThat(why).contains(SEGMENT));
        assertThat(liveness.failure(Liveness.Cause.STORAGE)).isPresent();
        assertThat(changes).containsExactly(new StorageChange(true));
        assertThat(lines.at(SEVERE)).hasSize(1);
    }

    /** Reopens the storage after a bit of the first of three segments was flipped; all entries are committed. */
    private Storage damaged() throws IOException {
        startWithThirtyEntries().close();
        disk.flip(SEGMENT, 8 * 500);
        return start();
    }

    /** All entries are committed, and fill several segments. */
    private Storage startWithThirtyEntries() {
        Storage storage = start();
        storage.identity()
                .update(known -> known.following(FIRST, Optional.of(ANOTHER), Optional.empty(), Optional.empty())
                        .complete()
                        .committed(30));
        appendThirty(storage.log());
        return storage;
    }

    private static void appendThirty(Log log) {
        for (int entries = 0; entries < 30; entries++) {
            append(log, 1, "x".repeat(1_000));
        }
    }

    @Test
    void shouldBeIncompleteAfterItHasLostDurableEntries() throws IOException {
        Storage storage = start();
        storage.identity().update(Identity::complete);
        append(storage.log(), 1, "a");
        append(storage.log(), 1, "b");
        storage.log().force();
        append(storage.log(), 1, "c");
        disk.failForces();
        assertThatThrownBy(storage.log()::force).isInstanceOf(StorageException.class);
        storage.check();
        disk.heal();
        byte[] left = disk.content(SEGMENT);
        disk.put(SEGMENT, Arrays.copyOf(left, left.length / 3 + 5));

        storage.check();

        assertThat(storage.failure()).isEmpty();
        assertThat(storage.log().end()).isLessThan(2);
        assertThat(storage.identity().load().isComplete()).isFalse();
        assertThat(lines.at(WARNING)).anySatisfy(line -> assertThat(line).contains("had made durable are gone"));
        storage.close();
        assertThat(start().identity().load().isComplete())
                .as("nor after a start")
                .isFalse();
    }

    /** An old copy of the segments with the present identity file. */
    @Test
    void shouldBeIncompleteIfItLacksCommittedEntries() throws IOException {
        Storage before = start();
        append(before.log(), 1, "a");
        before.log().append(records(together(1, 1, "b", "c", "d").subList(0, 2)));
        before.log().force();
        before.identity()
                .update(identity -> identity.following(
                                FIRST, Optional.of(ANOTHER), Optional.of(URI.create("http://p")), Optional.empty())
                        .complete()
                        .committed(5));
        before.close();

        Storage storage = start();

        assertThat(storage.identity().load().isComplete()).isFalse();
        assertThat(storage.identity().load().committed())
                .as("the committed offset stays")
                .isEqualTo(5);
        assertThat(storage.committed().get())
                .as("whole appends below the committed offset")
                .isEqualTo(1);
        assertThat(lines.at(WARNING))
                .singleElement()
                .asString()
                .contains("ends at offset 3")
                .contains("below 5");
        storage.close();
        start();
        assertThat(lines.at(WARNING)).as("a warning at every start").hasSize(2);
    }

    @Test
    void shouldKnowAfterARestartThatTrimmedEntriesWereCommitted() throws IOException {
        Storage before = start();
        appendThirty(before.log());
        before.log().force();
        before.log().trim(20);
        before.close();

        assertThat(start().committed().get()).isEqualTo(20);
    }

    @Test
    void shouldStayCompleteIfItHoldsAllCommittedEntries() throws IOException {
        Storage before = start();
        append(before.log(), 1, "a");
        before.log().force();
        before.identity().update(identity -> identity.complete().committed(1));
        before.close();

        Storage storage = start();

        assertThat(storage.identity().load().isComplete()).isTrue();
        assertThat(storage.committed().get()).isEqualTo(1);
        assertThat(lines.at(WARNING)).isEmpty();
        assertThat(storage.identity().load().node()).isEqualTo(NODE);
    }

    /** The error names the full disk and not a missing identity, even if the first start has written some files. */
    @Test
    void shouldReportAFullDiskAtEveryStartUntilThereIsSpace() throws IOException {
        int refusals = 0;
        for (int diskSpace = 0; diskSpace < 600; diskSpace += 10) {
            disk = new SimulatedDisk(50_000);
            disk.needRoomToReplace();
            disk.reserve(50_000 - diskSpace);
            if (catchThrowable(this::start) == null) {
                continue;
            }
            refusals++;
            for (int starts = 0; starts < 3; starts++) {
                Throwable refused = catchThrowable(this::start);
                if (refused != null) {
                    assertThat(refused)
                            .as("with " + diskSpace + " bytes")
                            .hasMessageContaining("space left")
                            .hasMessageNotContaining("is missing");
                }
            }
            disk.reserve(0);
            Storage storage = start();
            storage.check();
            assertThat(storage.failure())
                    .as("with " + diskSpace + " bytes first")
                    .isEmpty();
            assertThat(storage.identity().load()).isEqualTo(Identity.create(NODE));
            append(storage.log(), 1, "a");
            storage.close();
        }
        assertThat(refusals).isGreaterThan(5);
    }

    @Test
    void shouldRefuseEntriesWithoutAnIdentity() throws IOException {
        Storage before = start();
        append(before.log(), 1, "a");
        before.close();
        disk.delete(IdentityFile.NAME);

        assertThatThrownBy(this::start).isInstanceOf(StorageException.class).hasMessageContaining("is missing");
    }

    @Test
    void shouldKeepALogInMemoryWithoutChecks() throws IOException {
        try (Storage storage = Storage.inMemory(1_000, NODE, signals())) {
            storage.watch();
            storage.check();
            storage.verify(read -> {});
            storage.requireResponsive();

            assertThat(storage.failure()).isEmpty();
            assertThat(storage.identity().load()).isEqualTo(Identity.create(NODE));
            storage.log().append(1, 0, new byte[0], List.of("a".getBytes(UTF_8)));
            assertThat(storage.log().durable()).isEqualTo(1);
        }
    }

    private Storage start() {
        try {
            Storage.Bounds bounds = new Storage.Bounds(new SegmentedLog.Limits(10_000, RESERVE), DISK_TIMEOUT_MS);
            UUID fresh = disk.list().contains(IdentityFile.NAME) ? ANOTHER : NODE;
            return Storage.inFiles(
                    disk,
                    bounds,
                    fresh,
                    (id, from, previousEpoch) -> copied.committed(id, from, previousEpoch),
                    signals(),
                    time,
                    left -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private Storage.Signals signals() {
        return new Storage.Signals(liveness, readOnlyMode, changes::add);
    }

    private void acceptAppends() {
        readOnlyMode.leave(ReadOnlyMode.Cause.RECOVERY);
        readOnlyMode.leave(ReadOnlyMode.Cause.QUORUM);
    }
}
