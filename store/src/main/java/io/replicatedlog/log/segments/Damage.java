package io.replicatedlog.log.segments;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.Disk;

/** Creates the messages for an operator about damaged files. */
final class Damage {

    private Damage() {}

    /** Damage that other nodes cannot repair. */
    static StorageException of(Disk disk, String what) {
        return StorageException.damaged(what + ". No file was changed. " + remedy(disk));
    }

    static StorageException of(Disk disk, DamagedRecordException damaged) {
        String what = disk.locate(Segment.name(damaged.segment())) + " is damaged at offset " + damaged.offset()
                + ", byte " + damaged.position() + ": " + damaged.getMessage();
        return inSegment(disk, what, damaged.segment());
    }

    /** Damage that can be repaired with a segment of other nodes' entries. */
    static StorageException inSegment(Disk disk, String what, long segment) {
        return StorageException.damaged(
                what
                        + ". No file was changed. The node fetches the damaged entries from the other nodes."
                        + " If no other node has these entries: " + remedy(disk),
                segment);
    }

    private static String remedy(Disk disk) {
        return "Move " + disk.locate("")
                + " away and start the node: the node copies the log from the other nodes. Restore a backup only"
                + " if no other node has the log";
    }
}
