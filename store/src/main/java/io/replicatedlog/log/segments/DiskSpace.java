package io.replicatedlog.log.segments;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;

/**
 * The free space of the disk, and whether appends are accepted. Appends are refused when less than the reserve is free,
 * until twice the reserve is free: otherwise a disk at its limit would accept every other append. After a write has
 * lacked an inode, they are also rejected until a file can be created.
 *
 * <p>Not thread-safe: the {@link SegmentedLog} changes it only under its lock for appends.
 */
final class DiskSpace {

    /** The start of the message if a query fails. */
    static final String QUERY_FAILED = "Cannot read the free disk space";

    /** Exists for a moment, because Java cannot ask for the free inodes. */
    private static final String PROBE = "inode-probe";

    private final Disk disk;
    private final long reserve;
    private volatile boolean isFull;
    private volatile boolean lackedInodes;

    /**
     * The free space at the last query, less the bytes written since; 0 if the disk must be queried again, which is the
     * case after each force. Querying at each append would be measurably slower.
     */
    private long left;

    DiskSpace(Disk disk, long reserve) {
        this.disk = disk;
        this.reserve = reserve;
    }

    /**
     * Reserves space for an append.
     *
     * @return false if too little is free to reserve
     */
    boolean take(int bytes) throws IOException {
        long needed = (isFull ? 2 : 1) * reserve + bytes;
        if (left < needed) {
            left = disk.usableBytes();
        }
        if (left < needed || lacksInodes()) {
            return false;
        }
        isFull = false;
        lackedInodes = false;
        left -= bytes;
        return true;
    }

    /**
     * The size limit of a segment after {@link #take}: at most a quarter of the log's space, used and free. A segment
     * can only be deleted as a whole. On a small disk, a segment that filled the disk would leave no space for the
     * appends after which the segment can be deleted.
     *
     * @param maxBytes on a large disk
     * @param logBytes the size of the log
     */
    long segmentBytes(int maxBytes, long logBytes) {
        return Math.min(maxBytes, (left + logBytes) / 4);
    }

    /**
     * Returns whether entries of this size can be copied before they are truncated. The copy may use half of the
     * reserve, because the truncation frees the same amount. Otherwise a node with a full disk could not truncate
     * its log, and so never follow the primary, which decides how far the log is trimmed.
     */
    boolean sufficesForCopy(long bytes) throws IOException {
        return disk.usableBytes() >= reserve / 2 + bytes;
    }

    /** Returns whether so little space is free that a write may have failed for that reason. */
    boolean isShort() throws IOException {
        return disk.usableBytes() < Math.max(1, 2 * reserve);
    }

    /** Finds out whether a write that found no space has lacked an inode. */
    void checkInodes() {
        lackedInodes = failsToCreateFile();
    }

    /** Returns whether the inodes that a write has lacked are still missing. Any thread may call this. */
    boolean lacksInodes() {
        return lackedInodes && failsToCreateFile();
    }

    /** Counts only a lack of space while bytes are free. Other failures are left to the next write. */
    private boolean failsToCreateFile() {
        try {
            if (!isShort()) {
                disk.open(PROBE).close();
                disk.delete(PROBE);
            }
            return false;
        } catch (NoSpaceException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Makes the next {@link #take} query the disk. */
    void queryAgain() {
        left = 0;
    }

    boolean isFull() {
        return isFull;
    }

    void setFull(boolean isFull) {
        this.isFull = isFull;
        this.left = 0;
    }

    LogFullException refusal() {
        if (lacksInodes()) {
            return new LogFullException("The disk is full: no inodes left in " + disk.locate("")
                    + "; delete other files, raise the quota, or trim: appends resume once a file can be created");
        }
        return new LogFullException("The disk is full: " + describeFree() + " left in " + disk.locate("")
                + "; free disk space: appends resume at " + 2 * reserve + " free bytes");
    }

    private String describeFree() {
        try {
            return disk.usableBytes() + " bytes";
        } catch (IOException e) {
            return "too few bytes";
        }
    }
}
