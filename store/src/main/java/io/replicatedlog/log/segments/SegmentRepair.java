package io.replicatedlog.log.segments;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The new file that replaces a damaged segment. Intact records before and after the damage are copied; the others are
 * fetched. A record has the same bytes on every node, so the next one is found where the fetched one ends. If only
 * one of the two nodes has erased that record, no record starts there, and the rest of the segment is fetched as well.
 *
 * <p>Intact records are retained only if they follow the fetched entry: this node may have had a different entry there,
 * from a primary whose entries were never committed.
 */
final class SegmentRepair {

    private static final int COPY_BYTES = 1024 * 1024;

    private final DiskFile damaged;
    private final DiskFile repaired;
    private final SegmentScan scan;
    private final Repair.Known isSame;

    /** The end of the new file, as an offset and in bytes. */
    private long end;

    private long position;

    /** The epoch of the entry before {@link #end}. */
    private long lastEpoch;

    /** True if the entry before {@link #end} was fetched, and may differ from this node's original entry. */
    private boolean isFetched;

    private long fetched;

    /**
     * Copies the records before the damage.
     *
     * @param repaired the new file, which is empty
     * @param scan of the damaged file, up to the first damage
     * @param first the first offset of the segment
     * @param isSame tests whether this node is known to have had an entry of this epoch at an offset
     */
    SegmentRepair(DiskFile damaged, DiskFile repaired, SegmentScan scan, long first, Repair.Known isSame)
            throws IOException {
        this.damaged = damaged;
        this.repaired = repaired;
        this.scan = scan;
        this.isSame = isSame;
        this.end = first;
        keepIntact();
    }

    long end() {
        return end;
    }

    long sizeInBytes() {
        return position;
    }

    /** The epoch of the last entry; 0 if there is none. */
    long lastEpoch() {
        return lastEpoch;
    }

    /** Returns whether the last entry was fetched, and may differ from this node's original entry. */
    boolean endsWithFetched() {
        return isFetched;
    }

    /** The number of fetched entries. */
    long fetched() {
        return fetched;
    }

    /** Returns whether the damaged file has further bytes that are not copied. */
    boolean isIncomplete() {
        return scan.damage().isPresent() || isInDoubt();
    }

    /** Returns whether the next record is intact, but may not follow the fetched entry. */
    private boolean isInDoubt() {
        return end < scan.index().tip().end();
    }

    /**
     * Adds an entry of another node, and the intact records that follow it.
     *
     * @param some records that include the one at the end of this file
     * @return false if the remaining records of the damaged file have a different history
     */
    boolean add(Records some) throws IOException {
        byte[] record = some.encodedAt(end);
        long epoch = some.epochAt(end);
        boolean wasInDoubt = isInDoubt();
        isFetched = !wasInDoubt || epoch != scan.index().epochAt(end);
        repaired.write(position, ByteBuffer.wrap(record));
        position += record.length;
        lastEpoch = epoch;
        end++;
        fetched++;
        if (!wasInDoubt) {
            scan.replace(record.length, epoch);
        } else if (isFetched && !isInDoubt()) {
            return false;
        }
        keepIntact();
        return true;
    }

    private void keepIntact() throws IOException {
        if (!isInDoubt() || isFetched && !isFollowedBy(scan.index().epochAt(end))) {
            return;
        }
        SegmentIndex.Tip tip = scan.index().tip();
        while (position < tip.size()) {
            ByteBuffer some = ByteBuffer.allocate((int) Math.min(COPY_BYTES, tip.size() - position));
            damaged.read(position, some);
            repaired.write(position, some.flip());
            position += some.limit();
        }
        end = tip.end();
        lastEpoch = scan.index().lastEpoch();
        isFetched = false;
    }

    /** Two entries of one epoch come from one primary, and therefore from one log. */
    private boolean isFollowedBy(long epoch) {
        return epoch == lastEpoch || isSame.test(end - 1, lastEpoch);
    }
}
