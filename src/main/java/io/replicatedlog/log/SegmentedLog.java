package io.replicatedlog.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;

/**
 * A log in files: append-only segments, each named after its first offset, and read by position. The heap holds only a
 * sparse index.
 *
 * <p>After a {@link StorageException}, the log refuses appends until {@link #reopen} or {@link #repair}. {@link
 * LogLocks} describes the locks.
 */
public final class SegmentedLog implements Log, AutoCloseable {

    private final Queue<String> notices = new ConcurrentLinkedQueue<>();
    private final FailureLatch failure;
    private final LogFiles files;
    private final LogReader reader;
    private final LogWriter writer;
    private final FailureRecovery recovery;
    private final Erasure erasure;
    private final Holds holds;

    /**
     * The limits of a log in files.
     *
     * @param segmentBytes the size at which the next segment starts; a larger batch gets its own segment
     * @param reserveBytes how much disk space must remain free. When less is free, appends are refused until twice
     *     as much is free, even after a restart: otherwise a disk at its limit would accept every other append
     */
    public record Limits(int segmentBytes, long reserveBytes) {}

    /** Opens a log without reporting the progress. */
    public SegmentedLog(Disk disk, Limits limits) throws IOException {
        this(disk, limits, left -> {});
    }

    /**
     * Opens the log on the disk, or creates an empty one. A log with damaged entries is opened, too, and
     * {@link #failure} returns the damage.
     *
     * @param progress receives the number of remaining segments before each one is opened, because there may be
     *     thousands; 0 at the end
     * @throws IOException if the disk cannot be read or written; the next start can open the log
     */
    public SegmentedLog(Disk disk, Limits limits, IntConsumer progress) throws IOException {
        LogLocks locks = new LogLocks();
        this.failure = new FailureLatch(disk);
        try {
            this.files = new LogFiles(disk, limits.reserveBytes(), progress, notices::add);
            load(locks);
        } catch (NoSpaceException e) {
            throw new NoSpaceException(e.getMessage() + "; free disk space and start again", e);
        }
        this.reader = new LogReader(disk, failure, files);
        SegmentWriter segments = new SegmentWriter(disk, limits.segmentBytes(), failure, files, notices::add);
        this.writer = new LogWriter(disk, locks, failure, files, segments);
        this.recovery = new FailureRecovery(disk, limits, locks, failure, files, notices::add);
        this.erasure = new Erasure(disk, limits.reserveBytes(), locks, failure, files.view());
        this.holds = new Holds(this, () -> freeBytes(disk, limits));
    }

    /** The free space above the level at which appends resume; none if the disk does not answer the query. */
    private static long freeBytes(Disk disk, Limits limits) {
        try {
            return disk.usableBytes() - 2 * limits.reserveBytes();
        } catch (IOException e) {
            return 0;
        }
    }

    private void load(LogLocks locks) throws IOException {
        try {
            synchronized (locks.appending) {
                files.load(OptionalLong.empty());
            }
        } catch (StorageException e) {
            failure.set(e);
        } catch (DamagedRecordException e) {
            failure.damaged(e);
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    /** Returns and removes the notices about found faults and changed files, for the log file. */
    public List<String> takeNotices() {
        List<String> removed = new ArrayList<>();
        for (String next = notices.poll(); next != null; next = notices.poll()) {
            removed.add(next);
        }
        return removed;
    }

    /** The reason why appends are refused; empty while the storage works. */
    public Optional<StorageException> failure() {
        return Optional.ofNullable(failure.get());
    }

    @Override
    public long start() {
        return files.view().start();
    }

    @Override
    public long end() {
        return files.view().end();
    }

    @Override
    public long durable() {
        return files.durable().end();
    }

    @Override
    public long sizeInBytes() {
        return files.sizeInBytes();
    }

    @Override
    public boolean isFull() {
        try {
            return files.diskSpace().isFull() && files.diskSpace().isShort();
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public long incarnation() {
        return files.incarnation();
    }

    @Override
    public long appendBoundaryAtOrBefore(long offset) {
        return reader.appendBoundaryAtOrBefore(offset);
    }

    @Override
    public OptionalLong epochAt(long offset) {
        return reader.epochAt(offset);
    }

    @Override
    public Records read(long from, int maxEntries, int maxBytes) {
        return reader.read(from, maxEntries, maxBytes);
    }

    @Override
    public Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes) {
        return recovery.readIntact(from, previousEpoch, maxEntries, maxBytes);
    }

    @Override
    public long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        return writer.append(epoch, timestamp, labels, messages);
    }

    @Override
    public void append(Records records) {
        writer.append(records);
    }

    @Override
    public long force() {
        return writer.force();
    }

    @Override
    public void truncate(long end) {
        writer.truncate(end);
    }

    @Override
    public void trim(long start) {
        writer.trim(start);
    }

    /**
     * Removes from the disk what is trimmed, but shares a file with other entries. Does nothing while the disk lacks the
     * space for a copy of that file, or the storage has failed.
     *
     * @return the number of bytes that were copied
     */
    public long erase() {
        return erasure.run();
    }

    @Override
    public Holds holds() {
        return holds;
    }

    @Override
    public void resetTo(long start, long epoch, long committed) {
        writer.resetTo(start, epoch, committed);
    }

    /**
     * Reads every segment and verifies every record. {@link #failure} returns the damage that is found.
     *
     * @param read receives the number of bytes after each read; may wait, so that other threads can read as well
     */
    public void verify(IntConsumer read) {
        reader.verify(read);
    }

    /**
     * Reopens and checks the files after a failure. Removes entries that were not forced: the system may return them
     * although they are not on the disk. If forced entries are missing, appends are refused until {@link #acceptLoss}.
     *
     * @throws StorageException if the storage still fails
     */
    public void reopen() {
        recovery.reopen();
    }

    /** Returns whether the failure is a damaged segment that {@link #repair} may repair. */
    public boolean isRepairable() {
        return recovery.isRepairable();
    }

    /**
     * Repairs a damaged segment with the entries of other nodes, and reopens the log. Until then, reads and appends are
     * refused. If no other node knows further committed entries, the log ends there.
     *
     * @param committed all entries below must exist after the repair
     * @param incomplete runs before the log is truncated, to record that entries were lost
     * @throws IOException if no other node has the damaged entries; no file was changed
     * @throws StorageException if the storage fails, or has further damage
     */
    public void repair(long committed, Runnable incomplete, RepairSource source) throws IOException {
        recovery.repair(committed, incomplete, source);
    }

    /** Returns whether durable entries of this node were missing when the log was opened. */
    public boolean isLossy() {
        return files.durable().isLossy();
    }

    /**
     * Accepts appends again after a loss. The caller must have ensured that this node does not count as having the lost
     * entries.
     */
    public void acceptLoss() {
        recovery.acceptLoss();
    }

    /** Forces all entries if the storage works, and closes the files; the disk remains open. */
    @Override
    public void close() throws IOException {
        writer.close();
    }
}
