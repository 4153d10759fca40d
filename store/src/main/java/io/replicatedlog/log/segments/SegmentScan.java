package io.replicatedlog.log.segments;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Reads a segment from its start and verifies every record, up to the end or the first damaged record. After damage,
 * the scan continues once the size of that record is known. A record that the disk cannot read counts as damaged.
 */
final class SegmentScan {

    private final DiskFile file;
    private final long first;
    private final long size;
    private final long nextFirst;
    private final RecordWindow records;
    private final SegmentIndex index;

    private String damage;
    private boolean isUnreadable;

    /**
     * @param first the offset that the first record must have
     * @param size how much of the file to read
     * @param nextFirst the first offset of the next segment: a record with that offset counts as damage here
     * @param read receives the number of bytes after each read; may wait, so that other threads can read as well
     */
    SegmentScan(DiskFile file, long first, long size, long nextFirst, IntConsumer read) throws IOException {
        this.file = file;
        this.first = first;
        this.size = size;
        this.nextFirst = nextFirst;
        this.records = new RecordWindow(file, size, read);
        this.index = new SegmentIndex(first);
        scan();
    }

    private void scan() throws IOException {
        damage = null;
        isUnreadable = false;
        try {
            while (index.tip().size() < size) {
                next();
            }
        } catch (RecordWindow.UnreadableException e) {
            damage = "it cannot be read (" + e.getMessage() + ")";
            isUnreadable = true;
        } catch (CorruptRecordException e) {
            damage = e.getMessage();
        }
    }

    /** The index of the records before the damage, or of all records. */
    SegmentIndex index() {
        return index;
    }

    /** The fault of the next record; empty if all records are intact. */
    Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /** The damage as an exception with the record's offset and position. */
    Optional<DamagedRecordException> damaged() {
        SegmentIndex.Tip tip = index.tip();
        return damage().map(what -> new DamagedRecordException(first, tip.end(), tip.size(), what));
    }

    /**
     * Continues after the damaged record.
     *
     * @param bytes the size of the record that replaces it
     * @param epoch of that record
     */
    void replace(int bytes, long epoch) throws IOException {
        index.add(bytes, epoch, Entry.Kind.MESSAGE); // a repair keeps only the positions of this index
        scan();
    }

    /**
     * Overwrites damaged records below the start of the log with {@link BlankRecords}, and continues after them:
     * trimmed records are needed only to find the records that follow. Leaves the damage if the whole segment ends
     * below the start.
     *
     * @param start the first offset of the log; must be durable
     * @param known an index of this segment that is in use and must stay valid; otherwise {@link #index}
     */
    void blankBelow(long start, SegmentIndex known) throws IOException {
        while (damage != null && index.tip().end() < Math.min(start, nextFirst)) {
            Optional<SegmentIndex.Place> intact = records.next(index.tip());
            SegmentIndex.Place next = intact.orElse(endOf(known));
            boolean isEndUnknown = next.offset() == Long.MAX_VALUE;
            if (isEndUnknown && index.tip().end() + maxRecords() <= start) {
                return;
            }
            boolean isTrimmed = next.offset() > index.tip().end() && next.offset() <= start;
            new BlankRecords(file, index, known).write(isTrimmed ? next : shortestUntil(start, known));
            scan();
        }
    }

    /** The largest possible number of records from the damage to the end. */
    private long maxRecords() {
        return (size - index.tip().size()) / RecordFormat.HEADER_BYTES;
    }

    /** The end of the segment; {@link Long#MAX_VALUE} as its offset if the last offset is unknown. */
    private SegmentIndex.Place endOf(SegmentIndex known) {
        long end = Math.min(
                nextFirst, known == index ? Long.MAX_VALUE : known.tip().end());
        return new SegmentIndex.Place(end, (int) size);
    }

    /** The first possible place of the log's start, if the record at the start is damaged as well. */
    private SegmentIndex.Place shortestUntil(long start, SegmentIndex known) {
        SegmentIndex.Tip tip = index.tip();
        SegmentIndex.Place last = known.floor(start);
        SegmentIndex.Place from = last.offset() > tip.end() ? last : new SegmentIndex.Place(tip.end(), tip.size());
        int records = (int) (start - from.offset());
        return new SegmentIndex.Place(start, from.position() + records * RecordFormat.HEADER_BYTES);
    }

    /**
     * Returns whether an intact record with a higher offset follows the damage; then the damage is not an incomplete
     * write at the end.
     */
    boolean isFollowedByARecord() throws IOException {
        return records.next(index.tip()).isPresent();
    }

    /** Returns whether the disk cannot read the damaged record. The record may be intact, and must not be truncated. */
    boolean isUnreadable() {
        return isUnreadable;
    }

    private void next() throws IOException, CorruptRecordException {
        SegmentIndex.Tip tip = index.tip();
        int bytes = records.verify(tip.size());
        long epoch = records.epoch(tip.size());
        if (records.offset(tip.size()) != tip.end()) {
            throw new CorruptRecordException("offset " + records.offset(tip.size()) + " instead of " + tip.end());
        }
        if (tip.end() == nextFirst) {
            throw new CorruptRecordException("offset " + nextFirst + " belongs in the next segment");
        }
        if (tip.end() > first && epoch < index.epochAt(tip.end() - 1)) {
            throw new CorruptRecordException("the epoch decreases at offset " + tip.end());
        }
        index.add(bytes, epoch, records.kind(tip.size()));
    }
}
