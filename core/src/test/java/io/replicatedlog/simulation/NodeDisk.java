package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.disk.SimulatedDisk.Thrown;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.storage.PeerCopies;
import io.replicatedlog.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/** The disk of a machine, with its faults, and the storage that the present process has opened on it. */
final class NodeDisk {

    private static final long CAPACITY_BYTES = 100_000_000;
    private static final long RESERVE_BYTES = 2_000;
    private static final List<Thrown> THROWN = List.of(Thrown.IO_EXCEPTION, Thrown.RUNTIME_EXCEPTION, Thrown.ERROR);

    /** Set by a test whose figures depend on it. */
    OptionalInt segmentBytes = OptionalInt.empty();

    private final Machine machine;
    private final Run run;
    private SimulatedDisk files = new SimulatedDisk(CAPACITY_BYTES);

    /** {@code null} while no process runs. */
    private Storage storage;

    private Storage.Signals signals;

    /** An older state of the files; {@code null} if there is none. */
    private SimulatedDisk copy;

    /** The end of the log in the copy. */
    private long copiedEnd;

    private boolean hasFailed;

    /** The reason why the last process has refused these files. */
    private Optional<String> refusal = Optional.empty();

    /** The end of a hang. */
    private long hangsUntilMs;

    /** True from the flip of a bit until a check of all files finds no damage. */
    private boolean isDamaged;

    /** True from a loss until the node has copied all entries that it had acknowledged. */
    private boolean lacksEntries;

    private boolean hasEverLostEntries;

    /** The end of the log before an older copy replaced it; 0 after any other loss. */
    private long endBeforeRollBack;

    /** The last matched epoch before an older copy replaced the log: the copy may be longer, but from an earlier epoch. */
    private long matchedBeforeRollBack;

    NodeDisk(Machine machine, Run run) {
        this.machine = machine;
        this.run = run;
    }

    /**
     * Opens the storage for a new process.
     *
     * @param copies entries of other nodes, for repairs
     * @throws ProcessEndedError if the disk fails
     */
    Storage open(PeerCopies copies, Storage.Signals signals) {
        UUID fresh = new UUID(run.random.nextLong(), run.random.nextLong());
        try {
            storage = run.kind.isInMemory()
                    ? Storage.inMemory(Long.MAX_VALUE, fresh, signals)
                    : Storage.inFiles(files, bounds(), fresh, copies, signals, machine, left -> {});
        } catch (StorageException e) {
            assertThat(e.isDamage() && !isDamaged).as(e.getMessage()).isFalse();
            refusal = e.isDamage() ? Optional.of(e.getMessage()) : Optional.empty();
            throw new ProcessEndedError();
        } catch (IOException e) {
            throw new ProcessEndedError();
        }
        this.signals = signals;
        return storage;
    }

    /** Draws the size of a segment, which may change with each start. */
    private Storage.Bounds bounds() {
        int bytes = segmentBytes.orElseGet(() -> 500 + run.random.nextInt(2_000));
        return new Storage.Bounds(new SegmentedLog.Limits(bytes, RESERVE_BYTES), run.pace.diskTimeoutMs());
    }

    /** Forgets the storage, because the process has ended. */
    void close() {
        storage = null;
    }

    /** The storage of the present process. */
    Storage storage() {
        return storage;
    }

    /** Reports and repairs a failure of the storage, unless the disk hangs. Runs regularly. */
    void checkStorage() {
        if (hangsMs() == 0) {
            storage.check();
        }
    }

    /** Checks a failed storage in the middle of another task, as the product does on a thread of its own. */
    void checkFailedStorageSometimes() {
        if (!run.isHealed() && machine.isUp() && storage.failure().isPresent() && run.random.nextInt(4) == 0) {
            storage.check();
        }
    }

    SimulatedDisk files() {
        return files;
    }

    Liveness liveness() {
        return signals.liveness();
    }

    ReadOnlyMode readOnlyMode() {
        return signals.readOnlyMode();
    }

    // --- losses

    /** Keeps or loses each write that was not forced, because the machine has stopped. */
    void loseUnforcedWrites() {
        files.crash(run.random);
    }

    void loseEverything() {
        files = new SimulatedDisk(CAPACITY_BYTES);
        copy = null;
        isDamaged = false;
        refusal = Optional.empty();
        lacksEntries(0, 0);
    }

    void copy() {
        copy = files.copy();
        copiedEnd = storage.log().end();
    }

    boolean hasCopy() {
        return copy != null;
    }

    long copiedEnd() {
        return copiedEnd;
    }

    /** Replaces the files by their copy when the process ends. */
    void rollBack() {
        lacksEntries(storage.log().end(), storage.identity().load().matched());
        files = copy;
        copy = null;
    }

    /** Flips a bit of a segment, unless there is none. The next check of the files starts soon. */
    boolean flipBit() {
        List<String> segments = files.list().stream()
                .filter(name -> name.matches("[0-9]+\\.log") && files.content(name).length > 0)
                .toList();
        if (!machine.isUp() || segments.isEmpty()) {
            return false;
        }
        String name = segments.get(run.random.nextInt(segments.size()));
        files.flip(name, run.random.nextInt(8 * files.content(name).length));
        isDamaged = true;
        lacksEntries(0, 0);
        checkFilesSoon();
        return true;
    }

    /** Changes a file like another program, under a running process or without one. */
    void harm(String name, FileHarm harm) {
        harm.apply(files, name, run.random);
        isDamaged = true;
        lacksEntries(0, 0);
        if (machine.isUp()) {
            checkFilesSoon();
        }
    }

    /** Replaces the files of a stopped process with a snapshot. */
    void revertTo(SimulatedDisk snapshot) {
        files = snapshot.copy();
    }

    /** The message with which the node asks an operator to move its directory away. */
    Optional<String> requestForOperator() {
        return machine.isUp() ? storage.failure().filter(why -> why.contains("No file was changed. Move")) : refusal;
    }

    private void lacksEntries(long endBefore, long matchedBefore) {
        lacksEntries = true;
        hasEverLostEntries = true;
        endBeforeRollBack = endBefore;
        matchedBeforeRollBack = matchedBefore;
    }

    boolean hasEverLostEntries() {
        return hasEverLostEntries;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    /** Returns whether the node has lost entries that it had acknowledged, and has not copied them yet. */
    boolean lacksEntries() {
        lacksEntries = lacksEntries
                && !(isComplete()
                        && !isDamaged
                        && storage.identity().load().matched() >= matchedBeforeRollBack
                        && storage.log().durable() >= endBeforeRollBack);
        return lacksEntries;
    }

    /** Returns whether an older copy has replaced the files, and the node has not copied the missing entries yet. */
    boolean isRolledBack() {
        return lacksEntries() && endBeforeRollBack > 0;
    }

    /** Returns whether the node itself is sure to hold all entries that it has acknowledged. */
    boolean isComplete() {
        return machine.isUp() && storage.identity().load().isComplete();
    }

    /** Checks the files after each start, and until no damage is left. */
    void checkFilesIfDamaged() {
        if (isDamaged) {
            checkFilesSoon();
        }
    }

    private void checkFilesSoon() {
        machine.after(
                run.random.nextInt(300),
                () -> machine.executeOnDisk(machine.incarnation(), () -> {
                    checkFiles();
                    checkFilesIfDamaged();
                }));
    }

    /** Reads all files. A check ends at the first damage, and the next check reads the rest. */
    private void checkFiles() {
        long before = storage.log().incarnation();
        boolean isRead = storage.failure().isEmpty();
        storage.verify(read -> {});
        isDamaged = !isRead || storage.failure().isPresent() || storage.log().incarnation() != before;
    }

    // --- failures

    /** Returns whether this disk was ever full, or has ever failed. */
    boolean hasFailed() {
        return hasFailed;
    }

    void failForces() {
        hasFailed = true;
        files.failWith(THROWN.get((int) (run.time.nowMs() % THROWN.size())));
        files.failForces();
        run.count(Fault.FORCES_FAIL);
    }

    void exhaustDescriptors() {
        hasFailed = true;
        files.exhaustDescriptors();
    }

    void fill() {
        hasFailed = true;
        files.reserve(Long.MAX_VALUE / 4);
        run.count(Fault.DISK_FULL);
    }

    /** Lets all calls to the disk wait. The node reports the hang after a time-out. */
    void hang(long forMs) {
        hangsUntilMs = Math.max(hangsUntilMs, run.time.nowMs() + forMs);
        machine.after(run.pace.diskTimeoutMs(), this::reportHang);
        machine.after(hangsMs(), this::reportHang);
        run.count(Fault.DISK_HANGS);
    }

    /** The rest of a hang; 0 if the disk answers. */
    long hangsMs() {
        return Math.max(0, hangsUntilMs - run.time.nowMs());
    }

    private void reportHang() {
        if (hangsMs() > 0) {
            liveness().fail(Liveness.Cause.DISK, "hangs");
            readOnlyMode().enter(ReadOnlyMode.Cause.DISK, "hangs");
        } else {
            liveness().recover(Liveness.Cause.DISK);
            readOnlyMode().leave(ReadOnlyMode.Cause.DISK);
        }
    }

    /** Ends all failures. */
    void heal() {
        files.heal();
        files.reserve(0);
        hangsUntilMs = 0;
        if (machine.isUp()) {
            reportHang();
        }
    }
}
