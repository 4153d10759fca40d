package io.replicatedlog.storage;

import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.identity.DivergenceFile;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.RepairSource;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.time.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The log and the identity of this node, in memory or in files. Files are monitored: a failure or an unresponsive disk
 * is reported, and a failed log is reopened or repaired until it works.
 *
 * <p>Thread-safe. {@link #watch} takes no lock and never accesses the disk; {@link #check} may wait for the disk, one
 * thread at a time.
 */
public final class Storage implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(Storage.class.getName());

    /** The node's own copies, and those that a rotation of log files leaves. */
    private static final Pattern KEPT = Pattern.compile("(cut|damaged|other|forked)-.*|[0-9]{20}\\.log[.-].+");

    private static final String BACKUP_NOTE = "last-backup";

    private final Log log;
    private final IdentityStore identity;
    private final CommittedOffset committed;
    private final Divergence divergence;

    /** Empty for a log in memory. */
    private final Optional<Files> files;

    private final Signals signals;

    /** Held by the thread that reports or repairs a failure. */
    private final ReentrantLock mending = new ReentrantLock();

    /**
     * The earliest time of the next repair, so that other nodes are not asked continuously. Guarded by
     * {@link #mending}.
     */
    private long repairDueMs = Long.MIN_VALUE;

    /** The last logged reason why a repair failed. Guarded by {@link #mending}. */
    private String unrepaired = "";

    private volatile Optional<LastBackup> lastBackup;
    private volatile boolean hasRoom = true;
    private volatile boolean isClosing;
    private volatile List<String> keptFiles = List.of();

    private final AtomicLong repaired = new AtomicLong();
    private final AtomicLong scrubbed = new AtomicLong();

    /** @param pauses guarded by {@link #mending} */
    private record Files(
            WatchedDisk disk,
            SegmentedLog log,
            IdentityFile identity,
            long timeoutMs,
            PeerCopies copies,
            Clock clock,
            MendingPauses pauses) {

        Optional<StorageException> failure() {
            return log.failure().or(identity::failure);
        }
    }

    /**
     * The parts of the node that react to a failure of the storage.
     *
     * @param changes receives each failure and each recovery, in order
     */
    public record Signals(Liveness liveness, ReadOnlyMode readOnlyMode, Consumer<StorageChange> changes) {}

    /**
     * Limits for a log in files.
     *
     * @param log of the segments
     * @param diskTimeoutMs how long a disk call may take before the disk is reported as unresponsive, in milliseconds
     */
    public record Bounds(SegmentedLog.Limits log, long diskTimeoutMs) {}

    private Storage(Log log, IdentityStore identity, Optional<Files> files, Signals signals) {
        this.log = log;
        this.identity = identity;
        this.files = files;
        this.signals = signals;
        long known = Math.max(log.start(), identity.load().committed()); // only committed entries are trimmed
        long marked = files.map(opened -> opened.log().storedCommitted()).orElse(0L);
        this.committed = new CommittedOffset(CommittedOffset.within(log, log.end(), Math.max(known, marked)));
        files.ifPresent(opened -> opened.log().storeCommitted(committed::get));
        this.divergence = new Divergence(note(DivergenceFile.NAME));
        this.lastBackup = note(BACKUP_NOTE).load().flatMap(LastBackup::parse);
    }

    /**
     * Creates a storage that lasts as long as the process.
     *
     * @param maxBytes the limit of the records on the heap
     * @param node its node id
     */
    public static Storage inMemory(long maxBytes, UUID node, Signals signals) {
        return new Storage(new InMemoryLog(maxBytes), IdentityStore.inMemory(node), Optional.empty(), signals);
    }

    /**
     * Opens the files on a disk, or creates them. Closing the storage closes the disk; if opening fails, the caller
     * closes it.
     *
     * @param fresh the node id for a new storage
     * @param copies supplies entries for repairs
     * @param opening receives the number of remaining segments before each one is opened
     * @throws IOException if the disk cannot be read or written
     * @throws StorageException if the identity is damaged
     */
    public static Storage inFiles(
            Disk disk, Bounds bounds, UUID fresh, PeerCopies copies, Signals signals, Clock clock, IntConsumer opening)
            throws IOException {
        WatchedDisk watched = new WatchedDisk(disk, clock);
        // Read first: opening the log removes what a crash has left, and a refusal must change no file.
        boolean wasUsed =
                IdentityFile.read(watched, !SegmentedLog.hasEntries(watched)).isPresent();
        SegmentedLog log = new SegmentedLog(watched, bounds.log(), opening, wasUsed);
        IdentityFile identity = openIdentity(watched, log, fresh);
        Storage storage = new Storage(
                log,
                identity,
                Optional.of(new Files(
                        watched, log, identity, bounds.diskTimeoutMs(), copies, clock, new MendingPauses(clock))),
                signals);
        if (log.failure().isEmpty()) { // after a failure the loss is not known yet
            storage.acceptLoss(log);
        }
        return storage;
    }

    /** Reports a log that cannot be opened before an identity that is missing, because that failure is the cause. */
    private static IdentityFile openIdentity(Disk disk, SegmentedLog log, UUID fresh) throws IOException {
        boolean isEmpty = log.end() == 0;
        if (isEmpty && log.failure().isPresent() && disk.read(IdentityFile.NAME).isEmpty()) {
            throw log.failure().get();
        }
        return IdentityFile.open(disk, isEmpty, fresh);
    }

    public Log log() {
        return log;
    }

    public IdentityStore identity() {
        return identity;
    }

    /**
     * A small text that is stored beside the log.
     *
     * @param name of its file
     */
    public Note note(String name) {
        return files.<Note>map(opened -> new NoteFile(opened.disk(), name)).orElseGet(Note::inMemory);
    }

    /** Remembers a backup that a command has reported as stored, also across restarts. May wait for the disk. */
    public void backedUp(LastBackup backup) {
        lastBackup = Optional.of(backup);
        note(BACKUP_NOTE).store(backup.text());
    }

    /** Empty if this node knows no backup of its present log. */
    public Optional<LastBackup> lastBackup() {
        return lastBackup.filter(backup -> identity.load().isOf(backup.logId()));
    }

    /** The disk of the log, for other files beside it; empty for a log in memory. */
    public Optional<Disk> disk() {
        return files.map(Files::disk);
    }

    public CommittedOffset committed() {
        return committed;
    }

    public Divergence divergence() {
        return divergence;
    }

    /** Returns whether the disk had room for entries at the last {@link #check}. Does not wait for the disk. */
    public boolean hasRoom() {
        return hasRoom;
    }

    /** The failure of the storage, with the remedy; empty while the storage works. */
    public Optional<String> failure() {
        return files.flatMap(Files::failure).map(Throwable::getMessage);
    }

    /**
     * Fails fast while the disk hangs, so that no more threads wait for it. Call it before each access to the disk.
     *
     * @throws StorageException if the disk has not answered for too long, or refuses to write the identity; nothing
     *     was stored
     */
    public void requireResponsive() {
        signals.liveness().failure(Liveness.Cause.DISK).ifPresent(why -> {
            throw StorageException.failed("Nothing was stored", new IOException(why));
        });
        files.flatMap(opened -> opened.identity().failure()).ifPresent(failed -> {
            throw StorageException.failed("Nothing was stored", failed);
        });
    }

    /** Reports whether the disk answers. Call it about once a second; it returns at once, even if the disk hangs. */
    public void watch() {
        files.ifPresent(opened -> {
            long waitingMs = opened.disk().waitingMs();
            if (waitingMs > opened.timeoutMs()) {
                String why = "the disk under " + opened.disk().locate("") + " has not answered for " + waitingMs / 1_000
                        + " s";
                if (signals.liveness().fail(Liveness.Cause.DISK, why)) {
                    LOG.severe("The disk hangs, nothing more is stored: " + why
                            + ". The node resumes by itself once the disk answers; otherwise repair the disk or"
                            + " replace the node");
                }
                signals.readOnlyMode().enter(ReadOnlyMode.Cause.DISK, why);
            } else if (signals.liveness().recover(Liveness.Cause.DISK)) {
                signals.readOnlyMode().leave(ReadOnlyMode.Cause.DISK);
                LOG.info("The disk answers again");
            }
        });
    }

    /**
     * Reports a failure of the storage and tries to repair it. Call it about once a second. It returns at once while
     * another thread is doing this, which may wait for other nodes.
     */
    public void check() {
        files.filter(opened -> mending.tryLock()).ifPresent(opened -> {
            try {
                hasRoom = opened.log().hasRoom();
                boolean hasFoundChange = opened.log().inspect();
                restoreIdentity(opened);
                opened.failure().ifPresent(this::report);
                if (signals.liveness().failure(Liveness.Cause.STORAGE).isPresent()) {
                    mend(opened, hasFoundChange);
                }
                opened.log().takeNotices().forEach(LOG::warning);
            } finally {
                mending.unlock();
            }
        });
    }

    /** A node with a failed log is left alone, because an operator may be emptying its directory. */
    private static void restoreIdentity(Files opened) {
        try {
            if (opened.log().failure().isEmpty() && opened.identity().restore()) {
                LOG.warning(opened.disk().locate(IdentityFile.NAME)
                        + " was deleted or changed under the running node, and is written again");
            }
        } catch (IOException e) {
            LOG.log(FINE, "Cannot compare the identity with its file; the next check tries again", e);
        }
    }

    /** Reports a failure of the storage, if there is one. */
    public void report() {
        files.flatMap(Files::failure).ifPresent(this::report);
    }

    /**
     * Reads and checks every segment. A check ends at the first damage and starts again after the repair.
     *
     * @param read receives the number of bytes after each piece; may wait, to leave disk bandwidth to others
     */
    public void verify(IntConsumer read) {
        files.ifPresent(opened -> {
            long before;
            do {
                before = repaired.get();
                opened.log().verify(bytes -> {
                    scrubbed.addAndGet(bytes);
                    read.accept(bytes);
                });
                check();
            } while (repaired.get() > before && !isClosing);
        });
    }

    /** Looks for the files of {@link #keptFiles}. Call it regularly; it may wait for the disk. */
    public void findKeptFiles() {
        try {
            if (files.isPresent()) {
                keptFiles = files.get().disk().list().stream()
                        .filter(KEPT.asMatchPredicate())
                        .sorted()
                        .toList();
            }
        } catch (IOException e) {
            LOG.log(FINE, "Cannot list the data directory", e);
        }
    }

    /** The files with entries that were removed from the log and kept for an operator. */
    public List<String> keptFiles() {
        return keptFiles;
    }

    /** Those of the {@link #keptFiles} that may have erased messages: they await a rewrite, or another program has made them. */
    public List<String> unerasedFiles() {
        return keptFiles.stream()
                .filter(name -> !files.orElseThrow().log().isErased(name))
                .toList();
    }

    /**
     * The progress of erasures in this storage.
     *
     * @param pending the number of erasures in the log whose messages may still be stored
     * @param doneBefore the first such erasure, or else the end of the log
     */
    public record Erasing(int pending, long doneBefore) {}

    /**
     * Does not wait for the disk.
     *
     * @param isChangeOfRules tests an offset that the log lists among its erasures
     */
    public Erasing erasing(LongPredicate isChangeOfRules) {
        long end = log.end();
        long[] pending = LongStream.of(log.erasures(log.erasedUntil(), end))
                .filter(isChangeOfRules.negate())
                .toArray();
        return new Erasing(pending.length, pending.length == 0 ? end : pending[0]);
    }

    /** Stores the committed offset now, if the disk allows that. */
    public void storeCommitted() {
        try {
            long incarnation = log.incarnation();
            long known = CommittedOffset.within(log, log.durable(), committed.get());
            identity.update(before -> log.incarnation() == incarnation ? before.committed(known) : before);
        } catch (StorageException e) {
            LOG.log(FINE, "Cannot store the committed offset", e);
        }
    }

    /** The number of segments that were repaired since the start. */
    public long repaired() {
        return repaired.get();
    }

    /** The number of bytes that {@link #verify} has read since the start. */
    public long scrubbed() {
        return scrubbed.get();
    }

    @Override
    public void close() throws IOException {
        isClosing = true;
        if (files.isEmpty()) {
            return;
        }
        mending.lock();
        try (Disk disk = files.get().disk();
                SegmentedLog closing = files.get().log()) {
            LOG.log(FINE, () -> "Closing " + disk.locate("") + " at offset " + closing.end());
            restoreIdentity(files.get());
        } finally {
            files.get().log().takeNotices().forEach(LOG::warning);
            mending.unlock();
        }
    }

    /** Marks a node that has lost entries as incomplete, now and after a restart. */
    private void acceptLoss(SegmentedLog opened) {
        long known = identity.load().committed();
        if (opened.isLossy()) {
            LOG.warning("Entries that this node had made durable are gone, or may be: it ends at offset " + opened.end()
                    + ". It requests them from the other nodes, and does not count towards majorities until then");
        } else if (known > opened.end()) {
            LOG.warning("This node's log is older than its identity file: it ends at offset "
                    + opened.end() + ", but everything below " + known
                    + " was committed. It requests the rest from the"
                    + " other nodes, and does not count towards majorities until then");
        } else {
            return;
        }
        identity.update(Identity::incomplete);
        opened.acceptLoss();
    }

    /** Reports a failure once. It may change: a log that cannot be reopened may prove to be damaged. */
    private void report(StorageException failure) {
        BrokenClasses.check(failure);
        String why = failure.getMessage();
        if (signals.liveness()
                .failure(Liveness.Cause.STORAGE)
                .filter(why::equals)
                .isPresent()) {
            return;
        }
        boolean isFirst = signals.liveness().fail(Liveness.Cause.STORAGE, why);
        LOG.severe("Storage has failed, nothing more is stored: " + why);
        signals.readOnlyMode().enter(ReadOnlyMode.Cause.STORAGE, "storage has failed: " + why);
        if (isFirst) {
            signals.changes().accept(new StorageChange(true));
        }
    }

    /** Reopens or repairs the log. After any failure a later check repeats all steps. */
    private void mend(Files opened, boolean isUrgent) {
        SegmentedLog failed = opened.log();
        try {
            if (!(failed.isRepairable() ? repair(opened) : reopen(opened, isUrgent))) {
                return;
            }
            identity.update(UnaryOperator.identity()); // writes only after a failed write
            restoreIdentity(opened);
            acceptLoss(failed);
        } catch (StorageException e) {
            LOG.log(FINE, "The storage still fails", e);
            opened.failure().ifPresent(this::report);
            return;
        }
        committed.raise(log.start()); // only committed entries are trimmed
        committed.raise(failed.storedCommitted());
        signals.liveness().recover(Liveness.Cause.STORAGE);
        signals.readOnlyMode().leave(ReadOnlyMode.Cause.STORAGE);
        LOG.info("Storage works again: opened and checked up to offset " + failed.end());
        signals.changes().accept(new StorageChange(false));
    }

    /**
     * @param isUrgent true to skip the pause, because deleted files last only as long as this process
     * @return false during a pause
     */
    private static boolean reopen(Files opened, boolean isUrgent) {
        boolean isDue = isUrgent || opened.pauses().mayReopen();
        if (isDue) {
            opened.log().reopen();
        }
        return isDue;
    }

    /** @return whether the log was repaired */
    private boolean repair(Files opened) {
        long now = opened.clock().nowMs();
        if (now < repairDueMs) {
            return false;
        }
        repairDueMs = now + 2 * opened.timeoutMs();
        Identity known = identity.load();
        RepairSource source = (from, previousEpoch) -> copied(opened, known, from, previousEpoch);
        long segment = opened.log()
                .failure()
                .map(found -> found.damagedSegment().orElse(-1))
                .orElse(-1L);
        if (!opened.pauses().mayRepair(segment, source)) {
            return false;
        }
        long below = Math.max(known.committed(), committed.get());
        long incarnation = opened.log().incarnation();
        try {
            opened.log()
                    .repair(
                            below,
                            () -> identity.update(Identity::incomplete),
                            opened.pauses().watching(source));
        } catch (IOException e) {
            if (!e.getMessage().equals(unrepaired)) {
                unrepaired = e.getMessage();
                LOG.warning("The damage is not repaired yet: " + unrepaired);
            }
            return false;
        } catch (StorageException e) {
            if (e.isDamage() && opened.log().incarnation() > incarnation) {
                repairDueMs = Long.MIN_VALUE; // this segment is repaired, but another one is damaged
                repaired.incrementAndGet();
            }
            throw e;
        }
        repairDueMs = Long.MIN_VALUE;
        unrepaired = "";
        repaired.incrementAndGet();
        committed.raise(CommittedOffset.within(log, log.durable(), below));
        return true;
    }

    private Records copied(Files opened, Identity known, long from, long previousEpoch) throws IOException {
        if (isClosing) {
            throw new IOException("the node is stopping");
        }
        UUID id = known.currentEpoch()
                .map(Epoch::logId)
                .orElseThrow(() -> new IOException("this node does not know the id of its log yet"));
        return opened.copies().committed(id, from, previousEpoch);
    }
}
