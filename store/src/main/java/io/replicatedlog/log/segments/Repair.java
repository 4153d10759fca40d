package io.replicatedlog.log.segments;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Replaces a damaged segment: writes a {@link SegmentRepair} to a separate file, then renames that file. Only committed
 * entries are fetched. If no other node knows further committed entries, the log ends there, and the remaining entries
 * are kept in separate files. If the other nodes have trimmed the damaged entries, the log takes over their start.
 *
 * <p>Not thread-safe. No other thread may write to the segments meanwhile.
 */
final class Repair {

    /** The name of the new file until it is complete. */
    static final String NAME = "repair";

    private final Disk disk;
    private final long damaged;
    private final SegmentedLog.Limits limits;
    private final Known isSame;
    private final DamagedFiles kept;

    /** The start of the log. */
    private Start start;

    /** The first offset of the next segment; beyond every offset if there is none. */
    private long last;

    /** The offset of the first damaged or missing entry. */
    private long from;

    /** The end of the new file. */
    private long end;

    private long fetched;
    private boolean isIntact;
    private boolean isTrimmed;
    private boolean isTruncated;

    /** Tests whether the damaged log is known to have had an entry of this epoch at an offset. */
    @FunctionalInterface
    interface Known {
        boolean test(long offset, long epoch);
    }

    /**
     * Reads the start of the log; changes no file yet.
     *
     * @param damaged the first offset of the segment
     * @param limits of the log. The segment size only limits a new file for a missing segment
     * @param isSame tests whether the log is known to have had an entry of this epoch at an offset: then it was the
     *     same entry, and the log's later entries follow that entry
     */
    Repair(Disk disk, long damaged, SegmentedLog.Limits limits, Known isSame) throws IOException {
        this.disk = disk;
        this.damaged = damaged;
        this.limits = limits;
        this.isSame = isSame;
        this.kept = new DamagedFiles(disk);
        this.start = Start.read(disk);
    }

    /**
     * Writes the new file; durable on return. No readable entry changes before {@link #install}.
     *
     * @param committed all entries below must exist after the repair
     * @throws NoSpaceException if the new file does not fit beside the reserve
     * @throws IOException if no node has the damaged entries, or the disk fails
     */
    void write(long committed, RepairSource source) throws IOException {
        try (DiskFile file = disk.open(Segment.name(damaged));
                DiskFile repairedFile = disk.open(NAME)) {
            repairedFile.truncate(0);
            try {
                writeRepaired(file, repairedFile, committed, source);
            } catch (TrimmedException e) {
                isTrimmed = true;
                start = new Start(e.start(), e.previousEpoch());
                isTruncated = start.offset() > committed && !isSame.test(start.offset() - 1, start.epoch());
            }
            if (isTruncated) {
                requireSpace(file.size()); // for the separate copy
            }
            repairedFile.force();
        } catch (IOException e) {
            discard(e);
            throw e;
        }
    }

    private void writeRepaired(DiskFile file, DiskFile repairedFile, long committed, RepairSource source)
            throws IOException {
        last = segments().filter(other -> other > damaged).min().orElse(Long.MAX_VALUE);
        SegmentScan scan = new SegmentScan(file, damaged, file.size(), last, read -> {});
        scan.blankBelow(start.offset(), scan.index());
        from = scan.index().tip().end();
        isIntact = last <= start.offset() || scan.damage().isEmpty() && (last == Long.MAX_VALUE || from == last);
        if (isIntact) {
            return;
        }
        requireSpace(file.size());
        Known isKnown = (offset, epoch) -> offset < committed || isSame.test(offset, epoch);
        SegmentRepair repaired = new SegmentRepair(file, repairedFile, scan, damaged, isKnown);
        while (!isTruncated && isMissing(repaired)) {
            fetch(repaired, source);
        }
        end = repaired.end();
        fetched = repaired.fetched();
        long lastEpoch = repaired.lastEpoch();
        boolean isInDoubt = end == last && repaired.endsWithFetched() && last > committed;
        isTruncated = isTruncated || isInDoubt && !isSame.test(last - 1, lastEpoch) && !isFollowed(lastEpoch, source);
        if (isTruncated && end < Math.min(last, committed)) {
            throw new IOException("no node has the committed entries from offset " + end + " on");
        }
    }

    /** Returns whether the next entry is damaged, or is in no file and the new file is small enough to add it. */
    private boolean isMissing(SegmentRepair repaired) {
        boolean isInNoFile = last < Long.MAX_VALUE && repaired.sizeInBytes() < limits.segmentBytes();
        return repaired.end() < last && (repaired.isIncomplete() || isInNoFile);
    }

    private void fetch(SegmentRepair repaired, RepairSource source) throws IOException {
        long next = repaired.end();
        Records some = source.committed(next, epochBefore(repaired));
        isTruncated = some.isEmpty();
        // Stops at retained records: after them, the other node may have a different history.
        while (!isTruncated && next < some.end() && next == repaired.end() && isMissing(repaired)) {
            requireSpace(some.sizeAt(next));
            isTruncated = !repaired.add(some);
            next++;
        }
    }

    private void requireSpace(long bytes) throws IOException {
        long usable = disk.usableBytes();
        if (usable < limits.reserveBytes() + bytes) {
            throw new NoSpaceException(
                    "no space left to repair " + disk.locate(Segment.name(damaged)) + ": " + usable
                            + " bytes are free, and " + bytes + " are needed beside the reserve of "
                            + limits.reserveBytes() + "; free disk space",
                    null);
        }
    }

    /** The epoch of the entry before the next one, which may be the one before the start of the log. */
    private long epochBefore(SegmentRepair repaired) throws IOException {
        if (repaired.end() <= start.offset()) {
            return start.epoch();
        }
        return repaired.end() > damaged ? repaired.lastEpoch() : epochBeforeSegment();
    }

    private long epochBeforeSegment() throws IOException {
        OptionalLong before = segments().filter(other -> other < damaged).max();
        if (before.isEmpty()) {
            return start.epoch();
        }
        long previous = before.getAsLong();
        SegmentIndex index = indexOf(previous, damaged);
        if (index.tip().end() != damaged) {
            throw Damage.inSegment(disk, disk.locate(Segment.name(previous)) + " is damaged as well", previous);
        }
        return index.lastEpoch();
    }

    /**
     * Returns whether the next segment follows a fetched entry: the segment starts with the same epoch, and so comes
     * from the same log, or other nodes have the same entry there.
     */
    private boolean isFollowed(long lastEpoch, RepairSource source) throws IOException {
        SegmentIndex next = indexOf(last, Long.MAX_VALUE);
        if (next.tip().end() == last || next.epochAt(last) == lastEpoch) {
            return next.tip().end() > last;
        }
        Records some = source.committed(last, lastEpoch);
        return !some.isEmpty() && some.epochAt(last) == next.epochAt(last);
    }

    /** The index of a segment's records up to the first damaged one; of all records if there is an index file. */
    private SegmentIndex indexOf(long segment, long nextFirst) throws IOException {
        try (DiskFile file = disk.open(Segment.name(segment))) {
            long size = file.size();
            Optional<SegmentIndex> stored =
                    disk.read(Segment.indexName(segment)).flatMap(bytes -> SegmentIndex.decode(bytes, segment, size));
            if (stored.isPresent()) {
                return stored.get();
            }
            SegmentScan scan = new SegmentScan(file, segment, size, nextFirst, read -> {});
            scan.blankBelow(start.offset(), scan.index());
            return scan.index();
        }
    }

    private void discard(IOException cause) {
        try {
            disk.delete(NAME);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /**
     * Returns whether the repair truncates the log, because the segment had more entries or later segments follow it.
     */
    boolean truncates() {
        return isTruncated;
    }

    /**
     * Replaces the segment with the new file, if the segment is really damaged. A crash between the steps leaves the
     * damage or the repaired file, and never an index file beside a segment that it does not describe.
     *
     * @return a notice for the log file
     */
    String install() throws IOException {
        String name = disk.locate(Segment.name(damaged));
        if (isTruncated) {
            // Copied instead of moved: if the file were missing after a crash, the log would end there without any sign
            // of damage.
            kept.copy(damaged);
            for (long last = lastSegment(); last > damaged; last = lastSegment()) {
                disk.delete(Segment.indexName(last));
                kept.move(last);
            }
        }
        if (isTrimmed) {
            return installStart(name);
        }
        disk.delete(Segment.indexName(damaged));
        disk.force();
        if (isIntact) {
            disk.delete(NAME);
            return name + " could not be read before, and is intact now";
        }
        disk.rename(NAME, Segment.name(damaged));
        return name + " was damaged at offset " + from + ", and is whole again; entries fetched from other nodes: "
                + fetched
                + (isTruncated
                        ? ". The log ends at offset " + end
                                + ": later entries are not known to be committed, and are kept in " + kept.locate()
                        : "");
    }

    /** Sets the start of the log to the start on the other nodes. Damage below it is ignored when the log is opened. */
    private String installStart(String name) throws IOException {
        disk.delete(NAME);
        if (isTruncated) {
            Truncation.delete(disk, damaged); // before the new start is stored, because these entries do not follow it
        }
        start.store(disk);
        return name + " was damaged at offset " + from
                + ", which the other nodes have trimmed: the log now starts at offset " + start.offset()
                + (isTruncated ? "; its entries are kept in " + kept.locate() : "");
    }

    private long lastSegment() throws IOException {
        return segments().max().orElse(damaged);
    }

    /** The first offsets of all segments. */
    private LongStream segments() throws IOException {
        return disk.list().stream().map(Segment::firstOf).flatMapToLong(OptionalLong::stream);
    }
}
