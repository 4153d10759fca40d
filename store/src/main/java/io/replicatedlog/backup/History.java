package io.replicatedlog.backup;

import io.replicatedlog.log.Records;
import java.nio.file.Path;

/**
 * Checks that records continue the ones before them. After a revert of disks, one log id has two histories, which only their
 * epochs tell apart. Not thread-safe.
 */
final class History {

    /** The offset after the last entry so far; 0 for none. */
    private long end;

    private long lastEpoch;

    History() {}

    History(BackupFile.Content before) {
        end = before.end();
        lastEpoch = before.lastEpoch();
    }

    /**
     * @param source of the records, for the message
     * @param records may overlap with earlier ones, or follow a gap
     */
    void add(Path source, long previousEpoch, Records records) throws ArchiveException {
        if (end > 0 && records.first() <= end && end <= records.end()) {
            long epoch = records.first() == end ? previousEpoch : records.epochAt(end - 1);
            if (epoch != lastEpoch) {
                throw new ArchiveException(
                        source + " is of another history of the log, as after a revert of disks: its entry at offset "
                                + (end - 1) + " has epoch " + epoch + ", and not " + lastEpoch
                                + ". Give each history a directory of its own");
            }
        }
        if (records.end() > end) {
            end = records.end();
            lastEpoch = records.epochAt(end - 1);
        }
    }
}
