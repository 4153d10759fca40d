package io.replicatedlog.log.segments;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Reads intact records from the files of a damaged log, even if the log could not be opened.
 *
 * <p>Changes no file. The caller must ensure that no other thread changes the files meanwhile.
 */
final class IntactRecords {

    private final Disk disk;
    private final Repair.Known isSame;

    /** @param isSame tests whether the log is known to have had an entry of this epoch at an offset */
    IntactRecords(Disk disk, Repair.Known isSame) {
        this.disk = disk;
        this.isSame = isSame;
    }

    /**
     * Reads entries up to the next damaged one; none unless the first one is intact and follows an entry of this epoch.
     *
     * @throws StorageException if the start of the log is damaged
     */
    Records read(long from, long previousEpoch, int maxEntries, int maxBytes) throws IOException {
        Start start = Start.read(disk);
        if (from < start.offset()) {
            return Records.empty(from); // blank records may have replaced damaged ones below the start
        }
        Records found = find(from, maxEntries, maxBytes);
        return !found.isEmpty() && follows(found, previousEpoch, start) ? found : Records.empty(from);
    }

    /** Returns whether the entry before the found records has this epoch. */
    private boolean follows(Records found, long previousEpoch, Start start) throws IOException {
        long from = found.first();
        if (from == start.offset()) {
            return start.epoch() == previousEpoch;
        }
        // All entries of one epoch come from one primary, and therefore from one log.
        if (found.epochAt(from) == previousEpoch || isSame.test(from - 1, previousEpoch)) {
            return true;
        }
        Records before = find(from - 1, 1, 1);
        return !before.isEmpty() && before.epochAt(from - 1) == previousEpoch;
    }

    /** The intact records from an offset, within one segment; none if the first record is damaged or missing. */
    private Records find(long from, int maxEntries, int maxBytes) throws IOException {
        long[] segments = disk.list().stream()
                .flatMapToLong(name -> Segment.firstOf(name).stream())
                .toArray();
        OptionalLong segment =
                LongStream.of(segments).filter(first -> first <= from).max();
        if (segment.isEmpty()) {
            return Records.empty(from);
        }
        long first = segment.getAsLong();
        OptionalLong next =
                LongStream.of(segments).filter(other -> other > from).min();
        try (DiskFile file = disk.open(Segment.name(first))) {
            return new DamagedSegment(file, first, next, disk.read(Segment.indexName(first)))
                    .read(from, maxEntries, maxBytes);
        }
    }
}
