package io.replicatedlog.storage;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.StorageConfig;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Progress;
import io.replicatedlog.time.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.logging.Logger;

/**
 * The data directory of a node: opens the log, watches the files, and regularly reads all of them to find damage.
 * Without a configured directory the log is in memory. Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(DataDirectory.class.getName());
    private static final long WATCH_PERIOD_MS = 1_000;
    private static final long SCRUB_AGAIN_MS = 60_000;

    private static final long KEPT_FILES_PERIOD_MS = 5_000;

    private final NodeConfig config;
    private final Scheduler threads;
    private final Function<Member, Peer> peers;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Progress opening = new Progress("segments", 0);
    private Storage storage;

    /** @param peers the other nodes, which supply entries for repairs */
    public DataDirectory(NodeConfig config, Scheduler threads, Function<Member, Peer> peers) {
        this.config = config;
        this.threads = threads;
        this.peers = peers;
    }

    /**
     * Opens the storage; called once.
     *
     * @throws StorageException if the storage cannot be used
     */
    public Storage open(Storage.Signals signals) {
        StorageConfig configured = config.storage();
        storage = configured
                .directory()
                .map(directory -> open(directory, configured, signals))
                .orElseGet(() -> Storage.inMemory(configured.maxLogBytes(), UUID.randomUUID(), signals));
        return storage;
    }

    /** Starts to watch the files; called once. */
    public void start() {
        config.storage().directory().ifPresent(directory -> {
            LOG.info("Log in " + directory + ": " + storage.log().end() + " entries, "
                    + describe(storage.identity().load()));
            storage.report(); // only reports: a repair may wait for other nodes
            threads.every(WATCH_PERIOD_MS, storage::watch);
            threads.every(WATCH_PERIOD_MS, storage::check);
            threads.after(0, this::scrub);
            threads.after(0, storage::findKeptFiles);
            threads.every(KEPT_FILES_PERIOD_MS, storage::findKeptFiles);
        });
    }

    /** Reads all stored entries to find damage, and schedules the next run. */
    private void scrub() {
        try {
            storage.verify(bytes -> rest(bytes, config.storage().scrub().bytesPerSecond()));
        } finally {
            // A run ends at the first damage. The next one checks the rest after the repair.
            long periodMs = storage.failure().isPresent()
                    ? SCRUB_AGAIN_MS
                    : config.storage().scrub().periodMs();
            if (periodMs > 0) {
                threads.after(periodMs, this::scrub);
            }
        }
    }

    /** Limits the speed of a rewrite for erasures, which has just read these bytes. */
    public void rewrote(int bytes) {
        rest(bytes, config.storage().erase().bytesPerSecond());
    }

    /** Limits the speed of a task that has just read these bytes. Returns at once when the node stops. */
    private void rest(int bytesRead, long bytesPerSecond) {
        try {
            stopped.await(1_000L * bytesRead / bytesPerSecond, MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is stopping
        }
    }

    private List<Peer> others() {
        Members members = storage.identity().load().members().orElseGet(() -> Members.of(config.members()));
        return members.without(new Member(config.url())).stream().map(peers).toList();
    }

    @Override
    public void close() {
        stopped.countDown();
        try {
            storage.close();
        } catch (IOException | RuntimeException e) {
            LOG.log(WARNING, "Cannot close the log cleanly; the next start checks it", e);
        }
    }

    private Storage open(Path directory, StorageConfig configured, Storage.Signals signals) {
        DirectoryDisk disk = null;
        try {
            disk = new DirectoryDisk(directory);
            Storage.Bounds bounds = new Storage.Bounds(
                    new SegmentedLog.Limits(configured.segmentBytes(), configured.reserveBytes()),
                    configured.diskTimeoutMs());
            Storage opened = Storage.inFiles(
                    disk,
                    bounds,
                    UUID.randomUUID(),
                    PeerCopies.of(this::others, config.bounds().maxBatchBytes()),
                    signals,
                    Clock.SYSTEM,
                    this::opening);
            disk.reserveInodesFor(IdentityFile.NAME, SegmentedLog.START_FILE); // for an election and a trim
            return opened;
        } catch (IOException e) {
            release(disk);
            throw StorageException.failed("Cannot use the data directory " + directory, e);
        } catch (StorageException e) {
            release(disk);
            throw e;
        }
    }

    private void opening(int segmentsLeft) {
        if (opening.update(Clock.SYSTEM.nowMs(), segmentsLeft)) {
            LOG.info("Opening the log: " + opening.describe());
        }
    }

    private static void release(Disk disk) {
        try {
            if (disk != null) {
                disk.close();
            }
        } catch (IOException e) {
            LOG.log(FINE, "Cannot close the data directory; the process ends anyway", e);
        }
    }

    private static String describe(Identity identity) {
        String node = "node " + identity.node() + ", ";
        return node + identity.currentEpoch().map(Epoch::toString).orElse("no log yet");
    }
}
